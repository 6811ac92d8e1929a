using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// The liveness requirements once a quorum is healthy, with their time bounds. E is the election timeout. Each requirement is checked every
/// few milliseconds. The bound is part of the requirement and is in virtual time, so the machine's speed does not matter.
/// </summary>
internal sealed class Recovery
{
    /// <summary>The requirements.</summary>
    public const string Leader = "leader within 3E";
    public const string NothingPending = "nothing pending within TTL + 8E";
    public const string FewBallots = "five ballots";
    public const string Answers = "requests answered within 6E";
    public const string EqualReplicas = "replicas equal within 20E";
    public const string LocksOfTheDead = "a dead session's lock is handed over within TTL + 2E";

    private const int MaxBallots = 5;

    private readonly LogCluster _cluster;
    private readonly IReadOnlyList<Voter> _healthy;
    private readonly long _election;
    private readonly long _timeToLive;
    private readonly Dictionary<Ballot, long> _begunBefore;
    private readonly long _transfer;
    private readonly HashSet<Ballot> _ballots = [];
    private readonly HashSet<Ballot> _ballotsBefore;

    public Recovery(LogCluster cluster, IReadOnlyList<Voter> healthy)
    {
        _cluster = cluster;
        _healthy = healthy;
        _election = BySlowestClock(cluster.Plan.Patience, cluster.Plan.Faults.IsDriftWithinBound ? 0 : cluster.Plan.Faults.WidestDrift);
        _timeToLive = BySlowestClock(cluster.Plan.Client.SessionTimeToLive, cluster.Plan.Faults.WidestDrift);
        _ballotsBefore = [.. cluster.Voters.Where(n => n.ProposerCore is not null).Select(n => n.ProposerCore!.Proposer.Ballot)];
        _begunBefore = cluster.Voters.Where(n => n.ProposerCore is { IsEstablished: true })
            .ToDictionary(n => n.ProposerCore!.Proposer.Ballot, n => n.ProposerCore!.Proposer.Rounds.Begun);

        // With tiny messages, each entry and each piece of a snapshot takes a round trip. The bounds do not include that time.
        var snapshot = cluster.Voters.Max(n => n.Learner.Snapshots.Durable?.State.Length ?? 0);
        var pieces = cluster.Watch.Chosen.Last.Value + snapshot / cluster.Plan.Group.MaxBatchBytes;
        _transfer = cluster.Plan.IsInPieces ? pieces * 10 * Schedule.Millisecond : 0;
        var clients = cluster.Clients.Where(c => c.IsUp).ToList();
        var asked = clients.SelectMany(c => c.Unanswered.Select(u => (Client: c, Request: u))).ToList();
        Demand(Leader, 3 * _election, () => HasLeader, CountBallots);
        Demand(Answers, 6 * _election, () => asked.All(a => !a.Client.Unanswered.Contains(a.Request)), queue: Queue(clients));
        Demand(NothingPending, _timeToLive + 8 * _election,
            () => clients.All(c => !c.IsUp || c.Open.Count == 0),
            () => Demand(EqualReplicas, 20 * _election, AreEqual), Queue(clients));

        // A session that may expire during an election cannot be used to measure a hand-over.
        if (!cluster.World.IsExcused(Excuse.SessionIsShorterThanAnElection, _timeToLive < 2 * _election))
            cluster.World.Liveness.DemandLater(4 * _election, DemandHandOver);
    }

    /// <summary>
    /// The extra time until a leader with small limits has served all the requests that it keeps refusing. Each needs an acquire and a
    /// release.
    /// </summary>
    private long Queue(IReadOnlyCollection<ClientProcess> clients)
    {
        const int CommandBytes = 50;
        var open = clients.Sum(c => c.Open.Count);
        var hasRoom = open <= _cluster.Plan.Group.MaxPendingEntries && open * CommandBytes <= _cluster.Plan.Group.MaxPendingBytes;
        return hasRoom ? 0 : 2 * open * (long)_cluster.Plan.Client.MinBackoff.TotalMicroseconds;
    }

    /// <summary>The longest real time that a duration on a node's clock may take.</summary>
    public static long BySlowestClock(TimeSpan time, long drift) => (long)time.TotalMicroseconds * 1_000_000 / (1_000_000 - drift);

    /// <summary>Whether some node leads, and a quorum has confirmed it since the faults ended.</summary>
    private bool HasLeader
    {
        get
        {
            _ballots.UnionWith(_healthy.Where(n => n.ProposerCore is not null).Select(n => n.ProposerCore!.Proposer.Ballot));
            return _cluster.Voters.Any(IsLeader);
        }
    }

