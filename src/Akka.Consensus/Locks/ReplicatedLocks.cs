using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Elections;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus;

/// <summary>The locks of an ActorSystem. All requests of the process share one session. Thread-safe.</summary>
public sealed class ReplicatedLocks : IReplicatedLocks, IExtension
{
    private readonly Lazy<IActorRef> _broker;

    internal ReplicatedLocks(ExtendedActorSystem system)
    {
        System = system;
        Client = SessionClient.Start(system, ClientTransports.Get(system).Transport, "consensus-client");
        _broker = new Lazy<IActorRef>(StartBroker(system));
        var recorder = Locks.Witness.SessionRecorder.Of(system);
        Client.Current.OnOpened = recorder.Opened;
        Shutdown.Register(system, Client, Consensus.Get(system).Settings.LeaveTimeout, recorder);
    }

    /// <summary>The locks of a session. The broker starts on first use. Without an ActorSystem it is <c>Nobody</c>.</summary>
    internal ReplicatedLocks(SessionClient client, Lazy<ActorSystem>? system = null) =>
        (Client, _broker) = (client, new(() => system is null ? ActorRefs.Nobody : StartBroker((ExtendedActorSystem)system.Value)));

    /// <summary>The ActorSystem whose extension this is. Null in a simulation, and in a process that has none.</summary>
    internal ActorSystem? System { get; }

    /// <summary>The session that carries all requests.</summary>
    internal SessionClient Client { get; }

    internal SessionShutdown Shutdown { get; } = new();

    /// <summary>The feeds that the observers of all elections and the workers share.</summary>
    internal SharedFeeds<EventPosition, LockEvent> ElectionFeeds =>
        LazyInitializer.EnsureInitialized(ref field, () => ElectionLog.CreateFeeds(Client));

    /// <inheritdoc/>
    public SessionState Session => Client.Current.State;

    /// <inheritdoc/>
    public CausalToken Seen => new(Client.Current.Seen);

    /// <inheritdoc/>
    public IActorRef Broker => _broker.Value;

    /// <summary>
    /// Returns the locks for an ActorSystem: a member of the cluster, or one with <c>akka.consensus.client.contact-points</c>.
    /// </summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public static IReplicatedLocks Get(ActorSystem system) => system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();

    /// <inheritdoc/>
    public IReplicatedLock Get(string name, LockOptions? options = null)
    {
        LockNames.Check(name, nameof(name));
        CheckUnreserved(name, nameof(name));
        var how = (options ?? LockOptions.Default).Checked();
        return new ReplicatedLock(new Acquire(name, Waits: true) { Mode = how.Mode }, how, Client);
    }

