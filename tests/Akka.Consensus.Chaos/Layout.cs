namespace Akka.Consensus.Chaos;

/// <summary>The members of a run. The first voters come first, then the other nodes, and then the members without a node.</summary>
internal sealed record Layout(int Learners = 0, int Clients = 0)
{
    public const int Voters = 3;
    public const int MaxVoters = 5;
    public const int Port = 4053;
    public const string SystemName = "chaos";
    public const string DatabaseHost = "10.42.0.1";
    public const string SqliteName = "seats.db";

    /// <summary>Whether the application runs without Akka.Consensus, with Akka's defaults.</summary>
    public bool IsPlain { get; init; }

    /// <summary>Whether it calls only <c>WithConsensus</c>, and so keeps Akka's resolver and has no leases.</summary>
    public bool HasOnlyNodes { get; init; }

    /// <summary>Whether it has seed nodes in place of peers. Plain Akka always has them.</summary>
    public bool HasSeeds { get; init; }

    /// <summary>Whether its entities persist each request, in one SQLite database.</summary>
    public bool IsPersistent { get; init; }

    /// <summary>Whether the coordinator of its entities uses Akka's default, the in-memory journal, which a failover loses.</summary>
    public bool HasInMemoryCoordinator { get; init; }

    /// <summary>Whether it also transfers money between sharded accounts. That needs embedded voters.</summary>
    public bool HasBank { get; init; }

    /// <summary>Whether each member has a witness directory.</summary>
    public bool ProvesExits { get; init; }

    /// <summary>Whether the members have the manual's settings for a faster failover without a witness.</summary>
    public bool HasShortSessions { get; init; }

    /// <summary>Whether the voters are processes of the CLI. The application then uses TLS, and gets a new port at each start.</summary>
    public bool HasStandaloneVoters { get; init; }

    /// <summary>Whether the application calls <c>WithConsensusThreads</c>.</summary>
    public bool HasOurTransport { get; init; }

    /// <summary>The number of messages that the busy actors always have queued. Each takes 50 ms.</summary>
    public int Backlog { get; init; } = 80;

    /// <summary>Akka's <c>handoff-timeout</c>, in seconds. A shard whose hand-off a fault interrupts is unavailable for so long.</summary>
    public int HandOffTimeout { get; init; } = 60;

    /// <summary>Whether the members are in three zones, and the first three share one.</summary>
    public bool HasZones { get; init; }

    /// <summary>The <c>stable-after</c> of Akka's resolver, in seconds.</summary>
    public int StableAfter { get; init; } = 20;

    /// <summary>How many members start first, if the voters are in the database. Then each further process is a new member.</summary>
    public int Seats { get; init; }

    /// <summary>The seats' <c>takeover-wait</c>, in seconds.</summary>
    public int TakeoverWait { get; init; } = 90;

    /// <summary>Whether the members with seats have one data directory, in which file locks prove their exits.</summary>
    public bool SharesFolder { get; init; }

    /// <summary>Whether the seats are in one SQLite file, and not in PostgreSQL.</summary>
    public bool UsesSqlite { get; init; }

    /// <summary>Whether the seats' PostgreSQL server has a synchronous standby, and is behind PgBouncer.</summary>
    public bool HasStandby { get; init; }

    /// <summary>Whether PgBouncer leaves each connection on its server, so that it acts like a name that can change.</summary>
    public bool PoolsSessions { get; init; }

    /// <summary>The PostgreSQL database of the seats.</summary>
    public string DatabaseName { get; init; } = "postgres";

    /// <summary>The number of partitions of the application's partitioned worker; 0 if it has none.</summary>
    public int Partitions { get; init; }

    /// <summary>The number of keys on which these partitions work. Without keys, their workers are idle.</summary>
    public int PartitionKeys { get; init; }

    public bool HasSeats => Seats > 0;

    public int Count => HasSeats ? Seats : Voters + Learners + Clients;

    /// <summary>How many times less often the members probe. Those of a large cluster would exhaust two cores.</summary>
    public int Slowdown => Count > 10 || Seats > 5 ? 8 : HasSeats && HasBank ? 2 : 1;

    public bool HasLeases => !IsPlain && !HasOnlyNodes;

    /// <summary>The members that run the application.</summary>
    public IReadOnlyList<int> Replicas => [.. Enumerable.Range(0, Count).Skip(HasStandaloneVoters ? Voters : 0)];

    public static string ZoneOf(int member) => member < Voters ? "a" : int.IsOddInteger(member) ? "b" : "c";

    /// <summary>The driver has mounted a tmpfs there.</summary>
    public static string WitnessDirectoryOf(string folder, int member) => $"/run/{Path.GetFileName(folder)}/{member}";

    public static string HostOf(int member) => $"10.42.0.{10 + member}";

    public static string AddressOf(int member) => $"akka.tcp://{SystemName}@{HostOf(member)}:{Port}";

    public override string ToString() => IsPlain ? $"plain Akka, {Count} members"
        : HasStandaloneVoters ? $"standalone voters, TLS, {Clients} members"
        : (HasSeats ? $"seats {Seats}, takeover-wait {TakeoverWait} s" : $"nodes {Voters + Learners}, other members {Clients}")
            + (UsesSqlite ? ", SQLite" : "") + (HasStandby ? ", a standby, PgBouncer" : "")
            + $", {(HasOurTransport ? "our" : "Akka's")} transport"
            + (HasBank ? ", a bank" : "") + (ProvesExits ? ", witness directories" : "") + (HasShortSessions ? ", short sessions" : "");
}
