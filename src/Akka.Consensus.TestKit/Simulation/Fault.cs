namespace Akka.Consensus.Simulation;

/// <summary>
/// The kinds of faults. A fault is counted when it is injected, once per affected message, write, process or partition, and only during the
/// fault phase. Its consequences are not counted (the messages behind a late one, the writes of a paused process, the election after a
/// crash). The one exception is a message lost on a cut link, which is counted in a separate row.
/// </summary>
internal enum Fault
{
    /// <summary>A message is lost.</summary>
    Loss,

    /// <summary>A message arrives twice.</summary>
    Doubling,

    /// <summary>A message overtakes an earlier one between the same endpoints. Only an actual reordering counts.</summary>
    Overtaking,

    /// <summary>A message takes longer than the run's normal maximum delay, by up to seconds.</summary>
    Straggling,

    /// <summary>A message is held in a clogged link, and released with all others when the link clears.</summary>
    Clogging,

    /// <summary>Two groups of processes are cut off from each other.</summary>
    Split,

    /// <summary>Links are cut in one direction only.</summary>
    OneWay,

    /// <summary>Some links between nodes are cut, so that nodes differ in which others they can reach.</summary>
    Partial,

    /// <summary>One node is cut off from all others.</summary>
    Isolation,

    /// <summary>One client is cut off from the nodes.</summary>
    ClientCut,

    /// <summary>A message is lost on a cut link.</summary>
    CutMessage,

    /// <summary>A write takes longer than the disk's normal maximum.</summary>
    SlowWrite,

    /// <summary>A write hangs for seconds, or until it times out.</summary>
    HungWrite,

    /// <summary>
    /// A write fails. Nothing, a part or all of it is stored, or all of it is stored later. The role stops and is restarted.
    /// </summary>
    FailedWrite,

    /// <summary>A node's disk is full for a while: every write fails.</summary>
    FullDisk,

    /// <summary>A node crashes and starts again with an empty disk.</summary>
    WipedDisk,

    /// <summary>A node crashes and restarts with an earlier state of its disk.</summary>
    RevertedDisk,

    /// <summary>A node crashes. A random prefix of its pending writes is kept.</summary>
    NodeCrash,

    /// <summary>All nodes crash at once.</summary>
    CrashOfAll,

    /// <summary>One role of a node stops and is started again.</summary>
    RoleCrash,

    /// <summary>A node is paused.</summary>
    NodePause,

    /// <summary>A node is asked to stop, hands over if it leads, and stops.</summary>
    Leave,

    /// <summary>A client crashes.</summary>
    ClientCrash,

    /// <summary>A client is paused, possibly for longer than its session's time to live.</summary>
    ClientPause,

    /// <summary>A clock drifts beyond the bound that clients assume.</summary>
    ExcessiveDrift,

    /// <summary>A node is left down, isolated, or with one link, when the others are healed.</summary>
    LeftBroken,

    /// <summary>A node crashes, and one bit of a journal or of the snapshot changes.</summary>
    FlippedBit,

    /// <summary>A node's disk no longer stores snapshots.</summary>
    RefusedSnapshot,

    /// <summary>Some statements of a process reach a standby of the database, which lags.</summary>
    LaggingStandby,

    /// <summary>The database loses its synchronous standby, so commits are cancelled. The standby returns, or is promoted.</summary>
    LostStandby,
}
