// Packages: Akka.Consensus.TestKit, xunit
using Akka.Consensus;
using Akka.Consensus.TestKit;
using Xunit;

namespace Manual;

public sealed class StopsOnLossSample
{
    // sample begin
    [Fact]
    public void The_worker_stops_when_its_lock_is_lost() => ConsensusSimulation.Run(async sim =>
    {
        var worker = new Worker();
        SimulatedProcess a = sim.Process("a");
        a.Run(p => worker.RunAsync(p.Locks, p.Time, p.Stopping));
        await sim.UntilAsync("it works", () => worker.IsWorking);

        await a.ExpireSessionAsync();

        Assert.False(worker.IsWorking);
    });

    private sealed class Worker         // the code under test
    {
        public bool IsWorking { get; private set; }

        public Task RunAsync(IReplicatedLocks locks, TimeProvider time, CancellationToken stop) =>
            locks.Get("nightly").RunWhileHeldAsync(async (held, ended) =>
            {
                IsWorking = true;
                try { await Task.Delay(TimeSpan.FromHours(1), time, ended); }
                finally { IsWorking = false; }
            }, stop);
    }
    // sample end
}
