namespace Akka.Consensus.Hosting;

/// <summary>Options of this node's consensus. A null property keeps the HOCON setting below <c>akka.consensus</c>.</summary>
public sealed class ConsensusOptions
{
    /// <summary>The name of the replicated log, the same on every node.</summary>
    public string? Group { get; set; }

    /// <summary>
    /// Keeps this node's id and journal in the tables of the application's Akka.Persistence.Sql plugins. The node then needs no
    /// <see cref="Name"/>, <see cref="Peers"/> or volume.
    /// </summary>
    public bool? InDatabase { get; set; }

    /// <summary>
    /// With <see cref="InDatabase"/>: this process does not vote, and listens on no port. It uses the locks and maps of the replicas that
    /// do, and finds those in the database.
    /// </summary>
    public bool? ClientOnly { get; set; }

    /// <summary>
    /// With <see cref="InDatabase"/>: how long this process may be unable to reach the database before another takes its place. After a
    /// crash of half the voters, the group is unavailable for this long. 90 seconds by default, and at least 5.
    /// </summary>
    public TimeSpan? TakeoverWait { get; set; }

    /// <summary>With <see cref="InDatabase"/>: a backup file, whose state the group begins with if the database has no group yet.</summary>
    public string? RestoreFrom { get; set; }

    /// <summary>With <see cref="InDatabase"/>: clears the report that the database has lost rows, if it names this number.</summary>
    public int? ClearedLoss { get; set; }

    /// <summary>
    /// Vouches that the databases of seats and participants keep each commit although their settings say otherwise, as with Neon, which
    /// reports <c>fsync = off</c>, or with asynchronous standbys that are never promoted. Without it, such a database is refused. If one
    /// does lose a commit, a lock can have two holders, or a transaction be half applied.
    /// </summary>
    public bool? AssumeDurable { get; set; }

    /// <summary>
    /// This node's name, such as its pod's, in a group that manages its own members. Set it instead of <see cref="NodeId"/> and
    /// <see cref="Members"/>. A node that returns under its name with an empty data directory replaces its previous instance.
    /// </summary>
    public string? Name { get; set; }

    /// <summary>With <see cref="Name"/>: how many nodes vote. A new number takes effect when all running nodes have it.</summary>
    public int? Voters { get; set; }

    /// <summary>
    /// With <see cref="Name"/>: the voters grow to this number while enough nodes run. With 5, three nodes vote in an application of three
    /// or four, and five in a larger one.
    /// </summary>
    public int? MaxVoters { get; set; }

    /// <summary>With <see cref="Name"/>: how many running learners are enough. Further nodes are clients until they are needed.</summary>
    public int? MaxLearners { get; set; }

    /// <summary>With <see cref="Name"/>: this node's failure domain, such as its availability zone. Voters are spread over zones.</summary>
    public string? Zone { get; set; }

    /// <summary>Hosts at which other members may run, such as <c>shop:4053</c>, besides the seed nodes and the cluster's members.</summary>
    public IReadOnlyList<string>? Peers { get; set; }

    /// <summary>
    /// With <see cref="Name"/>: the names of the nodes that may bootstrap a new group. Set it to the first <see cref="Voters"/> names.
    /// A node that is not listed can only be added to a running group.
    /// </summary>
    public IReadOnlyList<string>? BootstrapNodes { get; set; }

    /// <summary>This node's id among the members. A node with an id votes, and gets the cluster roles that a voter needs.</summary>
    public string? NodeId { get; set; }

    /// <summary>The ids of the first voters: an odd number, the same on each of them.</summary>
    public IReadOnlyList<string>? Members { get; set; }

    /// <summary>
    /// Whether this node is to be added to a running group, by <see cref="IConsensusMembers"/>, instead of bootstrapping one. A learner
    /// needs it too: the change that adds the node says whether it votes. With <see cref="Name"/>, it only prevents the node from
    /// bootstrapping a group.
    /// </summary>
    public bool? Join { get; set; }

    /// <summary>
    /// The directory of this voter's journal, on a local disk. Required with <see cref="Name"/>. Voters must not share it. <c>~</c> is the
    /// home directory.
    /// </summary>
    public string? DataDirectory { get; set; }

    /// <summary>
    /// A local folder on Linux, through which a restarted process or <c>akka-consensus witness</c> frees this process's locks as soon as it
    /// has exited. Its database statements and child processes may still be running then, so fence their writes.
    /// </summary>
    public string? WitnessDirectory { get; set; }

    /// <summary>A secret text that only the cluster members know, the same on all of them. It distinguishes them from clients.</summary>
    public string? GroupKey { get; set; }

    /// <summary>A second key, which only decrypts. It lets the members change their <see cref="GroupKey"/> one by one.</summary>
    public string? AcceptedGroupKey { get; set; }

