using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus;

/// <summary>A setting below <c>akka.consensus</c> is invalid. The message names the key and what to set.</summary>
public sealed class ConsensusConfigurationException(string message) : Exception(message);

// To add a setting:
// 1. Add the key to reference.conf, because a node refuses keys that this file lacks. Name it in docs/reference/configuration.md.
// 2. Read and check it here, or in JournalSettings. The key max-questions is an example.
// 3. If a core needs it, add it with the same default to GroupSettings or ClientSettings. Let the simulator vary it in LogPlan.
// 4. If hosts should set it in code, add it to ConsensusOptions.

/// <summary>The settings below <c>akka.consensus</c>. Immutable.</summary>
public sealed class ConsensusSettings
{
    private const string RolePrefix = "consensus-node.";

    private const int StandardFrame = 128_000;

    // The largest snapshot chunk that a node reads. Chunks are as large as batches.
    private const int MaxPiece = 1024 * 1024;

    // Room in a message for everything but the batch.
    private const int Headroom = 16 * 1024;

    private ConsensusSettings(Config config, bool hasGroupKey)
    {
        Group = Required(config, "group");
        NodeId = new NodeId(config.GetString("node-id", ""));
        Members = [.. config.GetStringList("members", []).Select(m => new NodeId(m))];
        Join = config.GetSwitch("join", Section);
        Name = config.GetString("name", "");
        Voters = AtLeastOne(config, "voters");
        MaxVoters = Math.Max(Voters, AtLeast(0, config, "max-voters"));
        Zone = config.GetString("zone", "").Length > 0 ? Required(config, "zone") : "";
        PeerNames = Read("peers", () => HostAndPort.ListOf(config, "peers"));
        BootstrapNodes = Read("bootstrap-nodes", () => config.GetItems("bootstrap-nodes").Distinct().ToImmutableArray());
        SeedNodes = [.. config.GetStringList("seed-nodes", []).Select(SeedOf)];
        Environment = config.GetString("environment", "");
        IsForDevelopment = config.GetSwitch("development", Section);
        Role = Required(config, "role");
        DataDirectory = config.GetString("data-dir", "") is { Length: > 0 } folder
            ? DataDirectoryPath.Expand(folder)
            : throw new ConsensusConfigurationException("akka.consensus.data-dir must not be empty.");
        WitnessDirectory = DataDirectoryPath.Expand(config.GetString("witness-dir", "") ?? "");
        HasGroupKey = hasGroupKey;
        Journal = JournalSettings.Create(config);
        HeartbeatInterval = Positive(config, "heartbeat-interval");
        HandOverTimeout = Positive(config, "hand-over-timeout");
        SkippedCommands = Read("skip-commands", () => config.GetLongList("skip-commands").Select(i => new LogIndex(i)).ToFrozenSet());
        FounderMaps = ReadFounderMaps(config, Members);
        MaxBacklog = AtLeastOne(config, "max-backlog");
        PublishEvents = config.GetSwitch("publish-events", Section);
        MonitorsConnections = config.GetSwitch("akka-workarounds", Section) && config.GetSwitch("connection-monitor", Section);
        MinBackoff = Positive(config, "restart.min-backoff");
        MaxBackoff = Positive(config, "restart.max-backoff");
        var swaps = config.GetString("auto-replace-after", "").Equals("auto", StringComparison.OrdinalIgnoreCase);
        Limits = new GroupSettings
        {
            Release = ProductVersion.Version,
            HasSeats = Journal.InDatabase,
            MayBootstrap = Name.Length > 0 && !Join && !Journal.InDatabase
                && (BootstrapNodes.IsEmpty || BootstrapNodes.Contains(Name)),
            ElectionTimeout = Positive(config, "election-timeout"),
            SwapsUnresponsiveVoters = swaps,
            AutoReplaceAfter = swaps || SettingValues.ParseSwitch(config.GetString("auto-replace-after", "")) == false
                ? null
                : Positive(config, "auto-replace-after"),
            MaxLearners = AtLeast(0, config, "max-learners"),
            MaxBatchBytes = Bytes(config, "max-batch-bytes"),
            MaxInFlightBytes = Bytes(config, "max-in-flight-bytes"),
            MaxSendDelay = config.GetDuration("max-send-delay", Section),
            MaxPendingEntries = AtLeastOne(config, "max-pending"),
            MaxPendingBytes = Bytes(config, "max-pending-bytes"),
            MaxQuestions = AtLeastOne(config, "max-questions"),
            MaxWatches = AtLeastOne(config, "max-watches"),
            OperatorSecret = new AcceptedSecret(LockClientSettings.OperatorTextOf(config.GetString("operator-secret"))),
            SnapshotInterval = AtLeastOne(config, "snapshot-interval"),
            TailEntries = Read("log-tail", () => config.GetInt("log-tail")),
            TrimInterval = AtLeastOne(config, "trim-interval"),
        };
        ContactPoints = [.. config.GetStringList("client.contact-points", [])];
        RequestTimeout = Positive(config, "client.request-timeout");
        LeaveTimeout = Positive(config, "client.leave-timeout");
        ObserveInterval = Positive(config, "client.observe-interval");
        ClientTick = Positive(config, "client.tick-interval");
        Client = new ClientSettings
        {
            SessionTimeToLive = Positive(config, "client.session-ttl"),
            ClockDrift = Read("client.clock-drift", () => config.GetDouble("client.clock-drift")),
            RetryInterval = Positive(config, "client.retry-interval"),
            MaxKeepAliveInterval = Positive(config, "client.max-keep-alive-interval"),
            MinBackoff = Positive(config, "client.min-backoff"),
            MaxBackoff = Positive(config, "client.max-backoff"),
            MaxOperations = AtLeastOne(config, "client.max-operations"),
            FailsEarlyOnHotLock = config.GetSwitch("client.fail-early-on-hot-lock", Section),
            MaxQueries = AtLeastOne(config, "client.max-queries"),
            OperatorSecret = OperatorSecret(config),
        };
        TakeoverWait = Positive(config, "seats.takeover-wait");
        Seats = Journal.InDatabase ? new SeatSettings(TakeoverWait, Client.ClockDrift) : null;
        DeleteDelay = Positive(config, "seats.delete-delay");
        RestoreFrom = DataDirectoryPath.Expand(config.GetString("seats.restore-from", "") ?? "");
        Commit = new CommitSettings
        {
            RetryInterval = Positive(config, "transactions.retry-interval"),
            SuspicionTimeout = Positive(config, "transactions.suspicion-timeout"),
            MaxActive = AtLeastOne(config, "transactions.max-active"),
            MaxWaitingCalls = AtLeastOne(config, "transactions.max-waiting"),
            MaxAttempts = AtLeastOne(config, "transactions.max-concurrent"),
            CommandTimeout = Positive(config, "transactions.command-timeout"),
            IdRetention = Positive(config, "transactions.id-retention"),
            OutcomeRetention = new[] { new CommitSettings().Patience, Positive(config, "transactions.id-retention") }.Max(),
            MaxReceiptBytes = Bytes(config, "transactions.max-id-memory"),
            MaxAnswerDelay = new[] { new CommitSettings().MaxAnswerDelay, RequestTimeout / 2 }.Min(),
            OperatorSecret = Limits.OperatorSecret,
        };
        RefusesDroppedData = config.GetSwitch("transactions.refuse-dropped-data", Section);
        TransactionStuckAfter = Positive(config, "transactions.stuck-after");
        ParticipantSnapshotInterval = AtLeastOne(config, "transactions.snapshot-interval");
        PruneEventsAfter = Retention(config, "transactions.prune-events-after");
        AcceptsMissingEvents = Texts(config, "transactions.accept-missing-events").ToFrozenSet();
        CopiesMutableState = config.GetSwitch("transactions.copy-mutable-state", Section);
        Check();
    }