    /// <summary>
    /// At most five ballots in an election. More than two nodes may need more: each node that heard nothing during the faults may try once
    /// below the others' promises, and once above them.
    /// </summary>
    private void CountBallots()
    {
        var tried = _ballots.Except(_ballotsBefore).ToList();
        if (tried.Count > Math.Max(MaxBallots, 2 * _cluster.Voters.Count))
            throw new ViolationException(Liveness.Rule(FewBallots),
                $"{tried.Count} ballots in one election: {string.Join(", ", tried)}");
    }

    /// <summary>Whether a node leads, and a quorum has confirmed it since the faults ended.</summary>
    public bool IsLeader(Voter node)
    {
        return node.ProposerCore is { IsEstablished: true, Proposer: var leader }
            && (!_begunBefore.TryGetValue(leader.Ballot, out var begun) || leader.Rounds.Confirmed > begun);
    }

    /// <summary>
    /// Requires a condition to become true within a time from now, plus the time for tiny messages and for the leader's queue.
    /// </summary>
    public void Demand(string what, long within, Func<bool> condition, Action? then = null, long queue = 0)
    {
        var world = _cluster.World;
        var due = world.Schedule.Now + within;
        world.Liveness.Demand(what, within + _transfer + queue, condition, () =>
        {
            if (world.Schedule.Now > due && !world.IsExcused(Excuse.LeaderIsOverloaded, queue > 0))
                world.IsExcused(Excuse.MessagesAreTiny, _transfer > 0);
            then?.Invoke();
        });
    }

    /// <summary>
    /// A client crashes while it holds a lock that another client waits for. By now no change of leader is expected, which would restart
    /// its time to live.
    /// </summary>
    private void DemandHandOver()
    {
        const string Name = "lock of the dead";
        var (dead, next) = (_cluster.AddClient(), _cluster.AddClient());
        var settled = 6 * _election;
        RetryUntilGranted(dead, Name, 1);
        Demand("a new client gets a free lock within 6E", settled, () => dead.Holds.Count == 1, () =>
        {
            RetryUntilGranted(next, Name, 1);
            Demand("a new client waits in line within 6E", settled, () => IsAwaited(Name), () =>
            {
                dead.Crash();
                var within = _timeToLive + 2 * _election;
                Demand(LocksOfTheDead, within, () => next.Holds.Count == 1,
                    () => next.Release(next.Holds.First().Operation));
            });
        });
    }

    /// <summary>Requests a lock until it is granted. A session may end during an election, and at any time under excessive drift.</summary>
    public static void RetryUntilGranted(ClientProcess client, string name, long operation) =>
        RetryUntilGranted(client, new Acquire(name, Waits: true), operation);

    /// <summary>Requests locks until they are granted.</summary>
    public static void RetryUntilGranted(ClientProcess client, Acquire request, long operation)
    {
        client.OnTold = outcome =>
        {
            if (outcome is NotAcquired or Lost)
                client.Cluster.World.Schedule.After(1, () => RetryUntilGranted(client, request, operation + 1));
        };
        client.Acquire(operation, request, timeout: null);
    }

    private bool IsAwaited(string name) =>
        _cluster.Watch.Locks.At(_cluster.Watch.Chosen.Last).TryGetValue(name, out var state) && state.Waiting.Count == 1;

    /// <summary>Every node that has a link to the leader follows it, and has all that is chosen.</summary>
    private bool AreEqual()
    {
        var leader = _cluster.Voters.FirstOrDefault(IsLeader);
        if (leader is null)
            return false;
        var behind = _healthy.Where(n => !Follows(n, leader)).ToList();
        return behind.Count == 0 || _cluster.World.IsExcused(Excuse.VoterCannotReachTheLeader,
            behind.TrueForAll(n => _cluster.World.Conditions.IsBlocked(leader.Number, n.Number)));
    }

    private bool Follows(Voter voter, Voter leader) => voter.LearnerCore is { } learner
        && voter.ProposerCore?.Leader == leader.ProposerCore!.Proposer.Ballot
        && learner.Applied == _cluster.Watch.Chosen.Last
        && learner.Log == _cluster.Watch.Locks.FingerprintAt(learner.Applied)
        && learner.Table.Machines.Machines.Values.All(m => m.ConditionAt(voter.Node.Now).Condition == StateMachineCondition.Running)
        && learner.Table.Sessions.SequenceEqual(_cluster.Watch.Locks.Table.Sessions);
}
