using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>The behavior of an application: it acquires locks, holds them for a while, cancels, sends queries, and leaves.</summary>
internal sealed class Workload
{
    private const int MaxOpen = 3;
    private const int MaxOpenInBursts = 60;
    private const int MaxBeforeForging = 150;
    private const long NumbersPerIncarnation = 1_000_000;
    private const long Ms = Schedule.Millisecond;

    private readonly ClientProcess _client;
    private readonly LogCluster _cluster;
    private readonly Prng _random;
    private readonly RandomAcquires _acquires;
    private readonly Impostor _impostor;
    private readonly RandomQueries _queries;
    private readonly Action _left;
    private long _last;
    private bool _haveFaultsEnded;

    /// <param name="client">The application's core.</param>
    /// <param name="left">Called when it has closed its session and ends.</param>
    public Workload(ClientProcess client, Action left)
    {
        _client = client;
        _cluster = client.Cluster;
        _random = new Prng(client.Cluster.World.RandomSeed + (ulong)client.Number, RandomStream.Applications);
        _acquires = new RandomAcquires(_random, _cluster.Plan);
        _impostor = new Impostor(client, _random);
        _queries = new RandomQueries(client, _random, _acquires);
        _last = client.Incarnation * NumbersPerIncarnation;
        _left = left;
        client.OnTold = Told;
        Later(_random.Between(0, _cluster.Plan.ThinkMax), Act);
    }

    /// <summary>Starts nothing new, and releases each lock as soon as it is granted.</summary>
    public void EndFaults()
    {
        _haveFaultsEnded = true;
        foreach (var hold in _client.Holds.ToList())
            ReleaseLater(hold.Operation);
    }

    private void Act()
    {
        if (_haveFaultsEnded || _client.IsClosing)
            return;
        var stream = _random.Below(100);
        if (_cluster.Plan.BurstMax > 0 && _random.Percent(3))
            Burst();
        else if (stream < 70)
            Acquire();
        else if (stream < 85)
            _queries.Ask(++_last);
        else if (stream < 87)
            _client.QueryStatus(++_last);
        else if (stream > 97 && _last % NumbersPerIncarnation < MaxBeforeForging)
            Forge();
        else if (stream is 90 or 91)
            _impostor.Act();
        else if (stream == 87 && _random.Percent(40))
            _client.Close();
        else if (stream is 88 or 89)
            Revoke();
        Later(_random.Between(1, _cluster.Plan.ThinkMax), Act);
    }

    /// <summary>Sends many requests at once, possibly more than the leader's queue, the client or the lock table accepts.</summary>
    private void Burst()
    {
        for (var i = _random.Between(1, _cluster.Plan.BurstMax); i > 0 && _client.Open.Count < MaxOpenInBursts; i--)
        {
            Ask();
            if (_random.Percent(20))
                _queries.Ask(++_last);
        }
    }

    private void Acquire()
    {
        if (_client.Open.Count < MaxOpen)
            Ask();
    }

    private void Ask()
    {
        var operation = ++_last;
        var patience = _random.Below(10);
        TimeSpan? timeout = patience < 4 ? null : TimeSpan.FromMicroseconds(_random.Between(1, 3000) * Ms);
        _client.Acquire(operation, _acquires.Draw(waits: patience < 8), timeout, _acquires.LongestHold());
        if (_random.Percent(20))
            Later(_random.Between(1, _random.Pick([20 * Ms, 1000 * Ms])), () => _client.Cancel(operation));
    }

    private void Forge()
    {
        var locks = _cluster.Watch.Locks.At(_cluster.Watch.Chosen.Last);
        var name = ResourceName();
        if (locks.TryGetValue(name, out var state) && state.Holder.Session != _client.Session)
            _client.Forge(name, state.Holder, state.Token);
    }

    /// <summary>Acts as an operator: revokes a lock from a current or recent holder, or ends a session.</summary>
    private void Revoke()
    {
        var last = _cluster.Watch.Chosen.Last.Value;
        var locks = _cluster.Watch.Locks.At(new LogIndex(Math.Max(0, last - _random.Below(5))));
        if (_random.Percent(15) && _cluster.Clients.LastOrDefault(c => c.IsUp && c.Session is not null) is { } victim)
            _client.Revoke(++_last, new EndSession(victim.Session!.Value, "operator"));
        else if (locks.TryGetValue(ResourceName(), out var state))
            ForceRelease(ResourceName(), _random.Pick(state.Holders).Token);
    }

    /// <summary>Asks for each target in turn, so that some requests come too early or too late for theirs.</summary>
    private void ForceRelease(string name, FencingToken token)
    {
        ForceTarget[] targets = [ForceTarget.Grant, ForceTarget.GrantOrDelay, ForceTarget.Grant, ForceTarget.Delay];
        _client.Revoke(++_last, new ForceRelease(name, token, "operator") { Target = targets[_last % targets.Length] });
    }

    private void Told(IOutcome outcome)
    {
        if (outcome is Acquired acquired)
            ReleaseLater(acquired.Operation);
        if (outcome is Answered answered && _queries.Answered(answered.Answer, _last + 1))
            _last++;
        if (outcome is Closed && _client.IsUp)
        {
            _client.Crash();
            _left();
        }
    }

    private void ReleaseLater(long operation)
    {
        var hold = _haveFaultsEnded ? 5 * Ms : _cluster.Plan.HoldMax;
        Later(_random.Between(0, hold), () =>
        {
            if (_client.Holds.Any(h => h.Operation == operation))
                _client.Release(operation, _acquires.Note());
        });
    }

    private string ResourceName() => _acquires.ResourceName();

    private void Later(long delay, Action action) => _cluster.World.Schedule.After(delay, () => _client.Run(() =>
    {
        if (_client.IsUp)
            action();
    }));
}
