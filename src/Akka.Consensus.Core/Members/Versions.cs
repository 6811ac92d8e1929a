using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>
/// The versions of what nodes store and send. A node reads what all versions have stored, and refuses nodes of old releases.
/// It writes the formats of the group's <see cref="Membership.Level"/>, which the leader raises when every member has the new version.
/// </summary>
internal static class Versions
{
    /// <summary>The voters are fixed. Messages that name no version are of this one.</summary>
    public const int First = 1;

    /// <summary>Adds the membership to the log, and the configuration to ballots.</summary>
    public const int Second = 2;

    /// <summary>Lets the application's state machines run apart from the locks.</summary>
    public const int Third = 3;

    /// <summary>Makes the results of state machines final, and lets a new group begin with all its voters.</summary>
    public const int Fourth = 4;

    /// <summary>Adds <see cref="RaiseTokens"/>. Only groups with seats have it. Groups on disks skip it.</summary>
    public const int Fifth = 5;

    /// <summary>Adds the batches of Paxos Commit, stacked votes, and <see cref="Membership.HasSeats"/>.</summary>
    public const int Sixth = 6;

    /// <summary>
    /// Adds <see cref="Locks.ForceRelease.Target"/> and <see cref="StateMachines.OpenMap"/>, and moves the tokens of a group with seats to
    /// the usual epoch.
    /// </summary>
    public const int Seventh = 7;

    /// <summary>The oldest format in which a leader takes commands.</summary>
    public const int Oldest = Fourth;

    /// <summary>The oldest version that a running node may have.</summary>
    public const int OldestPeer = Sixth;

    /// <summary>The version of this build.</summary>
    public const int Current = Seventh;

    /// <summary>Tells an operator that another node is too old to run beside this one.</summary>
    public const string PeerTooOld = "That node runs a version before 2.0, which cannot run beside this version. "
        + "Upgrade all nodes to 2.0 first, or stop all nodes and start them with this version.";

    /// <summary>Returns the level, if this build can read what a group writes at it.</summary>
    /// <exception cref="InvariantException">It cannot.</exception>
    public static int RequireReadable(int level) => level <= Current ? level : throw new InvariantException(TooOld(level));

    /// <summary>Tells an operator that this build is older than the group's level.</summary>
    public static string TooOld(int level) =>
        $"The group uses format {level}, but this node supports only format {Current}. Upgrade this node.";
}