    /// <summary>The name of the replicated log.</summary>
    public string Group { get; }

    /// <summary>This node's id among the voters; empty if it does not vote.</summary>
    public NodeId NodeId { get; }

    /// <summary>The ids of the group's first voters. <see cref="IConsensusMembers"/> knows the present ones.</summary>
    public ImmutableArray<NodeId> Members { get; }

    /// <summary>Whether this node, if its journal is empty, waits to be added to a running group instead of bootstrapping one.</summary>
    public bool Join { get; }

    /// <summary>This node's name in a group that manages its own members; empty if an operator gives out the ids.</summary>
    public string Name { get; }

    /// <summary>How many voters a group of nodes with a <see cref="Name"/> shall have.</summary>
    public int Voters { get; }

    /// <summary>The folder whose files prove that a process has exited; empty for none.</summary>
    internal string WitnessDirectory { get; }

    /// <summary>The number to which the voters grow if there are enough nodes. At least <see cref="Voters"/>.</summary>
    internal int MaxVoters { get; }

    /// <summary>This node's failure domain; empty if it names none.</summary>
    internal string Zone { get; }

    /// <summary>The names of the nodes that may bootstrap a group; empty for all.</summary>
    internal ImmutableArray<string> BootstrapNodes { get; }

    /// <summary>Host names at which other members may run.</summary>
    internal ImmutableArray<HostAndPort> PeerNames { get; }

