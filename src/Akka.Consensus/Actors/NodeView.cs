using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Actors;

/// <summary>The state of this node's roles, for metrics and health checks. Each role writes its own properties. Thread-safe.</summary>
internal sealed class NodeView(ConsensusSettings settings)
{
    private long _committed;
    private long _applied;
    private long _longestSession;
    private bool _leads;
    private int _tolerated;
    private volatile Advice _stopAdvice = Advice.Wait;

    /// <summary>The group's name.</summary>
    public string Group => settings.Group;

    /// <summary>This node's id.</summary>
    public string Node => settings.NodeId.Value;

    /// <summary>Publishes the lock events that the learner applies; null to publish none. Set before the learner starts.</summary>
    public LockEventPublisher? Publisher { get; set; }

    /// <summary>Where commands spend their time while this node leads.</summary>
    public LatencySampler Latency { get; } = new(settings.Group, settings.NodeId.Value);

    /// <summary>Whether this node leads and answers requests.</summary>
    public bool Leads
    {
        get => Volatile.Read(ref _leads);
        set => Volatile.Write(ref _leads, value);
    }

    /// <summary>The index of the last log entry that this node's acceptor knows to be chosen.</summary>
    public long Committed
    {
        get => Interlocked.Read(ref _committed);
        set => Interlocked.Exchange(ref _committed, value);
    }

    /// <summary>The index of the last log entry that this node has applied.</summary>
    public long Applied
    {
        get => Interlocked.Read(ref _applied);
        set => Interlocked.Exchange(ref _applied, value);
    }

    /// <summary>How the application's state machines are on this node.</summary>
    public IReadOnlyList<MachineReport> Machines { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = [];

    /// <summary>How many more voters may fail. Valid only while this node leads.</summary>
    public int ToleratedFailures
    {
        get => Volatile.Read(ref _tolerated);
        set => Volatile.Write(ref _tolerated, value);
    }

    /// <summary>Returns when this node's certificate expires; null without <c>akka.consensus.tls</c>.</summary>
    public Func<DateTime>? CertificateExpiry { get; init; }

    /// <summary>The members of other groups that this node has met.</summary>
    public ForeignMembers? Foreign { get; init; }

    /// <summary>The database of this node's seat.</summary>
    public Peering.DatabaseStatus? Database { get; init; }

    /// <summary>What a node with a name last waited for, before it was in a group; null for other nodes.</summary>
    public string? Waits { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether this member of the group reaches neither a leader nor a majority of the voters.</summary>
    public bool LacksQuorum { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the node is shutting down. The proposer reads it, so that this survives a restart of that role.</summary>
    public bool IsStopping { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The longest time to live of the sessions that this node knows to be open.</summary>
    public TimeSpan LongestSession
    {
        get => TimeSpan.FromTicks(Volatile.Read(ref _longestSession));
        set => Volatile.Write(ref _longestSession, value.Ticks);
    }

    /// <summary>Whether this process has ever had a client of the group.</summary>
    public bool HasClient { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether a stopping node should still wait for the leader.</summary>
    public Advice StopAdvice { get => _stopAdvice; set => _stopAdvice = value; }

    /// <summary>The number of entries that this node knows to be chosen but has not applied.</summary>
    public long Behind => Math.Max(0, Committed - Applied);
}
