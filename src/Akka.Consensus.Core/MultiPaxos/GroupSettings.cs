namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>The limits and timeouts of one group. Every node of a group uses the same values.</summary>
internal sealed record GroupSettings : QueryLimits
{
    private const long MiB = 1024 * 1024;

    /// <summary>
    /// The largest batch, and the largest part of the log in one message, in bytes of commands. Keep it below the maximum frame size of
    /// Akka.Remote.
    /// </summary>
    public int MaxBatchBytes { get; init; } = 64 * 1024;

    /// <summary>The largest number of commands in a batch.</summary>
    public int MaxBatchEntries { get; init; } = 1024;

    /// <summary>How many bytes of commands may be proposed but not yet chosen.</summary>
    public int MaxInFlightBytes { get; init; } = 512 * 1024;

    /// <summary>
    /// How many commands may be proposed but not yet chosen. Also, how many chosen entries a learner is sent before it reports that it has
    /// applied them.
    /// </summary>
    public int MaxInFlightEntries { get; init; } = 8192;

    /// <summary>How long the leader may hold entries back from the voters outside the fastest quorum; zero if not at all.</summary>
    public TimeSpan MaxSendDelay { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary>How many commands may wait for a batch. Beyond that, clients are told to slow down.</summary>
    public int MaxPendingEntries { get; init; } = 16384;

    /// <summary>How many bytes of commands may wait for a batch. A single command may wait whatever its size.</summary>
    public int MaxPendingBytes { get; init; } = 8 * 1024 * 1024;

    /// <summary>
    /// How many keep-alives and queries may wait for the leader's quorum round. The learner takes as many queries that any node may answer,
    /// and twice as many requests in total.
    /// </summary>
    public int MaxQuestions { get; init; } = 16384;

    /// <summary>How many queries may wait at a replica for a change. Further ones are answered immediately.</summary>
    public int MaxWatches { get; init; } = 1024;

    /// <summary>
    /// The operator secret. Only clients that show it may end sessions of others or take locks away from them. If it is none, every client
    /// may.
    /// </summary>
    public AcceptedSecret OperatorSecret { get; init; }

    /// <summary>How many queries and reminders a learner answers in a row before it looks for new chosen entries.</summary>
    public int MaxAnswersInTurn { get; init; } = 64;

    /// <summary>
    /// How many chosen entries the leader keeps for followers that are slightly behind. Other followers fetch entries from an acceptor.
    /// </summary>
    public int KeptEntries { get; init; } = 8192;

    /// <summary>How many bytes these entries may take. Of large entries the leader keeps fewer.</summary>
    public long KeptBytes { get; init; } = 16 * MiB;

    /// <summary>How long a leader may be silent, or its disk may hang, before the other nodes elect a new leader.</summary>
    public TimeSpan ElectionTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>This node's version of the product. It is only shown to operators, and may differ between nodes.</summary>
    public string Release { get; init; } = "";

    /// <summary>Whether this node has a name, and may bootstrap a group if it loses its data. It is only reported.</summary>
    public bool MayBootstrap { get; init; }

    /// <summary>Whether the nodes have seats: their ids and journals are in a database, and pass from one process to the next.</summary>
    public bool HasSeats { get; init; }

    /// <summary>How long a voter may be silent before a learner takes its place; null for ever.</summary>
    public TimeSpan? AutoReplaceAfter { get; init; }

    /// <summary>Whether, among nodes with names, an unresponsive voter and a learner swap their roles.</summary>
    public bool SwapsUnresponsiveVoters { get; init; } = true;

    /// <summary>Among nodes with names, how many running learners are enough.</summary>
    public int MaxLearners { get; init; } = 5;

    /// <summary>How many entries lie between two snapshots. If snapshots are large, there are more.</summary>
    public int SnapshotInterval { get; init; } = 20_000;

    /// <summary>A snapshot is also due after this many bytes of commands: large commands lead to more frequent snapshots.</summary>
    public long SnapshotBytes { get; init; } = 32 * MiB;

    /// <summary>A larger snapshot is completed on another thread. For a larger write, the voters take turns.</summary>
    public long InlineSnapshotBytes { get; init; } = 4 * MiB;

    /// <summary>How many bytes one state machine of the application may take when it is saved. Its other limits follow from this.</summary>
    public long MachineBytes { get; init; } = 128 * MiB;

    /// <summary>How large the heap of this process may grow. It may differ between nodes; the leader's limits the maps.</summary>
    public long HeapBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// How many chosen entries an acceptor keeps although snapshots of a quorum cover them. They serve nodes that are slightly behind.
    /// </summary>
    public int TailEntries { get; init; } = 8192;

    /// <summary>
    /// How many bytes these entries may take. They are held in memory, and are written into one journal row when older entries are dropped.
    /// </summary>
    public long TailBytes { get; init; } = 8 * MiB;

    /// <summary>
    /// How many bytes of log an acceptor keeps because its own node has no snapshot of them. Beyond that it drops entries that snapshots of
    /// a quorum cover. If its learner restarts then, it gets a snapshot from another node.
    /// </summary>
    public long MaxLogBytes { get; init; } = 256 * MiB;

    /// <summary>How many entries an acceptor drops at once, at least. Each time it rewrites the entries that it keeps.</summary>
    public int TrimInterval { get; init; } = 32_768;

    /// <summary>Entries are also dropped when those that can be dropped take this many bytes, whatever their number.</summary>
    public long TrimBytes { get; init; } = 24 * MiB;
}