    /// <summary>The seed nodes that Akka gets only if the log knows no cluster.</summary>
    internal ImmutableArray<Actor.Address> SeedNodes { get; }

    /// <summary>Separates Akka clusters that have the same system name and share the voters; empty for none.</summary>
    internal string Environment { get; }

    /// <summary>Whether this process is the only voter, and the only client.</summary>
    internal bool IsForDevelopment { get; }

    /// <summary>Whether a new journal of this node belongs to no group.</summary>
    internal bool StartsOutside => Join || Name.Length > 0;

    /// <summary>The cluster role of the voters.</summary>
    public string Role { get; }

    /// <summary>The directory of this node's journal.</summary>
    public string DataDirectory { get; }

    /// <summary>Whether the cluster members share a key (<c>group-key</c>). Only the serializer has the key itself.</summary>
    internal bool HasGroupKey { get; }

    /// <summary>The database of the journal.</summary>
    internal JournalSettings Journal { get; }

    /// <inheritdoc cref="SeatSettings.TakeoverWait"/>
    internal TimeSpan TakeoverWait { get; }

    /// <summary>The times of this node's seat; null unless <c>akka.consensus.in-database</c> is on.</summary>
    internal SeatSettings? Seats { get; }

    /// <summary>How long a seat keeps the rows that a checkpoint has replaced.</summary>
    internal TimeSpan DeleteDelay { get; }

    /// <summary>The backup from which a group with seats begins; empty for none.</summary>
    internal string RestoreFrom { get; }

    /// <summary>The time between two heartbeats.</summary>
    public TimeSpan HeartbeatInterval { get; }

    /// <summary>How long a leader that shuts down waits for another node to take over.</summary>
    public TimeSpan HandOverTimeout { get; }

    /// <summary>The log indexes of commands for state machines that count as failed.</summary>
    internal IReadOnlySet<LogIndex> SkippedCommands { get; }

    /// <summary>The maps whose strategy is not Paxos.</summary>
    internal FounderMaps FounderMaps { get; }

    /// <summary>The minimum back-off before a failed role restarts.</summary>
    public TimeSpan MinBackoff { get; }

    /// <summary>The maximum back-off before a failed role restarts.</summary>
    public TimeSpan MaxBackoff { get; }

    /// <summary>
    /// The maximum number of messages that wait for one role of this node. Further messages from clients and other nodes are dropped.
    /// </summary>
    public int MaxBacklog { get; }

    /// <summary>Whether this node publishes lock and session events while it is the leader.</summary>
    public bool PublishEvents { get; }

    /// <summary>Whether this node closes a connection whose messages Akka.Remote discards.</summary>
    internal bool MonitorsConnections { get; }

