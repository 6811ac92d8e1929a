using Akka.Consensus.Core.Locks;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>Mistakes that applications make, each with its correction.</summary>
internal static class PlantedBugs
{
    /// <summary>The command of this assembly that replays a failure, and prints its timeline.</summary>
    public const string Command = "replay";

    private static readonly TimeSpan Faulty = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    private static readonly Dictionary<string, Func<ConsensusSimulation, bool, Task>> Tests = new()
    {
        ["ignores-lost"] = IgnoresLostAsync,
        ["writes-without-token"] = WritesWithoutTokenAsync,
        ["repeats-payment"] = RepeatsPaymentAsync,
        ["both-orders"] = TakesBothOrdersAsync,
        ["actor-ignores-lost"] = PlantedActorBugs.IgnoresLostAsync,
        ["actor-releases-early"] = PlantedActorBugs.ReleasesEarlyAsync,
        ["actor-assumes-after-restart"] = PlantedActorBugs.AssumesAfterRestartAsync,
    };

    public static IEnumerable<string> Names => Tests.Keys;

    public static SimulationFailedException Find(string bug, string? replay = null) =>
        Assert.Throws<SimulationFailedException>(() => Explore(bug, isCorrected: false, seeds: 200, replay));

    public static void Explore(string bug, bool isCorrected, int seeds, string? replay = null) => ConsensusSimulation.Explore(
        new SimulationOptions { Seeds = seeds, Replay = replay, StateMachines = { ["ledger"] = () => new Ledger(isCorrected) } },
        sim => Tests[bug](sim, isCorrected));

    private static async Task IgnoresLostAsync(ConsensusSimulation sim, bool isCorrected)
    {
        var (newest, isOvertaken) = (0L, false);
        RunTwo(sim, async process =>
        {
            await using var held = await process.Locks.Get("printer").AcquireAsync();
            for (var page = 1; page <= 40 && !(isCorrected && held.Lost.IsCancellationRequested); page++)
            {
                sim.Note($"prints page {page}");
                (isOvertaken, newest) = (held.Token.Value < newest, held.Token.Value);
                await Task.Delay(Rest, process.Time);
            }
        });
        sim.Always("nobody prints after a later holder has begun", () => !isOvertaken);
        sim.Sometimes("a holder loses the lock", () => sim.Losses > 0);
        await sim.RunWithFaultsAsync(Faulty);
    }

    private static async Task WritesWithoutTokenAsync(ConsensusSimulation sim, bool isCorrected)
    {
        var (database, stored, writes, highest) = (sim.Resource("database"), 0, 0, 0L);
        RunTwo(sim, async process =>
        {
            await using (var held = await process.Locks.Get("counter").AcquireAsync())
            {
                var read = await database.CallAsync("read", () => Admits(held.Token) ? stored : (int?)null);
                if (read is not null && !held.Lost.IsCancellationRequested)
                    await database.CallAsync($"write {read + 1}", () => Write(read.Value + 1, held.Token));
                await Task.Delay(Rest, process.Time);
            }
        });
        sim.Always("no increment is overwritten", () => stored == writes);
        await sim.RunWithFaultsAsync(Faulty);

        bool Admits(FencingToken token) => !isCorrected || (highest = Math.Max(highest, token.Value)) == token.Value;

        void Write(int value, FencingToken token) => (stored, writes) = Admits(token) ? (value, writes + 1) : (stored, writes);
    }

    private static async Task RepeatsPaymentAsync(ConsensusSimulation sim, bool isCorrected)
    {
        // Like an outbox, the number of the next payment outlives a crash.
        var (next, booked) = (1, 0);
        sim.Process("shop").Run(async process =>
        {
            for (var ledger = process.StateMachines.Get<int, int>("ledger"); ; await Task.Delay(Rest, process.Time))
            {
                try
                {
                    sim.Note($"sends payment {next}");
                    booked = await ledger.ApplyAsync(next);
                    next++;
                }
                catch (Exception failure) when (failure is OutcomeUnknownException or ConsensusUnavailableException
                    or ConsensusOverloadedException)
                {
                    sim.Note($"gets {failure.GetType().Name}");
                }
            }
        });
        sim.Always("each payment is booked once", () => booked == next - 1);
        await sim.RunWithFaultsAsync(Faulty);
        var before = next;
        await sim.HealAndAwaitAsync("another payment", () => next > before);
    }

    private static async Task TakesBothOrdersAsync(ConsensusSimulation sim, bool isCorrected)
    {
        var transfers = 0;
        RunTwo(sim, async process =>
        {
            var (from, to) = process.Name == "a" || isCorrected ? ("ada", "bob") : ("bob", "ada");
            await using var first = await process.Locks.Get(from).AcquireAsync();
            await Task.Delay(Rest, process.Time);
            await using var second = await process.Locks.Get(to).AcquireAsync();
            transfers++;
        });
        await sim.RunWithFaultsAsync(Faulty);
        var before = transfers;
        await sim.HealAndAwaitAsync("ten more transfers", () => transfers >= before + 10, TimeSpan.FromMinutes(1));
    }

    private static void RunTwo(ConsensusSimulation sim, Func<SimulatedProcess, Task> round)
    {
        foreach (var name in new[] { "a", "b" })
        {
            sim.Process(name).Run(async process =>
            {
                while (true)
                    await round(process);
            });
        }
    }

    /// <summary>Counts payments. The corrected one knows a payment again by its number.</summary>
    private sealed class Ledger(bool isCorrected) : ReplicatedStateMachine<int, int, int>(0)
    {
        protected override (int State, int Answer) Apply(int state, int command) =>
            isCorrected && command <= state ? (state, state) : (state + 1, state + 1);
    }
}
