using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// Liveness when a quorum is healthy and the leader is asked to stop: another node leads well within an election timeout, and requests
/// made meanwhile complete. A lock that was lost earlier is free when its delay has passed, counted from the loss and not from the change
/// of leader. Applies only if another node can lead.
/// </summary>
internal sealed class Departure
{
    /// <summary>The requirement that a new leader does not restart a delay.</summary>
    public const string LostLock = "a lost lock is free 2E after its delay, whoever leads";

    /// <summary>The requirement that another node leads soon.</summary>
    public const string Successor = "a leader that leaves is replaced within E/4";

    /// <summary>The requirement that no client waits because a leader leaves.</summary>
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

    /// <summary>The delay of the lost lock. The leader leaves when most of it has passed.</summary>
    private long Delay => 4 * _election;

    public static void Demand(LogCluster cluster, Recovery recovery, IReadOnlyList<Voter> healthy)
    {
        var leader = cluster.Voters.First(recovery.IsLeader);
        if (cluster.World.IsExcused(Excuse.NoOtherVoterCanLead, !healthy.Any(n => n != leader && MayLead(n)))
            || cluster.World.IsExcused(Excuse.PartitionIsPartial, cluster.World.Conditions.IsPartitioned))
            return;
        var departure = new Departure(cluster, recovery, healthy, leader);
        if (cluster.Plan.HasDelays && cluster.Plan.Faults.IsDriftWithinBound)
            departure.DemandAfterALoss();
        else
            departure.DemandAfter(departure._election, () => { });
    }

    /// <summary>
    /// An operator revokes a lock that a client acquired twice, with a longer delay the second time. The leader leaves during the delay.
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

            // If the leader has room for few questions, a session may end at any time. Then one hold is enough.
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
            var lostAt = _cluster.World.Schedule.Now;
            var limit = Recovery.BySlowestClock(TimeSpan.FromMicroseconds(Delay), _cluster.Plan.Faults.WidestDrift) + 2 * _election;
            DemandAfter(3 * _election, () =>
            {
                // A proposer that restarts cannot know how much of the delay has passed, so it waits for all of it.
                var successorRestarts = _cluster.Voters.Any(n => n != _leader && n.Proposer.Disk.HasStrayWrite);
                var passed = successorRestarts ? 0 : _cluster.World.Schedule.Now - lostAt;
                _recovery.Demand(LostLock, limit - passed, () => KeptBack.All(k => k.Token != token));
            });
        });
    }

    private static Acquire WithDelay(long delay) => new(LostName, Waits: true) { OwnerId = 1, Delay = TimeSpan.FromMicroseconds(delay) };

    /// <summary>The leader leaves after a wait.</summary>
    private void DemandAfter(long wait, Action hasLeft)
    {
        var client = _cluster.AddClient();
        Recovery.RetryUntilGranted(client, Name, 1);

        // A node that has not heard from a quorum since the faults ended does not take over yet.
        var from = _cluster.World.Schedule.Now + wait;
        bool IsReady() => client.Holds.Count == 1 && _cluster.World.Schedule.Now >= from;
        _recovery.Demand("a client gets a free lock within TTL + 6E", Math.Max(_settled, wait), IsReady, () =>
        {
            var first = client.Holds.First().Operation;
            _leader.Leave();
            Recovery.RetryUntilGranted(client, Name, Second);
            client.Release(first);
            if (!_cluster.World.IsExcused(Excuse.VoterMustRestart, _cluster.Voters.Any(WillStop)))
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

    /// <summary>Whether every node knows of the loss. A node that learns from others always lags a little.</summary>
    private bool IsLostEverywhere()
    {
        if (_lostBy is null && KeptBack.Any(k => k.Name == LostName))
            _lostBy = _cluster.Watch.Chosen.Last;
        return _lostBy is { } lostBy && _healthy.All(n => n.LearnerCore?.Applied >= lostBy);
    }

    /// <summary>Retries until the lock is revoked: a leader with small limits may refuse the request.</summary>
    private void Revoke(ClientProcess client, ForceRelease request, long operation)
    {
        if (IsLostEverywhere())
            return;
        client.Revoke(operation, request);
        _cluster.World.Schedule.After(4 * Schedule.Second, () => Revoke(client, request, operation + 1));
    }

    /// <summary>Whether a role that is asked to take over or to promise must restart first. Then the next node has to be asked.</summary>
    public static bool WillStop(Voter node) => node.Proposer.Disk.HasStrayWrite || node.Acceptor.Disk.HasStrayWrite;

    /// <summary>A node that has lost its journal may not lead, and a node that was asked to stop does not.</summary>
    public static bool MayLead(Voter node) =>
        node is { AcceptorCore.VotingPermission.IsAdmitted: true, ProposerCore.HasLeft: false };
}
