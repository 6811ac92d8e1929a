using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>More jobs of one process want a lock than it can serve, in virtual time. Each holds it for 0.1 s.</summary>
public sealed class HotLockSpec
{
    private const int Tries = 10;

    private static readonly TimeSpan Work = TimeSpan.FromSeconds(0.1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    [Theory]
    [InlineData("off", true)]
    [InlineData("on", false)]
    public void Ten_tries_should_outlast_a_peak_unless_calls_fail_early(string failEarly, bool doAllSucceed) =>
        ConsensusSimulation.Run(With($"fail-early-on-hot-lock = {failEarly}"), async sim =>
        {
            var process = sim.Process("jobs");

            var jobs = await StartJobsAsync(sim, process, perSecond: 15, seconds: 15, Tries);

            await sim.UntilAsync("all jobs end", () => jobs.TrueForAll(job => job.IsCompleted), within: 2 * Tries * Timeout);
            Assert.Equal(doAllSucceed, (await Task.WhenAll(jobs)).All(isDone => isDone));
        });

    [Fact]
    public void Refused_calls_should_leave_the_limit_of_operations_to_other_locks() =>
        ConsensusSimulation.Run(With("max-operations = 100"), async sim =>
        {
            var process = sim.Process("jobs");
            var jobs = await StartJobsAsync(sim, process, perSecond: 20, seconds: 10, tries: 1);
            jobs.AddRange(await StartJobsAsync(sim, process, perSecond: 100, seconds: 5, tries: 1));
            Assert.InRange(jobs.Count(job => !job.IsCompleted), 101, 200);

            await (await process.Locks.Get("other").AcquireAsync(Timeout)).ReleaseAsync();

            await Task.WhenAll(jobs);
            await Task.WhenAll(Enumerable.Range(0, 100).Select(i => process.Locks.Get($"{i}").AcquireAsync()));
            await Assert.ThrowsAsync<ConsensusOverloadedException>(() => process.Locks.Get("beyond").AcquireAsync());
        });

    private static SimulationOptions With(string setting) => new() { Hocon = $"akka.consensus.client.{setting}" };

    private static async Task<List<Task<bool>>> StartJobsAsync(ConsensusSimulation sim, SimulatedProcess process, int perSecond,
        int seconds, int tries)
    {
        List<Task<bool>> jobs = [];
        while (jobs.Count < perSecond * seconds)
        {
            jobs.Add(RunJobAsync(process, tries));
            await sim.AdvanceAsync(TimeSpan.FromSeconds(1.0 / perSecond));
        }

        return jobs;
    }

    private static async Task<bool> RunJobAsync(SimulatedProcess process, int tries)
    {
        for (var i = 0; i < tries; i++)
        {
            await using var held = await process.Locks.Get("hot").TryAcquireAsync(Timeout);
            if (held is null)
                continue;
            await Task.Delay(Work, process.Time);
            return true;
        }

        return false;
    }
}
