using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Core.Members;

/// <summary>
/// A change that an operator asks for. It says what shall be, and an id is used only once. So a repeated request changes nothing.
/// </summary>
/// <param name="Voters">Nodes that shall vote: new ones, or learners.</param>
/// <param name="Learners">New nodes that shall only learn.</param>
/// <param name="Removed">Members that shall leave.</param>
internal sealed record MembershipChange(ImmutableArray<NodeId> Voters, ImmutableArray<NodeId> Learners, ImmutableArray<NodeId> Removed)
{
    /// <summary>No change.</summary>
    public static MembershipChange None { get; } = new([], [], []);

    /// <summary>Whether it may take away copies of <see cref="FounderMaps"/>.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether it names no node.</summary>
    public bool IsEmpty => !Ids.Any();

    /// <summary>Whether the ids are valid and not too many, and none is named twice.</summary>
    public bool IsSound => Ids.Count() <= Membership.MaxMembers && Ids.All(id => id.IsSound) && Ids.Distinct().Count() == Ids.Count();

    private IEnumerable<NodeId> Ids => Voters.Concat(Learners).Concat(Removed);

    /// <summary>The nodes that are to be added, and are no members yet.</summary>
    public IReadOnlyList<NodeId> NewTo(Membership present) => [.. Voters.Concat(Learners).Where(id => present.Find(id) is null)];

    /// <summary>The voters after this change, ordered by id.</summary>
    public ImmutableArray<NodeId> VotersAfter(Membership present) => [.. present.Voters.Union(Voters).Except(Removed).Order()];

    /// <summary>Whether the log holds this change, so that every leader will complete it.</summary>
    public bool IsBegun(Membership present)
    {
        var next = present.Target.IsEmpty ? present.Voters : present.Target;
        return Voters.All(next.Contains) && Learners.All(id => IsLearner(present, id)) && Removed.All(id =>
            present.Retired.Contains(id) || (present.Find(id) is { Role: not MemberRole.Learner } && !next.Contains(id)));
    }

    /// <summary>Whether the log holds every step of this change, so that the removed members may be stopped.</summary>
    public bool IsDone(Membership present) => IsBegun(present) && Removed.All(present.Retired.Contains)
        && (Voters.IsEmpty || (Voters.All(present.IsVoter) && present.Former.IsEmpty));

    /// <summary>Why this change cannot be made, whichever nodes run; null if it can, or is begun.</summary>
    public string? FindRefusal(Membership present)
    {
        if (IsBegun(present))
            return null;
        if (Ids.Select(id => FindRefusal(present, id)).FirstOrDefault(reason => reason is not null) is { } ofId)
            return ofId;
        if (present.IsChanging && !Ids.All(id => Removed.Contains(id) && IsLearner(present, id) && !present.Former.Contains(id)))
        {
            return present.Target.Except(present.Voters).ToList() is [var awaited, ..]
                ? "Another membership change is under way. "
                  + $"Wait until {awaited} has caught up and votes, or remove {awaited} to cancel that change."
                : $"Another membership change is under way, and needs a majority of {string.Join(", ", present.Former)}. "
                  + "Try again shortly. If that majority is permanently lost, see `akka-consensus recover --help`.";
        }

        if (VotersAfter(present).IsEmpty)
            return "A group needs at least one voter. Add another voter before you remove the last one.";
        var next = Begin(present, LogIndex.Zero, _ => 0);
        if (next.Members.Length > Membership.MaxMembers)
            return $"A group can have at most {Membership.MaxMembers} members. Remove some first.";
        return next.Size > Membership.MaxBytes && NewTo(present).Count > 0
            ? "The group has reached its limit on current and former node ids, and cannot add more members."
            : null;
    }

    /// <summary>The first step of this change. If it removes a learner that was about to vote, that earlier change is cancelled.</summary>
    /// <param name="present">The membership.</param>
    /// <param name="index">The index that the entry will have.</param>
    /// <param name="journalOf">The incarnation of a new node's journal.</param>
    public Membership Begin(Membership present, LogIndex index, Func<NodeId, long> journalOf)
    {
        var added = NewTo(present).Select(id => new Member(id, MemberRole.Learner, index, journalOf(id)));
        var voters = VotersAfter(present);
        var next = present with
        {
            Members = [.. present.Members.Concat(added).OrderBy(m => m.Id)],
            Target = !voters.SequenceEqual(present.Voters) ? voters : Removed.Any(present.Target.Contains) ? [] : present.Target,
        };
        return next.Retire([.. Removed.Where(id => IsLearner(present, id))]);
    }

    private static bool IsLearner(Membership present, NodeId id) => present.Find(id)?.Role == MemberRole.Learner;

    private string? FindRefusal(Membership present, NodeId id)
    {
        var role = present.Find(id)?.Role;
        if (Removed.Contains(id))
        {
            return role is null && !present.Retired.Contains(id)
                ? $"{id} is not a member. The members are {string.Join(", ", present.Members.Select(m => m.Id))}."
                : null;
        }

        if (role == MemberRole.Leaving || present.Retired.Contains(id))
            return $"{id} was removed, and an id cannot be reused. Start the node with a new id and an empty data directory.";
        return role == MemberRole.Voter && Learners.Contains(id)
            ? $"{id} is a voter, and cannot become a learner. Add the node under a new id."
            : null;
    }
}