    /// <summary>The limits of the group.</summary>
    internal GroupSettings Limits { get; }

    /// <summary>The times and limits of transactions.</summary>
    internal CommitSettings Commit { get; }

    /// <summary>Whether transactions refuse operations that lose data between the caller and a participant.</summary>
    internal bool RefusesDroppedData { get; }

    /// <summary>The age at which an unfinished transaction is reported as a problem.</summary>
    internal TimeSpan TransactionStuckAfter { get; }

    /// <summary>The number of events after which a transaction participant takes a snapshot.</summary>
    public int ParticipantSnapshotInterval { get; }

    /// <summary>The age at which entities and singletons may delete their events; null if they keep them.</summary>
    internal TimeSpan? PruneEventsAfter { get; }

    /// <summary>The persistence ids of the entities that continue although events are missing.</summary>
    internal FrozenSet<string> AcceptsMissingEvents { get; }

    /// <summary>Whether transactional actors protect a mutable state against changes in place, unless they override that.</summary>
    internal bool CopiesMutableState { get; }

    /// <summary>Nodes through which a process outside the voters' cluster connects to it; empty in a member of that cluster.</summary>
    public ImmutableArray<string> ContactPoints { get; }

    /// <summary>The default timeout of a request.</summary>
    public TimeSpan RequestTimeout { get; }

    /// <summary>How long a process that shuts down waits for the cluster to close its session.</summary>
    public TimeSpan LeaveTimeout { get; }

    /// <summary>How often an observer of an election polls for changes.</summary>
    public TimeSpan ObserveInterval { get; }

    /// <summary>How often the client checks its clock.</summary>
    public TimeSpan ClientTick { get; }

    /// <summary>The client's time settings and limits.</summary>
    internal ClientSettings Client { get; }

    /// <summary>What the client of the locks needs.</summary>
    internal LockClientSettings ForLocks => new()
    {
        Group = Group,
        RequestTimeout = RequestTimeout,
        ObserveInterval = ObserveInterval,
        TickInterval = ClientTick,
        Core = Client,
    };

    /// <summary>The cluster role by which other nodes find the address of this voter.</summary>
    public static string RoleOf(NodeId node) => RolePrefix + node;

    /// <summary>The cluster role by which other nodes recognize a node that has joined a group after it was bootstrapped.</summary>
    public static string RoleOfGroup(string group) => "consensus-group." + group;

    /// <summary>
    /// The voter that has these cluster roles; null if none. A node without configured members accepts every node that has such a role.
    /// </summary>
    internal NodeId? VoterWith(IReadOnlyCollection<string> roles)
    {
        foreach (var role in roles)
        {
            if (role.StartsWith(RolePrefix, StringComparison.Ordinal) && new NodeId(role[RolePrefix.Length..]) is var node
                && (MayVote(node) || roles.Contains(RoleOfGroup(Group))))
                return node;
        }

        return null;
    }

    /// <summary>Whether a node may be a founder. Always true if no members are configured.</summary>
    internal bool MayVote(NodeId node) => Members.IsEmpty || Members.Contains(node);

