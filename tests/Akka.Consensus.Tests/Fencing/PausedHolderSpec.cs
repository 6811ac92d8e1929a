using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Xunit;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>
/// Lock holders increment a counter: they read it, check their handle, and write. Occasionally a holder pauses right after the check, until
/// its lock is lost and other holders have written. Runs in virtual time, with message loss and slow disks; each seed is deterministic.
/// </summary>
[Trait("Tier", "gate")]
public sealed class PausedHolderSpec
{
    private const ulong Seeds = 12;

    [Fact(DisplayName = "Without fencing, a holder that pauses between its check and its write should overwrite newer writes")]
    public void Without_a_guard_a_paused_holder_should_do_harm()
    {
        var runs = Runs(isGuarded: false);

        Assert.InRange(runs.Sum(run => run.Writes), 500, int.MaxValue);
        Assert.True(runs.Sum(run => run.Undone) > 0, "nothing was ever undone: the workload shows nothing");
        Assert.Equal(0, runs.Sum(run => run.Refused));
    }

    [Fact(DisplayName = "With fencing, the late write of a paused holder should be refused and no update lost")]
    public void With_a_guard_a_paused_holder_should_do_no_harm()
    {
        var runs = Runs(isGuarded: true);

        Assert.InRange(runs.Sum(run => run.Writes), 500, int.MaxValue);
        Assert.All(runs, run => Assert.Equal(0, run.Undone));
        Assert.True(runs.Sum(run => run.Refused) > 0, "nothing was ever refused: the guard was not needed");
    }

    private static List<Counter> Runs(bool isGuarded)
    {
        var runs = new List<Counter>();
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            // If clock drift exceeds its bound, two clients may hold the lock at once. That is not tested here.
            var plan = new PlanChanges { Nodes = 3, HasUsualLimits = true, Without = [Fault.ExcessiveDrift] };
            var cluster = LogCluster.New(new RunRequest(seed) { Changes = plan, IsHashed = false }, LogCores.Correct);
            foreach (var node in cluster.World.Nodes)
                node.Start();
            var counter = new Counter(isGuarded ? new FencingGuard() : null);
            for (var i = 0; i < 3; i++)
                new Adder(cluster.AddClient(), counter).Begin();
            cluster.World.PassUntil(60 * Schedule.Second);

            runs.Add(counter);
        }

        return runs;
    }

    /// <summary>The counter that the holders share.</summary>
    private sealed class Counter(FencingGuard? guard)
    {
        private int _value;

        /// <summary>The number of writes.</summary>
        public int Writes { get; private set; }

        /// <summary>The number of accesses that were refused for a stale token.</summary>
        public int Refused { get; private set; }

        /// <summary>The number of lost increments.</summary>
        public int Undone => Writes - _value;

        /// <summary>
        /// A read presents the token too. Otherwise an older owner could still write between a newer owner's read and write.
        /// </summary>
        public int? Read(FencingToken token) => IsAccepted(token) ? _value : null;

        public void Write(FencingToken token, int value)
        {
            if (!IsAccepted(token))
                return;
            _value = value;
            Writes++;
        }

        private bool IsAccepted(FencingToken token)
        {
            if (guard is null || guard.TryAccept(token))
                return true;
            Refused++;
            return false;
        }
    }

    /// <summary>Increments the counter each time it holds the lock.</summary>
    private sealed class Adder(ClientProcess client, Counter counter)
    {
        private readonly Prng _random = new(client.World.RandomSeed + (ulong)client.Number, RandomStream.Applications);
        private long _operation;

        public void Begin()
        {
            client.OnTold = Told;
            Acquire();
        }

        private void Told(IOutcome outcome)
        {
            if (outcome is Acquired acquired)
                Add(client.Holds.Single(h => h.Operation == acquired.Operation));
            else if (outcome is Lost or ReleaseConfirmed or NotAcquired)
                Later(Acquire);
        }

        private void Acquire() => client.Acquire(++_operation, "counter", waits: true, timeout: null);

        private void Add(Hold hold)
        {
            var read = counter.Read(hold.Parts[0].Token);
            if (read is not { } value || !client.Believes(hold))
                return;
            if (_random.Percent(10))
                StandStill();
            Later(() =>
            {
                counter.Write(hold.Parts[0].Token, value + 1);
                if (client.Holds.Contains(hold))
                    client.Release(hold.Operation);
            });
        }

        private void StandStill()
        {
            client.Pause();
            var twice = (long)(2 * client.Cluster.Plan.Client.SessionTimeToLive.TotalMicroseconds);
            client.World.Schedule.After(twice + _random.Below(Schedule.Second), client.Resume);
        }

        private void Later(Action action) =>
            client.World.Schedule.After(_random.Between(1, 20) * Schedule.Millisecond, () => client.Run(action));
    }
}
