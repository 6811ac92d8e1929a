using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>An acquire whose locks an application believes it holds.</summary>
/// <param name="Operation">The application's number for it.</param>
/// <param name="Session">The session.</param>
/// <param name="Sequence">The number of the acquire in the session.</param>
/// <param name="OwnerId">The owner; 0 if the acquire is its own owner.</param>
/// <param name="Parts">The locks.</param>
internal sealed record Hold(long Operation, SessionId Session, long Sequence, long OwnerId, IReadOnlyList<HeldPart> Parts)
{
    /// <summary>Whether an operator has revoked it. The application may not know yet.</summary>
    public bool IsRevoked { get; set; }
}

/// <summary>One of the locks that an application believes it holds.</summary>
internal readonly record struct HeldPart(string Name, LockMode Mode, int Permits, FencingToken Token);

/// <summary>An application with its client core: a separate process with its own clock. The caller decides what it does.</summary>
internal sealed class ClientProcess : Process, IRecipient
{
    private const long TickInterval = 50 * Schedule.Millisecond;

    // Sequence numbers that the core does not reach, but that are within the window of a new session.
    private const int FirstForged = 1000;
    private const int MaxForged = 20;
    private const long AttemptsPerIncarnation = 1_000_000;

    private readonly LockClient _core;
    private readonly Effects _effects = new();
    private readonly SortedDictionary<long, Hold> _holds = [];
    private readonly SortedDictionary<long, Acquire> _open = [];
    private readonly Dictionary<long, TimeSpan> _longest = [];
    private readonly HashSet<RequestId> _takenAway = [];
    private readonly HashSet<long> _linearizable = [];
    private readonly HashSet<RequestId> _unanswered = [];
    private readonly Action _tickInTurn;
    private int _forged;
    private bool _isExecuting;
    private bool _isUp = true;

    /// <param name="cluster">The cluster that it belongs to.</param>
    /// <param name="id">Its name.</param>
    /// <param name="secret">Its secret.</param>
    /// <param name="incarnation">The number of earlier incarnations with this name.</param>
    /// <param name="clock">Its clock.</param>
    /// <param name="settings">Its timeouts and limits; null for those of the plan.</param>
    public ClientProcess(LogCluster cluster, ClientId id, ClientSecret secret, int incarnation, Clock clock,
        ClientSettings? settings = null)
        : base(cluster.World, cluster.World.NextClient, id.Value, clock)
    {
        Cluster = cluster;
        Id = id;
        Secret = secret;
        Incarnation = incarnation;
        settings ??= cluster.Plan.Client;
        var backoff = cluster.Cores.NewBackoff(settings, cluster.World.Random.Next());
        _core = cluster.Cores.NewClient(id, secret, settings, backoff, incarnation * AttemptsPerIncarnation);
        Action tick = Tick;
        _tickInTurn = () => Run(tick);
        Tick();
    }

    public LogCluster Cluster { get; }

    public ClientId Id { get; }

    public ClientSecret Secret { get; }

    /// <summary>The number of earlier incarnations with this name.</summary>
    public int Incarnation { get; }

    public override bool IsUp => _isUp;

    public Process Process => Cluster.Client(Id);

    public int ProcessIncarnation => Incarnation;

    /// <summary>The time, by its own clock, at which it considers its locks lost unless it hears from the group.</summary>
    public TimeSpan? Deadline => _core.Deadline;

    /// <summary>Whether its commands and queries are for the map. Otherwise they are for the <see cref="Chain"/>.</summary>
    public bool UsesMap { get; set; }

    public bool IsClosing { get; private set; }

    public SessionId? Session => _core.Session;

    /// <summary>Every acquire that has not ended, by number, with its request.</summary>
    public IReadOnlyDictionary<long, Acquire> Open => _open;

    /// <summary>The acquire whose call is in progress; null if there is none.</summary>
    public long? Asking { get; private set; }

    /// <summary>All grants reported to the application that it has not released and that were not reported lost.</summary>
    public IReadOnlyCollection<Hold> Holds => _holds.Values;

    /// <summary>The application's handler for outcomes.</summary>
    public Action<IOutcome>? OnTold { get; set; }

    /// <summary>Receives each message from the group before the core does. For clients that bypass the core.</summary>
    public Action<IMessage>? OnHeard { get; set; }

    /// <summary>Whether the application believes it holds the locks, given its clock now.</summary>
    public bool Believes(Hold hold) =>
        IsUp && _holds.ContainsKey(hold.Operation) && _core.Session == hold.Session && Now < _core.Deadline;

