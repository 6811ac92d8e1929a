// Packages: Akka.Consensus.TestKit, xunit
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Manual;

public sealed class ScheduleSample
{
    // sample begin
    [Fact]
    public void The_job_runs_on_each_weekday() => ConsensusSimulation.Run(async sim =>
    {
        var runs = new List<DateTimeOffset>();
        sim.Process("a").RunHost(services => services.AddSingleton(runs).AddScheduledWorker<Job>("job", "0 2 * * MON-FRI"));

        await sim.SkipAsync(TimeSpan.FromDays(31));         // January 2030

        Assert.Equal(23, runs.Count);
    });

    private sealed class Job(List<DateTimeOffset> runs) : IScheduledWorker
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken)
        {
            runs.Add(run.DueTime);
            return Task.CompletedTask;
        }
    }
    // sample end
}
