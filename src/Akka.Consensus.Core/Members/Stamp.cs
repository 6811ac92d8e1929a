namespace Akka.Consensus.Core.Members;

/// <summary>Says, on each message between members, to which group the sender belongs, and which version it has.</summary>
/// <param name="Group">The group; null if the sender has not been added to one.</param>
/// <param name="Epoch">The group's epoch.</param>
/// <param name="Level">The group's level.</param>
/// <param name="Version">The sender's version.</param>
internal sealed record Stamp(long? Group, int Epoch, int Level, int Version)
{
    /// <summary>See <see cref="Membership.Lineage"/>.</summary>
    public long Lineage { get; init; }

    /// <summary>See <see cref="Membership.RestoredAt"/>.</summary>
    public long RestoredAt { get; init; }

    /// <summary>See <see cref="Membership.HasSeats"/>.</summary>
    public bool GroupHasSeats { get; init; }

    /// <summary>Whether the sender has a seat, rather than a data directory.</summary>
    public bool IsSeated { get; init; }

    /// <summary>Whether the sender has joined a restored group, rather than being the node that an operator restored.</summary>
    public bool IsAdopted { get; init; }

    /// <summary>Whether the sender is a restored node that cannot rule out that it is in the Akka cluster of its original.</summary>
    public bool IsProvisional { get; init; }

    /// <summary>Stands for a missing stamp, so that its node is refused as too old. Clients and participants need no stamp.</summary>
    public static Stamp Absent { get; } = new(Group: null, Epoch: 0, Versions.First, Versions.First);

    /// <summary>The stamp of a node of this build.</summary>
    public static Stamp Of(Membership membership, bool isSeated = false) =>
        new(membership.IsKnown ? membership.Group : null, membership.Epoch, membership.Level, Versions.Current)
        {
            Lineage = membership.Lineage,
            RestoredAt = membership.RestoredAt,
            GroupHasSeats = membership.HasSeats,
            IsSeated = isSeated,
        };

    /// <summary>Whether this stamp's group is a later restore of another's lineage. Format 2 has no lineage to compare.</summary>
    public bool Succeeds(Stamp other) => (Epoch, RestoredAt).CompareTo((other.Epoch, other.RestoredAt)) > 0
        && (Lineage == other.Lineage || Lineage == 0 || other.Lineage == 0);

    /// <summary>Whether a provisional answer would take a client from its group, to which it could never return.</summary>
    public bool IsPrematureFor(Stamp? own) => IsProvisional && own?.Group is { } group && group != Group;

    /// <summary>Why a node with this stamp refuses another's message, and what to do; null if it takes the message.</summary>
    public string? FindRefusal(Stamp sender, RoleAddress from)
    {
        if (sender.Version < Versions.OldestPeer)
            return Versions.PeerTooOld;
        if (sender.GroupHasSeats && !IsSeated)
            return "That node's group keeps its voters in a database, but this node uses a data directory. Configure all nodes alike.";
        if (GroupHasSeats && !sender.IsSeated)
            return "This group keeps its voters in a database, but that node uses a data directory. Configure all nodes alike.";
        if (sender.Level > Version)
            return Versions.TooOld(sender.Level);
        if (sender.Version < Level)
            return $"The group uses format {Level}, but that node supports only format {sender.Version}. Upgrade that node.";
        if (Group is null)
            return from.Role is Role.Proposer or Role.Acceptor or Role.Learner ? null : "This node has not been added to a group yet.";
        if (sender.Group is null || sender.Group == Group)
            return null;
        return (sender.Epoch - Epoch) switch
        {
            < 0 => $"That node's group was replaced in epoch {Epoch}. "
                + "Stop that node, and let it join with a new id and an empty data directory.",
            > 0 => $"That node was recovered or restored into epoch {sender.Epoch}. "
                + "If its group replaces this one, stop this node permanently.",
            _ => "That node belongs to a different group. "
                + "The initial voters need the same akka.consensus.members, and nodes that are added later need akka.consensus.join.",
        };
    }
}