    /// <inheritdoc/>
    public IReplicatedLock GetSemaphore(string name, int permits, int count = 1, LockOptions? options = null)
    {
        LockNames.Check(name, nameof(name));
        CheckUnreserved(name, nameof(name));
        ArgumentOutOfRangeException.ThrowIfLessThan(permits, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(count, permits);
        return new ReplicatedLock(new Acquire(name, Waits: true) { Mode = LockMode.Permits, Count = count, Permits = permits },
            (options ?? LockOptions.Default).Checked(), Client);
    }

    /// <inheritdoc/>
    public IReplicatedLock GetAll(IEnumerable<LockDemand> demands, LockOptions? options = null)
    {
        var all = LockNames.Checked(demands, nameof(demands));
        foreach (var demand in all)
            CheckUnreserved(demand.Name, nameof(demands));
        var first = all[0];
        var request = new Acquire(first.Name, Waits: true)
        {
            Mode = first.Mode,
            Count = first.Count,
            Permits = first.Permits,
            Others = [.. all.Skip(1)],
        };
        return new ReplicatedLock(request, (options ?? LockOptions.Default).Checked(), Client);
    }

    /// <inheritdoc/>
    public IElection GetElection(string name) => new Election(name, this);

    /// <inheritdoc/>
    public Task<bool> ForceReleaseAsync(string name, FencingToken token, string by, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => RevokeAsync(name, token, by, ForceTarget.Grant, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> EndDelayAsync(string name, FencingToken token, string by, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => RevokeAsync(name, token, by, ForceTarget.Delay, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<bool> EndSessionAsync(long session, string by, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        CheckNumber(session, nameof(session));
        return Client.RevokeAsync(by, () => new EndSession(new SessionId(session), by),
            limit => $"No response arrived {limit}. Session {session} may or may not have been closed.",
            timeout, cancellationToken);
    }

    /// <inheritdoc/>
    public Task CloseAsync() => Client.CloseAsync(Client.Settings.RequestTimeout);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<LockStatus>> ListAsync(string? name = null, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        LockNames.CheckQuestion(name, nameof(name));
        var found = new List<LockStatus>();
        var after = "";
        while (true)
        {
            var page = await Client.AskAsync<LockQueryAnswer>(
                id => new LockQuery(default, id, name, after, IsLinearizable: true) { IsCompact = true }, consistency, timeout,
                cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Locks.Select(StatusMapping.Of));
            if (page.IsComplete || string.CompareOrdinal(page.UpTo, after) <= 0)
                return found;
            after = page.UpTo;
        }
    }

    /// <inheritdoc/>
    public async Task<LockDetails> DescribeAsync(string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        LockNames.CheckQuestion(name, nameof(name));
        return StatusMapping.Of(await Client.AskAsync<QueueQueryAnswer>(id => new QueueQuery(default, id, name, IsLinearizable: true),
            timeout, cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<SessionStatus>> ListSessionsAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ListSessionsAsync(withExamples: false, timeout, cancellationToken);

    /// <inheritdoc/>
    public async Task<EventPage> ListEventsAsync(EventPosition? after = null, string? name = null, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        LockNames.CheckQuestion(name, nameof(name));
        var page = await ListEventsAsync(after, name, consistency, only: null, timeout, cancellationToken).ConfigureAwait(false);

        // A node that lags must not move the caller's position back. Only a linearizable answer knows where the log ends.
        return !consistency.IsLinearizable && after is { } asked && asked > page.UpTo ? page with { UpTo = asked } : page;
    }

    /// <inheritdoc/>
    public Task<RequestOutcome> ResolveAsync(RequestId request, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Client.ResolveAsync(request, timeout, cancellationToken);

    /// <inheritdoc/>
    public Task<GroupStatus> GetStatusAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        GetStatusAsync(only: null, timeout, cancellationToken);

    internal async Task<IReadOnlyList<SessionStatus>> ListSessionsAsync(bool withExamples, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        var found = new List<SessionStatus>();
        for (var after = new SessionId(0); ; after = new SessionId(found[^1].Session))
        {
            var page = await Client.AskAsync<SessionQueryAnswer>(
                id => new SessionQuery(default, id, after, IsLinearizable: true) { WantsExamples = withExamples }, timeout,
                cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Sessions.Select(StatusMapping.Of));
            if (page.IsComplete || page.Sessions.Count == 0)
                return found;
        }
    }

    /// <summary>Asks one node, or any.</summary>
    internal async Task<GroupStatus> GetStatusAsync(NodeId? only, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var status = await Client.StatusAsync(timeout, cancellationToken, only).ConfigureAwait(false);
        var leader = status.IsLeaderHeard ? status.Leader.Node.Value : null;
        var members = status.Voters.Select(v => new MemberStatus(v.Node.Value, v.Location, v.IsHeard, v.IsMember,
            v.Node.Value == leader ? "leader" : "follower")
        {
            Health = v.Health,
            Zone = v.Zone.Length > 0 ? v.Zone : null,
            MayBootstrap = v.MayBootstrap,
            IsDrained = v.IsDrained,
        });
        return new GroupStatus(Client.Settings.Group, leader, leader is null ? null : status.Leader.ToString(), status.Node.Value,
            [.. members])
        {
            Level = status.Level,
            HasSeats = status.HasSeats,
            HasJoined = status.HasJoined,
            LeaderlessFor = status.LeaderlessFor,
            ForeignMembers = status.ForeignMembers,
            TransactionProblems = status.TransactionProblems,
            DatabaseProblem = status.DatabaseProblem is { } loss ? [Security.Printable.Text(loss)] : [],
            StateMachines = [.. status.Machines.OrderBy(r => r.Name, StringComparer.Ordinal).ThenBy(r => r.Node).Select(StatusMapping.Of)],
        };
    }

    /// <summary>Reads the events from one node, or from any. Outside the cluster a node cannot be chosen, and any node answers.</summary>
    internal async Task<EventPage> ListEventsAsync(EventPosition? after, string? name, Consistency consistency, NodeId? only,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var page = await Client.AskAsync<EventQueryAnswer>(id => new EventQuery(default, id, after, name, IsLinearizable: true),
            consistency, timeout, cancellationToken, only).ConfigureAwait(false);
        return StatusMapping.Of(page, Client.Runtime.Time.GetUtcNow());
    }

    /// <summary>Opens a further session of this process on the same connection, for benchmarks with many sessions.</summary>
    internal static ReplicatedLocks Another(ActorSystem system, int number) =>
        new(SessionClient.Start((ExtendedActorSystem)system, ClientTransports.Get(system).Transport, $"consensus-client-{number}"));

    /// <summary>The voters drop a request with any other number, and the session's later requests would wait behind it for ever.</summary>
    private static void CheckNumber(long number, string name)
    {
        if (!Command.IsInRange(number))
            throw new ArgumentOutOfRangeException(name, number, "A token or session number must be between 0 and 2^60.");
    }

    private Task<bool> RevokeAsync(string name, FencingToken token, string by, ForceTarget target, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(name);
        LockNames.CheckQuestion(name, nameof(name));
        CheckNumber(token.Value, nameof(token));
        var doubt = target == ForceTarget.Delay ? $"The lock delay of '{name}' may or may not have ended."
            : $"'{name}' may or may not have been force-released.";
        return Client.RevokeAsync(by, () => new ForceRelease(name, token, by) { Target = target },
            limit => $"No response arrived {limit}. {doubt}", timeout, cancellationToken);
    }

    private IActorRef StartBroker(ExtendedActorSystem system) => system.SystemActorOf(
        Props.Create(() => new BrokerActor(this, Client.Settings)).WithDispatcher("akka.consensus.dispatcher"), "consensus-locks");

    private void CheckUnreserved(string name, string parameter)
    {
        if (ClusterLocks.IsReserved(name) && System is not null && Actors.DowningCheck.HasOurProvider(System))
            throw new ArgumentException($"Names that begin with '{ClusterLocks.Prefix}' are reserved for the downing provider.", parameter);
    }
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ReplicatedLocksProvider : ExtensionIdProvider<ReplicatedLocks>
{
    /// <inheritdoc/>
    public override ReplicatedLocks CreateExtension(ExtendedActorSystem system) => new(system);
}