    /// <summary>The amount of work outstanding in its core.</summary>
    public (int Operations, int Queries, int Requests) Load => (_core.Operations, _core.UnansweredQueries, _core.UnansweredRequests);

    /// <summary>Whether its last session had reached its deadline when the core was last called.</summary>
    public bool WasPastDeadline { get; private set; }

    public bool IsPastDeadline => _core.Deadline is { } deadline && Now >= deadline;

    /// <summary>The requests of this session that were sent and have no answer.</summary>
    public IEnumerable<RequestId> Unanswered => _unanswered.Where(o => o.Session == _core.Session);

    public bool IsLinearizable(long query) => _linearizable.Contains(query);

    /// <summary>The hold that the application has once this grant is reported.</summary>
    public Hold HoldOf(Acquired acquired)
    {
        var hold = new Hold(acquired.Operation, acquired.Session, acquired.Sequence, _open[acquired.Operation].OwnerId, PartsOf(acquired));
        hold.IsRevoked = _takenAway.Contains(new RequestId(hold.Session, hold.Sequence));
        return hold;
    }

    private HeldPart[] PartsOf(Acquired acquired) =>
        [.. _open[acquired.Operation].Demands.Zip(acquired.Others.Prepend(acquired.Token), (d, token) =>
            new HeldPart(d.Name, d.Mode, d.Permits, token))];

    /// <summary>Records that an operator has revoked locks. From now on a false belief about them is not a violation.</summary>
    public void RecordRevoked(IEnumerable<RequestId> owners)
    {
        foreach (var owner in owners)
        {
            _takenAway.Add(owner);
            foreach (var hold in _holds.Values.Where(h => h.Session == owner.Session && h.Sequence == owner.Sequence))
                hold.IsRevoked = true;
        }
    }

    public void Acquire(long operation, string name, bool waits, TimeSpan? timeout) =>
        Acquire(operation, new Acquire(name, waits), timeout);

    public void Acquire(long operation, Acquire request, TimeSpan? timeout, TimeSpan? longestHold = null)
    {
        if (!Cluster.Cores.MayAsk(request))
            return;
        _open.Add(operation, request);
        Asking = operation;
        if (longestHold is { } longest)
            _longest.Add(operation, longest);
        _core.Acquire(Now, operation, request, Cluster.Cores.Kept(new AcquireTerms { Timeout = timeout, MaxHold = longestHold }), _effects);
        Flush();
        Asking = null;
    }

    /// <summary>The maximum hold time that an acquire requested; null for no limit.</summary>
    public TimeSpan? LongestHold(long operation) => _longest.TryGetValue(operation, out var longest) ? longest : null;

    /// <summary>Revokes a lock, or ends a session.</summary>
    public void Revoke(long operation, Request request)
    {
        _core.Revoke(Now, operation, request, TimeSpan.FromSeconds(3), _effects);
        Flush();
    }

    /// <summary>Submits a command to a state machine of the application.</summary>
    public void Apply(long operation, ApplyCommand command)
    {
        Cluster.Watch.Asked(this, operation, Consistency.Linearizable);
        _core.Apply(Now, operation, command, TimeSpan.FromSeconds(3), _effects);
        Flush();
    }

    public void Release(long operation, string? note = null)
    {
        _holds.Remove(operation);
        _core.Release(Now, operation, note, _effects);
        Flush();
    }

    public void Cancel(long operation)
    {
        if (_holds.ContainsKey(operation) || !_open.ContainsKey(operation))
            return;
        _core.Cancel(Now, operation, _effects);
        Flush();
    }

    /// <summary>
    /// Bypasses the core and sends a release with a token that this session never had, as a faulty or malicious client might (L7).
    /// </summary>
    public void Forge(string name, RequestId victim, FencingToken token)
    {
        if (_core.Session is not { } session || _forged >= MaxForged)
            return;
        var request = new SessionRequest(session, FirstForged + _forged++, 0,
            new Release(name, victim.Sequence, token))
        { Secret = Secret };
        Cluster.Send(this, RoleAddress.Proposer(LockClient.AnyNode), new ClientCommands(Id, [request]) { Secret = Secret });
    }

    public void Ask(Query query) => Ask(query, query.IsLinearizable ? Consistency.Linearizable : Consistency.Eventual);

