namespace Akka.Consensus.Hosting;

/// <summary>Options of this node's consensus. A null property keeps the HOCON setting below <c>akka.consensus</c>.</summary>
public sealed class ConsensusOptions
{
    /// <summary>The name of the replicated log, the same on every node.</summary>
    public string? Group { get; set; }

    /// <summary>This node's id among the members. A node with an id votes, and gets the cluster roles that a voter needs.</summary>
    public string? NodeId { get; set; }

    /// <summary>The ids of the first voters: an odd number, the same on each of them.</summary>
    public IReadOnlyList<string>? Members { get; set; }

    /// <summary>Whether this node is to be added to a running group, by <see cref="IConsensusMembers"/>, instead of founding one.</summary>
    public bool? Join { get; set; }

    /// <summary>The folder of this voter's journal, on a local disk. Voters must not share it.</summary>
    public string? DataDirectory { get; set; }

    /// <summary>A secret text that only the cluster members know, the same on all of them. It distinguishes them from clients.</summary>
    public string? GroupKey { get; set; }

    /// <summary>How long the cluster keeps this process's locks after its last keep-alive: 500 ms to one day.</summary>
    public TimeSpan? SessionTimeToLive { get; set; }

    /// <summary>How long a leader may be silent before another node takes over: at least three times <c>heartbeat-interval</c>.</summary>
    public TimeSpan? ElectionTimeout { get; set; }

    /// <summary>
    /// Addresses of some cluster nodes, such as <c>akka.tcp://shop@10.0.0.1:4053</c>, for a process that is not a member.
    /// </summary>
    public IReadOnlyList<string>? ContactPoints { get; set; }

    /// <summary>
    /// The factories of the application's own state machines, by name. A factory is called each time the voter starts, and must return a
    /// new state machine. Register the same ones on every voter; other nodes need none.
    /// </summary>
    public IDictionary<string, Func<IReplicatedStateMachine>> StateMachines { get; } =
        new Dictionary<string, Func<IReplicatedStateMachine>>(StringComparer.Ordinal);

    internal Hocon ToHocon() => new Hocon("akka.consensus")
        .Add("group", Group)
        .Add("node-id", NodeId)
        .Add("members", Members)
        .Add("join", Join is { } joins ? (joins ? "on" : "off") : null)
        .Add("data-dir", DataDirectory)
        .Add("group-key", GroupKey)
        .Add("client.session-ttl", SessionTimeToLive)
        .Add("election-timeout", ElectionTimeout)
        .Add("client.contact-points", ContactPoints);
}
