using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus;

/// <summary>A change of members. All voters in it change atomically. Immutable.</summary>
public sealed record MemberChange
{
    /// <summary>The ids of nodes that shall vote: new nodes, or learners.</summary>
    public IReadOnlyList<string> Voters { get; init; } = [];

    /// <summary>The ids of new nodes that shall keep a copy of the log without voting.</summary>
    public IReadOnlyList<string> Learners { get; init; } = [];

    /// <summary>The ids of members that shall leave. They can never be used again.</summary>
    public IReadOnlyList<string> Removed { get; init; } = [];

    /// <summary>
    /// Whether to remove an initial voter although it holds copies of maps whose strategy is not Paxos. Those maps lose the copy
    /// permanently, and may take no write afterwards. It overrides no other refusal.
    /// </summary>
    public bool Force { get; init; }

    /// <summary>Adds voters, or promotes learners.</summary>
    public static MemberChange Add(params IReadOnlyList<string> ids) => new() { Voters = ids };

    /// <summary>Adds learners.</summary>
    public static MemberChange AddLearners(params IReadOnlyList<string> ids) => new() { Learners = ids };

    /// <summary>Removes members.</summary>
    public static MemberChange Remove(params IReadOnlyList<string> ids) => new() { Removed = ids };

    /// <summary>Replaces a voter by a new node, or by a learner.</summary>
    public static MemberChange Replace(string id, string with) => new() { Removed = [id], Voters = [with] };

    internal static NodeId IdOf(string? id) => id is not null && new NodeId(id) is { IsSound: true } node
        ? node
        : throw new ArgumentException($"A node id must have 1 to {NodeId.MaxLength} characters of valid UTF-16.");

    internal MembershipChange ToCore() => new MembershipChange(IdsOf(Voters), IdsOf(Learners), IdsOf(Removed)) is { IsSound: true } change
        ? change with { IsForced = Force }
        : throw new ArgumentException(
            $"A change can name at most {Membership.MaxMembers} nodes, each only once. A replacement needs a new id.");

    private static ImmutableArray<NodeId> IdsOf(IReadOnlyList<string> ids) => [.. ids.Select(IdOf)];
}

/// <summary>What a change of members does to fault tolerance.</summary>
/// <param name="Voters">The ids of the voters after the change.</param>
/// <param name="Silent">Those of them that are members, and do not answer now.</param>
public sealed record MemberChangePlan(IReadOnlyList<string> Voters, IReadOnlyList<string> Silent)
{
    /// <summary>How many of the voters may fail, including the unreachable ones.</summary>
    public int ToleratedFailures => (Voters.Count - 1) / 2;

    /// <summary>The maps that lose a copy permanently. Empty unless the change has <see cref="MemberChange.Force"/>.</summary>
    public IReadOnlyList<string> MapsLosingCopies { get; init; } = [];

    /// <summary>One sentence for an operator.</summary>
    public override string ToString() =>
        $"After this change, the group can tolerate the loss of {ToleratedFailures} of {Voters.Count} voters ({string.Join(", ", Voters)})."
        + (Silent.Count > 0 ? $" Currently unreachable: {string.Join(", ", Silent)}." : "")
        + (MapsLosingCopies.Count > 0 ? $" These maps permanently lose a copy: {string.Join(", ", MapsLosingCopies)}." : "");
}