    /// <summary>Sends a query at a consistency level.</summary>
    /// <param name="query">The query.</param>
    /// <param name="consistency">The level. It overrides the level in the query.</param>
    /// <param name="only">The only node to ask; null for any.</param>
    public void Ask(Query query, Consistency consistency, NodeId? only = null)
    {
        if (consistency.IsLinearizable)
            _linearizable.Add(query.Id);
        Cluster.Watch.Asked(this, query.Id, consistency);
        var kept = Cluster.Cores.Kept(consistency);
        var asked = query with { IsLinearizable = kept.IsLinearizable, AtLeast = kept.AtLeast(_core.Seen) };
        _core.Ask(Now, asked, TimeSpan.FromSeconds(3), _effects, only);
        Flush();
    }

    /// <summary>A token for everything that the application has seen, in this incarnation and earlier ones.</summary>
    public CausalToken TakeToken(CausalToken former)
    {
        var token = CausalToken.Max(former, new CausalToken(_core.Seen));
        Cluster.Watch.Took(this, token);
        return token;
    }

    public void QueryStatus(long query)
    {
        _core.QueryStatus(Now, query, TimeSpan.FromSeconds(3), _effects);
        Flush();
    }

    public void Close()
    {
        IsClosing = true;
        _holds.Clear();
        _core.Close(Now, _effects);
        Flush();
    }

    /// <summary>Closes another process's session, as a witness does.</summary>
    public void CloseOther(SessionId session, ClientSecret secret) => _core.CloseOther(session, secret);

    public override int Crash()
    {
        World.Trace.Note(Name, "ends");
        _isUp = false;
        _holds.Clear();
        _open.Clear();
        Forget();
        return 0;
    }

    /// <summary>Delivers a message to the latest incarnation with this name.</summary>
    public void Take(Envelope envelope) => Cluster.Client(Id).Receive(envelope.Sender, envelope.Message);

    public void Receive(RoleAddress from, IMessage message)
    {
        if (!IsUp)
            return;
        Cluster.Watch.Received(this, from, message);
        OnHeard?.Invoke(message);
        WasPastDeadline = IsPastDeadline;
        if (message is SessionAnswers answers)
            _unanswered.ExceptWith(answers.Items.Select(a => new RequestId(a.Session, a.Sequence)));
        _core.Receive(Now, from, message, _effects);
        Flush();
    }

    public override void TakeTurn()
    {
        WasPastDeadline = IsPastDeadline;
        var (isQuiet, earlier) = (_core.QuietFor(Now) > TimeSpan.Zero, _effects.Items.Count);
        _core.Tick(Now, _effects);
        Invariant.Require(!isQuiet || _effects.Items.Count == earlier, "A tick that the client's actor would skip has no effect.");
        Execute();
        Cluster.Watch.Ticked(this);
    }

    private void Tick()
    {
        if (!IsUp)
            return;
        TakeTurn();
        World.Schedule.After(Clock.Real(TickInterval + World.Random.Between(-5000, 5000)), _tickInTurn);
    }

    private void Flush()
    {
        _core.Flush(Now, _effects);
        Execute();
    }

    private void Execute()
    {
        // Calls that the application makes while it handles an outcome are executed in order by the outer call.
        if (_isExecuting)
            return;
        _isExecuting = true;
        for (var i = 0; i < _effects.Items.Count; i++)
            Execute(_effects.Items[i]);
        _effects.Clear();
        _isExecuting = false;
    }

    private void Execute(Effect effect)
    {
        if (effect.Kind == EffectKind.Tell)
        {
            Tell(effect.Outcome!);
            return;
        }

        if (effect.Message is ClientCommands commands)
        {
            foreach (var request in commands.Commands.OfType<SessionRequest>())
                _unanswered.Add(new RequestId(request.Session, request.Sequence));
        }

        Cluster.Send(this, effect.To, effect.Message!);
    }

    private void Tell(IOutcome outcome)
    {
        Cluster.Watch.OnOutcome(this, outcome);
        switch (outcome)
        {
            case Acquired acquired:
                _holds.Add(acquired.Operation, HoldOf(acquired));
                break;
            case NotAcquired { Operation: var ended }:
                _open.Remove(ended);
                break;
            case Lost { Operation: var ended }:
                _holds.Remove(ended);
                _open.Remove(ended);
                break;
            case ReleaseConfirmed { Operation: var ended }:
                _holds.Remove(ended);
                _open.Remove(ended);
                break;
        }

        OnTold?.Invoke(outcome);
    }
}