    /// <summary>Reads the settings from an ActorSystem's configuration. It must contain the library's defaults as a fallback.</summary>
    /// <exception cref="ConsensusConfigurationException">A key is unknown, or a value is invalid.</exception>
    public static ConsensusSettings Create(Config system)
    {
        UnknownKeys.Refuse(system.GetConfig("akka.consensus"), ReferenceConfig.Read().GetConfig("akka.consensus"));
        var settings = new ConsensusSettings(system.GetConfig("akka.consensus"), GroupKey.TextOf(system).Length > 0);
        var frame = Math.Min(system.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size", null) ?? StandardFrame, MaxPiece);
        if (frame < StandardFrame)
        {
            throw new ConsensusConfigurationException($"akka.remote.dot-netty.tcp.maximum-frame-size is {frame}b, but must be at least "
                + $"{StandardFrame}b (Akka's default). Otherwise the largest messages cannot be delivered.");
        }

        if (settings.Limits.MaxBatchBytes > frame - Headroom)
        {
            throw new ConsensusConfigurationException($"akka.consensus.max-batch-bytes must be at least {Headroom} bytes less than the "
                + $"maximum frame size of {frame} bytes. Otherwise a batch cannot be delivered.");
        }

        return settings;
    }

    /// <summary>Checks what only a voter needs: an id that is a founder's, unless the node joins.</summary>
    /// <exception cref="ConsensusConfigurationException">The node cannot vote with these settings.</exception>
    internal void CheckVoter()
    {
        if (Name.Length > 0 && NodeName.Of(NodeId) != Name)
        {
            throw new ConsensusConfigurationException("akka.consensus.name is set, so this node's id comes from its data directory. Do not "
                + "set akka.consensus.node-id. "
                + "Create the ActorSystem with Consensus.Identify(config), or call WithConsensus after the name is configured.");
        }

        if (NodeId.Value.Length == 0)
            throw new ConsensusConfigurationException($"A node with the cluster role '{Role}' votes. Set akka.consensus.node-id.");
        if (!Members.Contains(NodeId) && !StartsOutside)
        {
            throw new ConsensusConfigurationException(
                $"'{NodeId}' is not one of akka.consensus.members ({string.Join(", ", Members)}). "
                + "Correct node-id or members, or set akka.consensus.join = on (node --join) to add this node to a running group.");
        }
    }

    private void Check()
    {
        if (Members.Append(NodeId).FirstOrDefault(m => m.Value.Length > 0 && !m.IsSound) is { Value: { } id })
            throw new ConsensusConfigurationException($"The id '{id}' in akka.consensus.node-id or akka.consensus.members must have at "
                + $"most {NodeId.MaxLength} characters of valid UTF-16.");
        if (Seats is not null)
            CheckSeats(Seats);
        if (Name.Length > 0 || Seats is not null)
            CheckNamed();
        if (Environment.Length > 0)
            CheckEnvironment();
        if (BootstrapNodes.FirstOrDefault(name => name.Any(c => c == NodeName.Separator || char.IsWhiteSpace(c))) is { } notAName)
        {
            throw new ConsensusConfigurationException($"akka.consensus.bootstrap-nodes contains '{notAName}', which is not the name of a "
                + "node. List the values of akka.consensus.name, such as [\"pod-0\", \"pod-1\", \"pod-2\"].");
        }

        if (Members.Distinct().Count() != Members.Length)
            throw new ConsensusConfigurationException("akka.consensus.members lists a node twice. Every voter needs a unique id.");
        if (Limits.ElectionTimeout < HeartbeatInterval * 3)
            throw new ConsensusConfigurationException("akka.consensus.election-timeout must be at least three times heartbeat-interval.");
        if (Limits.MaxSendDelay < TimeSpan.Zero || Limits.MaxSendDelay > TimeSpan.FromMilliseconds(100))
            throw new ConsensusConfigurationException("akka.consensus.max-send-delay must be from 0ms to 100ms.");
        if (Limits.AutoReplaceAfter < Limits.ElectionTimeout * 3)
            throw new ConsensusConfigurationException("akka.consensus.auto-replace-after must be at least three times election-timeout.");
        if (Client.SessionTimeToLive < SessionTable.MinTimeToLive || Client.SessionTimeToLive > SessionTable.MaxTimeToLive)
            throw new ConsensusConfigurationException("akka.consensus.client.session-ttl must be between 500ms and 1 day.");
        if (Limits.TailEntries < 0)
            throw new ConsensusConfigurationException("akka.consensus.log-tail must not be negative.");
        if (Client.MaxBackoff < Client.MinBackoff)
            throw new ConsensusConfigurationException(
                "akka.consensus.client.max-backoff must not be shorter than akka.consensus.client.min-backoff.");
        if (Client.ClockDrift is not (>= 0 and <= 0.25))
            throw new ConsensusConfigurationException("akka.consensus.client.clock-drift must be between 0 and 0.25.");
        foreach (var contact in ContactPoints)
        {
            if (!Akka.Actor.Address.TryParse(contact, out var address) || !address.HasGlobalScope)
            {
                throw new ConsensusConfigurationException(
                    $"akka.consensus.client.contact-points contains '{contact}', which is not an address such as "
                    + "akka.tcp://consensus@127.0.0.1:4053.");
            }
        }
    }

    private void CheckEnvironment()
    {
        if (Environment.Length > 64 || !Environment.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
            throw new ConsensusConfigurationException($"{Section}environment must have at most 64 letters, digits, '-' and '_'.");
        if (ContactPoints.IsEmpty && !IsForDevelopment)
            throw new ConsensusConfigurationException($"{Section}environment requires client.contact-points. Set those, or remove it.");
    }

    private static Actor.Address SeedOf(string text) => Actor.Address.TryParse(text, out var seed) && seed.HasGlobalScope
        ? seed
        : throw new ConsensusConfigurationException($"The seed node '{text}' is not an address such as akka.tcp://shop@10.0.0.1:4053.");

    private void CheckSeats(SeatSettings seats)
    {
        var conflict = !Members.IsEmpty ? "members" : Join ? "join" : !BootstrapNodes.IsEmpty ? "bootstrap-nodes"
            : !ContactPoints.IsEmpty ? "client.contact-points" : null;
        if (conflict is not null)
            throw new ConsensusConfigurationException($"{Section}in-database takes the place of {Section}{conflict}. Remove one of them.");
        if (int.IsEvenInteger(Voters))
            throw new ConsensusConfigurationException($"With {Section}in-database, {Section}voters must be odd. Use {Voters + 1}.");
        if (seats.TakeoverWait < 5 * seats.PollInterval)
            throw new ConsensusConfigurationException($"{Section}seats.takeover-wait must be at least 5s.");
    }

    private void CheckNamed()
    {
        if (!Members.IsEmpty)
            throw new ConsensusConfigurationException("akka.consensus.members must be empty if akka.consensus.name is set. "
                + "Set akka.consensus.voters to the number of voters instead.");
        if (Voters > Membership.MaxMembers / 2)
            throw new ConsensusConfigurationException($"akka.consensus.voters must be at most {Membership.MaxMembers / 2}.");
        if (MaxVoters > Membership.MaxMembers / 2 || int.IsOddInteger(MaxVoters - Voters))
        {
            throw new ConsensusConfigurationException($"akka.consensus.max-voters must be at most {Membership.MaxMembers / 2}, and exceed "
                + $"akka.consensus.voters by an even number, because voters are added in pairs. Use {Voters + 2}, for example.");
        }

        if (FounderMaps.Names is [var map, ..])
        {
            throw new ConsensusConfigurationException($"akka.consensus.maps.{map} keeps its copies on a fixed list of voters, which nodes "
                + (Seats is null ? "with akka.consensus.name do not have. Use the strategy paxos, or configure node-id and members."
                    : "with seats do not have. Use the strategy paxos."));
        }
    }

    private static FounderMaps ReadFounderMaps(Config config, IEnumerable<NodeId> founders)
    {
        var names = config.GetConfig("maps").AsEnumerable().Select(map => map.Key)
            .Where(map => config.GetString($"maps.{map}.strategy", "") is not ("" or "paxos"));
        return new FounderMaps([.. names.Order(StringComparer.Ordinal).Take(FounderMaps.MaxNames)], [.. founders]);
    }

    private static string Required(Config config, string key)
    {
        var value = config.GetString(key, "");
        if (!PlainText.IsValid(value, NodeId.MaxLength))
            throw new ConsensusConfigurationException(
                $"akka.consensus.{key} must have at most {NodeId.MaxLength} characters of valid UTF-16.");
        return value.Length > 0 ? value : throw new ConsensusConfigurationException($"akka.consensus.{key} must not be empty.");
    }

    private static ClientSecret OperatorSecret(Config config) => LockClientSettings.OperatorSecretOf(config.GetString("operator-secret"));
}
