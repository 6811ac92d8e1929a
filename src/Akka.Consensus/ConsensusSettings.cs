using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Serialization;
using static Akka.Consensus.SettingRanges;

namespace Akka.Consensus;

/// <summary>A setting below <c>akka.consensus</c> is invalid. The message names the key and what to set.</summary>
public sealed class ConsensusConfigurationException(string message) : Exception(Security.SecretText.Hide(message ?? ""));

// To add a setting:
// 1. Add the key to reference.conf, because a node refuses keys that this file lacks. Name it in docs/reference/configuration.md.
// 2. Read it here, or in CoreSettings, JournalSettings or SeatOptions. The key max-questions is an example. SettingChecks compares keys.
// 3. If a core needs it, add it with the same default to GroupSettings or ClientSettings. Let the simulator vary it in LogPlan.
// 4. If hosts should set it in code, add it to ConsensusOptions.

/// <summary>The settings below <c>akka.consensus</c>. Immutable.</summary>
internal sealed class ConsensusSettings
{
    private const string RolePrefix = "consensus-node.";

    private ConsensusSettings(Config system)
    {
        var config = system.GetConfig("akka.consensus");
        HasGroupKey = GroupKey.TextOf(system).Length > 0;
        Names = SettingNames.Of(system);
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
        DataDirectory = DataDirectoryPath.In(config) is { Length: > 0 } folder
            ? folder
            : throw new ConsensusConfigurationException("akka.consensus.data-dir must not be empty.");
        WitnessDirectory = DataDirectoryPath.Expand(config.GetString("witness-dir", "") ?? "");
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
        Setup = NodeSetup.Of(system, this);
        Limits = Setup.Complete(CoreSettings.OfGroup(config));
        ContactPoints = [.. config.GetStringList("client.contact-points", [])];
        IsClientOnly = config.GetSwitch("client-only", Section);
        RequestTimeout = Positive(config, "client.request-timeout");
        LeaveTimeout = Positive(config, "client.leave-timeout");
        ObserveInterval = Positive(config, "client.observe-interval");
        ClientTick = Positive(config, "client.tick-interval");
        Client = CoreSettings.OfClient(config);
        Seats = SeatOptions.Read(config, Client.ClockDrift);
        Commit = CoreSettings.OfTransactions(config, RequestTimeout, Limits.OperatorSecret) with { AreVotersTemporary = IsForDevelopment };
        RefusesDroppedData = config.GetSwitch("transactions.refuse-dropped-data", Section);
        TransactionStuckAfter = Positive(config, "transactions.stuck-after");
        ParticipantSnapshotInterval = AtLeastOne(config, "transactions.snapshot-interval");
        PruneEventsAfter = Retention(config, "transactions.prune-events-after");
        AcceptsMissingEvents = Texts(config, "transactions.accept-missing-events").ToFrozenSet();
        CopiesMutableState = config.GetSwitch("transactions.copy-mutable-state", Section);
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

    internal SettingNames Names { get; }

    /// <summary>The number to which the voters grow if there are enough nodes. At least <see cref="Voters"/>.</summary>
    internal int MaxVoters { get; }

    /// <summary>This node's failure domain; empty if it names none.</summary>
    internal string Zone { get; }

    /// <summary>The names of the nodes that may bootstrap a group.</summary>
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
    internal bool StartsOutside => Join || Setup.ManagesMembers;

    /// <summary>The cluster role of the voters.</summary>
    public string Role { get; }

    /// <summary>The directory of this node's journal.</summary>
    public string DataDirectory { get; }

    /// <summary>Whether the cluster members share a key (<c>group-key</c>). Only the serializer has the key itself.</summary>
    internal bool HasGroupKey { get; }

    /// <summary>The database of the journal.</summary>
    internal JournalSettings Journal { get; }

    /// <summary>How this process takes part in its group. Each ActorSystem has its own.</summary>
    internal NodeSetup Setup { get; }

    internal SeatOptions Seats { get; }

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

    /// <summary>Whether this process takes no seat, and finds the voters in the database.</summary>
    public bool IsClientOnly { get; }

    /// <summary>Whether the voters are not members of this process's Akka cluster.</summary>
    public bool IsOutside => IsClientOnly || !ContactPoints.IsEmpty;

    /// <summary>The default timeout of a request.</summary>
    public TimeSpan RequestTimeout { get; }

    /// <summary>How long a process that shuts down waits for the cluster to close its session.</summary>
    public TimeSpan LeaveTimeout { get; }

    /// <summary>How soon the query of watches or observers is repeated if it got no answer, or cannot wait at a member.</summary>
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
        Names = Names,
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
        Secrets.RefuseStray(system.GetConfig("akka.consensus"));
        var settings = new ConsensusSettings(system);
        SettingChecks.CheckValues(settings);
        SettingChecks.CheckFrameSize(settings, system);
        return settings;
    }

    private static Actor.Address SeedOf(string text) => Actor.Address.TryParse(text, out var seed) && seed.HasGlobalScope
        ? seed
        : throw new ConsensusConfigurationException($"The seed node '{text}' is not an address such as akka.tcp://shop@10.0.0.1:4053.");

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
}
