using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Checks;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// What must come about when all nodes are well and the leader is asked to stop: another leads long before an election timeout has passed,
/// and who asked for something meanwhile gets it. A lock that was lost before, and is kept back, is free again when its time has passed:
/// not when it has passed since the other leads. Only where somebody is left to lead.
/// </summary>
internal sealed class Departure
{
    /// <summary>The demand that a leader must not begin a delay anew.</summary>
    public const string LostLock = "a lost lock is free 2E after its delay, whoever leads";

    /// <summary>The demand that another leads soon.</summary>
    public const string Successor = "a leader that leaves is replaced within E/4";

    /// <summary>The demand that nobody waits because a leader leaves.</summary>
    public const string Meanwhile = "what was asked meanwhile is done within E";
    private const string Name = "lock of the departure";
    private const string LostName = "lock of the lost";
    private const long Second = 1_000_000;

    private readonly LogCluster _cluster;
    private readonly Recovery _recovery;
    private readonly IReadOnlyList<Voter> _healthy;
    private readonly Voter _leader;
    private readonly long _election;
    private readonly long _settled;
    private LogIndex? _lostBy;

    private Departure(LogCluster cluster, Recovery recovery, IReadOnlyList<Voter> healthy, Voter leader)
    {
        (_cluster, _recovery, _healthy, _leader) = (cluster, recovery, healthy, leader);
        _election = (long)cluster.Plan.Patience.TotalMicroseconds;
        _settled = (long)cluster.Plan.Client.SessionTimeToLive.TotalMicroseconds + 6 * _election;
    }

    /// <summary>For how long the lost lock is kept back: the leader leaves when most of that has passed.</summary>
    private long Delay => 4 * _election;

    public static void Demand(LogCluster cluster, Recovery recovery, IReadOnlyList<Voter> healthy)
    {
        var leader = cluster.Voters.First(recovery.IsLeader);
        if (healthy.Count < cluster.Voters.Count || !healthy.Any(n => n != leader && MayLead(n)))
            return;
        var departure = new Departure(cluster, recovery, healthy, leader);
        if (cluster.Plan.HasDelays && cluster.Plan.Faults.IsDriftWithinBound)
            departure.DemandAfterALoss();
        else
            departure.DemandAfter(departure._election, () => { });
    }

    /// <summary>
    /// An operator takes a lock from a client that had it twice, with a longer delay the second time; and the leader leaves while it
    /// is kept back.
    /// </summary>
    private void DemandAfterALoss()
    {
        var (loser, taker, next) = (_cluster.AddClient(), _cluster.AddClient(), 3L);
        loser.OnTold = outcome =>
        {
            if (outcome is NotAcquired or Lost)
                _cluster.World.Schedule.After(1, () => loser.Acquire(next++, WithDelay(Delay / 2), timeout: null));
        };
        loser.Acquire(1, WithDelay(Delay / 2), timeout: null);
        loser.Acquire(2, WithDelay(Delay), timeout: null);
        var (token, since) = (default(FencingToken), default(long?));
        bool HasHeld()
        {
            if (loser.Holds.Count > 0)
                (token, since) = (loser.Holds.First().Parts[0].Token, since ?? _cluster.World.Schedule.Now);

            // A session may end at any time where a leader has room for few questions: then once is enough.
            return loser.Holds.Count > 1 || _cluster.World.Schedule.Now >= since + _election;
        }

        _recovery.Demand("a client gets a lock to lose within TTL + 7E", _settled + _election, HasHeld, () =>
        {
            loser.OnTold = null;
            DemandALoss(taker, token);
        });
    }

    private void DemandALoss(ClientProcess taker, FencingToken token)
    {
        Revoke(taker, new ForceRelease(LostName, token, "operator"), 1);
        _recovery.Demand("an operator takes it away within TTL + 6E", _settled, IsLostEverywhere, () =>
        {
            var free = _cluster.World.Schedule.Now + Recovery.BySlowestClock(TimeSpan.FromMicroseconds(Delay),
                _cluster.Plan.Faults.WidestDrift) + 2 * _election;
            DemandAfter(3 * _election,
                () => _recovery.Demand(LostLock, free - _cluster.World.Schedule.Now, () => KeptBack.All(k => k.Token != token)));
        });
    }

    private static Acquire WithDelay(long delay) => new(LostName, Waits: true) { OwnerId = 1, Delay = TimeSpan.FromMicroseconds(delay) };

    /// <summary>The leader leaves after a time.</summary>
    private void DemandAfter(long wait, Action hasLeft)
    {
        var client = _cluster.AddClient();
        Recovery.RetryUntilGranted(client, Name, 1);

        // Who has not heard a quorum since the faults ended does not take over yet.
        var from = _cluster.World.Schedule.Now + wait;
        bool IsReady() => client.Holds.Count == 1 && _cluster.World.Schedule.Now >= from;
        _recovery.Demand("a client gets a free lock within TTL + 6E", Math.Max(_settled, wait), IsReady, () =>
        {
            var first = client.Holds.First().Operation;
            _leader.Leave();
            Recovery.RetryUntilGranted(client, Name, Second);
            client.Release(first);
            if (!_cluster.Voters.Any(WillStop))
            {
                _recovery.Demand(Successor, _election / 4,
                    () => _cluster.Voters.Any(n => n != _leader && _recovery.IsLeader(n)));
            }

            _recovery.Demand(Meanwhile, _election, () => client.Holds.Any(h => h.Operation >= Second),
                () => client.Release(client.Holds.First().Operation));
            hasLeft();
        });
    }

    private IEnumerable<ReferenceLoss> KeptBack => _cluster.Watch.Locks.KeptBackAt(_cluster.Watch.Chosen.Last);

    /// <summary>Whether every node knows of the loss. One that learns from others is always some way behind.</summary>
    private bool IsLostEverywhere()
    {
        if (_lostBy is null && KeptBack.Any(k => k.Name == LostName))
            _lostBy = _cluster.Watch.Chosen.Last;
        return _lostBy is { } lostBy && _healthy.All(n => n.LearnerCore?.Applied >= lostBy);
    }

    /// <summary>Asks until it is done: a leader with little room may refuse.</summary>
    private void Revoke(ClientProcess client, ForceRelease request, long operation)
    {
        if (IsLostEverywhere())
            return;
        client.Revoke(operation, request);
        _cluster.World.Schedule.After(4 * Schedule.Second, () => Revoke(client, request, operation + 1));
    }

    /// <summary>
    /// Whether a role that is asked to take over, or to promise, must start anew first: that is for the next one to be asked.
    /// </summary>
    public static bool WillStop(Voter node) => node.Proposer.Disk.HasStrayWrite || node.Acceptor.Disk.HasStrayWrite;

    /// <summary>A node that has lost its memory may not, and one that was asked to stop does not.</summary>
    public static bool MayLead(Voter node) =>
        node is { AcceptorCore.Admission.IsAdmitted: true, ProposerCore.HasLeft: false };
}
