// Packages: Akka.Consensus.TestKit, xunit
using Akka.Consensus;
using Akka.Consensus.TestKit;
using Xunit;

namespace Manual;

public sealed class ExploreSample
{
    // sample begin
    [Fact]
    public void No_order_is_shipped_twice() => ConsensusSimulation.Explore(new() { Seeds = 25 }, async sim =>
    {
        SimulatedResource database = sim.Resource("orders");
        var shipped = new List<int>();
        long highest = 0;
        bool Admits(long token) => (highest = Math.Max(highest, token)) == token;       // the fence; return true to see a failure

        foreach (string name in (string[])["a", "b", "c"])
        {
            sim.Process(name).Run(async p =>
            {
                while (true)
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), p.Time);
                    await using LockHandle held = await p.Locks.Get("orders").AcquireAsync();
                    long token = held.Token.Value;
                    int next = await database.CallAsync("read", () => Admits(token) ? shipped.Count : -1);
                    await database.CallAsync($"ship {next}", () => { if (Admits(token)) shipped.Add(next); });
                }
            });
        }

        sim.Always("no order is shipped twice", () => shipped.Count == 0 || shipped[^1] == shipped.Count - 1);
        sim.Sometimes("a holder loses its lock", () => sim.Losses > 0);
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(40));
        await sim.HealAndAwaitAsync("150 orders are shipped", () => shipped.Count >= 150);
    });
    // sample end
}
