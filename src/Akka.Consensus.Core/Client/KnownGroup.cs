using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>Where an answer comes from, as a client sees it.</summary>
internal enum Kinship
{
    /// <summary>The client's group, or its restored successor.</summary>
    Own,

    /// <summary>A group that was replaced, or a node that has not caught up with the client's.</summary>
    Outdated,

    /// <summary>A group that has nothing to do with the client's. Its locks exclude nobody, and its tokens may be lower.</summary>
    Foreign,
}

/// <summary>Keeps a client with the group that it has met first, or that group's restored successor (R9). Not thread-safe.</summary>
/// <remarks>
/// A restored group inherits the lineage, but a drill or a new group does not. A client never returns from a restored group to the old one.
/// So a restored node marks its answers as provisional until it has asked the members of its Akka cluster for their groups, and a member
/// that knows another group ignores those answers.
/// </remarks>
internal class KnownGroup
{
    /// <summary>The stamp of the client's group; null before its first answer.</summary>
    public Stamp? Own { get; private set; }

    /// <summary>Judges the stamp of an answer, and remembers the group.</summary>
    public Kinship Meet(Stamp? stamp, IMessage answer)
    {
        // A node that joins may apply a log before it knows whose that is.
        if (stamp?.Group is null)
            return stamp is not null && answer is SessionOpened or ReplicaAnswer ? Kinship.Outdated : Kinship.Own;
        var kinship = Own is null ? Kinship.Own : Judge(Own, stamp);
        if (kinship == Kinship.Own)
            Own = stamp;
        return kinship;
    }

    /// <summary>Before level 3 there is no lineage. Then any later epoch counts as the successor.</summary>
    protected virtual Kinship Judge(Stamp own, Stamp other)
    {
        if (own.Lineage != 0 && other.Lineage != 0 && own.Lineage != other.Lineage)
            return Kinship.Foreign;
        if (other.Epoch < own.Epoch)
            return Kinship.Outdated;
        if (other.Epoch == own.Epoch && other.Group != own.Group)
            return Kinship.Foreign;
        return own.Lineage == 0 || other.Lineage != 0 ? Kinship.Own : other.Epoch == own.Epoch ? Kinship.Outdated : Kinship.Foreign;
    }
}