    /// <summary>The secret that operators need to revoke locks, change the members and take backups. The same on all voters.</summary>
    public string? OperatorSecret { get; set; }

    /// <summary>Mutual TLS between nodes, and between clients and nodes. Enable it on all of them or on none.</summary>
    public ConsensusTlsOptions? Tls { get; set; }

    /// <summary>Whether a voter may accept connections from other hosts without TLS and both secrets. For a private network.</summary>
    public bool? AllowPlaintext { get; set; }

    /// <summary>
    /// How long a voter may be unreachable before a learner replaces it. <see cref="Timeout.InfiniteTimeSpan"/> turns the replacement off.
    /// </summary>
    public TimeSpan? AutoReplaceAfter { get; set; }

    /// <summary>How often the voters exchange heartbeats.</summary>
    public TimeSpan? HeartbeatInterval { get; set; }

    /// <summary>The default timeout of a request.</summary>
    public TimeSpan? RequestTimeout { get; set; }

    /// <summary>Whether the leader publishes lock and session events to Distributed PubSub.</summary>
    public bool? PublishEvents { get; set; }

    /// <summary>How long the cluster keeps this process's locks after its last keep-alive: 500 ms to one day.</summary>
    public TimeSpan? SessionTimeToLive { get; set; }

    /// <summary>
    /// How long a leader may be unresponsive before another node is elected: at least three times <c>heartbeat-interval</c>.
    /// </summary>
    public TimeSpan? ElectionTimeout { get; set; }

    /// <summary>
    /// Addresses of some voters, such as <c>akka.tcp://shop@10.0.0.1:4053</c>, for a process that is not a member of their Akka cluster.
    /// </summary>
    public IReadOnlyList<string>? ContactPoints { get; set; }

    /// <summary>
    /// With <see cref="ContactPoints"/>: a name such as <c>production</c>. With <c>WithConsensusClustering</c>, the processes with the same
    /// system name and environment form one Akka cluster, without seed nodes. Other environments have separate leases, but share all other
    /// locks. A running cluster must keep its seed nodes until all its members have these options.
    /// </summary>
    public string? Environment { get; set; }

    /// <summary>
    /// The factories of the application's own state machines, by name. A factory is called each time the voter starts, and must return a
    /// new state machine. Register the same ones on every node with a name or an id; clients need none.
    /// </summary>
    public IDictionary<string, Func<IReplicatedStateMachine>> StateMachines { get; } =
        new Dictionary<string, Func<IReplicatedStateMachine>>(StringComparer.Ordinal);

    /// <summary>The keys of a section that have no property, below <c>akka.consensus</c>. Each value is a text or an array.</summary>
    internal Dictionary<string, object> OtherKeys { get; } = [];

    internal Hocon ToHocon() => OtherKeys
        .Aggregate(new Hocon("akka.consensus"),
            (hocon, other) => hocon.Add(other.Key, other.Value as string).Add(other.Key, other.Value as string[]))
        .Add("group", Group)
        .Add("in-database", InDatabase)
        .Add("client-only", ClientOnly)
        .Add("seats.takeover-wait", TakeoverWait)
        .Add("seats.restore-from", RestoreFrom)
        .Add("seats.cleared-loss", ClearedLoss)
        .Add("journal.assume-durable", AssumeDurable)
        .Add("name", Name)
        .Add("voters", Voters)
        .Add("max-voters", MaxVoters)
        .Add("max-learners", MaxLearners)
        .Add("zone", Zone)
        .Add("environment", Environment)
        .Add("peers", Peers)
        .Add("bootstrap-nodes", BootstrapNodes)
        .Add("node-id", NodeId)
        .Add("members", Members)
        .Add("join", Join)
        .Add("data-dir", DataDirectory)
        .Add("witness-dir", WitnessDirectory)
        .Add("group-key", GroupKey)
        .Add("accepted-group-key", AcceptedGroupKey)
        .Add("operator-secret", OperatorSecret)
        .Add("tls.certificate", Tls?.Certificate)
        .Add("tls.key", Tls?.Key)
        .Add("tls.password", Tls?.Password)
        .Add("tls.authority", Tls?.Authority)
        .Add("tls.check-name", Tls?.CheckName)
        .Add("tls.allowed-names", Tls?.AllowedNames)
        .Add("allow-plaintext", AllowPlaintext)
        .AddOrOff("auto-replace-after", AutoReplaceAfter)
        .Add("heartbeat-interval", HeartbeatInterval)
        .Add("client.request-timeout", RequestTimeout)
        .Add("publish-events", PublishEvents)
        .Add("client.session-ttl", SessionTimeToLive)
        .Add("election-timeout", ElectionTimeout)
        .Add("client.contact-points", ContactPoints);
}
