using System.Collections.Immutable;

namespace Akka.Consensus.Core.Members;

/// <summary>The maps that are not in the log. Their copies stay on the founders, whoever votes, and no backup holds them.</summary>
/// <param name="Names">The maps, in order.</param>
/// <param name="Founders">The founders according to a node's configuration; a node that has joined need not know them.</param>
internal sealed record FounderMaps(ImmutableArray<string> Names, ImmutableArray<NodeId> Founders)
{
    /// <summary>The largest number of names. They must fit into one message with the membership.</summary>
    public const int MaxNames = 512;

    private const int NamesInText = 20;

    /// <summary>No such map.</summary>
    public static FounderMaps None { get; } = new([], []);

    /// <summary>Those of some nodes that vote and hold copies.</summary>
    public IReadOnlyList<NodeId> HoldersAmong(IEnumerable<NodeId> ids, Membership present) => Names.IsEmpty
        ? []
        : [.. ids.Where(id => present.IsVoter(id) && (Founders.Contains(id) || present.Find(id)!.Since == LogIndex.Zero))];

    /// <summary>Why a change must be forced; null if it need not be, is, or is begun.</summary>
    public string? FindRefusal(MembershipChange change, Membership present) =>
        !change.IsForced && !change.IsBegun(present) && HoldersAmong(change.Removed, present) is [_, ..] holders
            ? $"{DescribeLoss(holders)} Move the data to Paxos maps first, or use --force (MemberChange.Force)."
            : null;

    /// <summary>Tells an operator what is lost with some founders.</summary>
    public string DescribeLoss(IEnumerable<NodeId> holders) =>
        $"Without {string.Join(", ", holders)}, these maps permanently lose a copy: {string.Join(", ", Names.Take(NamesInText))}"
        + (Names.Length > NamesInText ? $" and {Names.Length - NamesInText} more" : "")
        + ". Only Paxos maps move to new members. A map that needs all its copies, or has lost its master, rejects writes.";
}
