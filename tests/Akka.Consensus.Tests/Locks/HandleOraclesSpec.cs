using Akka.Consensus.Locks;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The oracles L3 and L10 on what an application sees: the real handle, lease and shell, under faults and drift.</summary>
public sealed class HandleOraclesSpec
{
    [Fact]
    public void A_handle_should_never_claim_a_lock_that_another_has() => Explore(seeds: 40);

    [Fact]
    [Trait("Tier", "long")]
    public void A_handle_should_never_claim_a_lock_that_another_has_in_2000_seeds() => Explore(seeds: 2000);

    private static void Explore(int seeds) => ConsensusSimulation.Explore(new SimulationOptions { Seeds = seeds }, async sim =>
    {
        var (granted, told) = (new List<LockHandle>(), new HashSet<LockHandle>());
        foreach (var name in (string[])["a", "b", "c"])
        {
            sim.Process(name).Run(async process =>
            {
                while (true)
                {
                    await using var held = await process.Locks.Get("x").AcquireAsync();
                    granted.Add(held);
                    held.Lost.Register(() => told.Add(held));
                    await Task.Delay(TimeSpan.FromSeconds(15 * sim.Random.NextDouble()), process.Time);
                }
            });
        }

        sim.Always("L10: at most one handle claims the lock", () => granted.Count(Claims) <= 1);
        sim.Always("L3: a handle that claims the lock has the highest token",
            () => granted.Where(Claims).All(held => granted.TrueForAll(other => other.Token.Value <= held.Token.Value)));
        sim.Sometimes("a holder is told of its loss", () => told.Count > 0);
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(40));
        var before = granted.Count;
        await sim.HealAndAwaitAsync("another grant", () => granted.Count > before);

        static bool Claims(LockHandle held) => held.State is LockState.Held or LockState.Suspended;
    });
}
