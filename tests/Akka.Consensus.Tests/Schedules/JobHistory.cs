using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Tests.Schedules;

/// <summary>One call of a scheduled job in a simulation.</summary>
internal sealed record JobCall(string Process, ScheduledRun Run, DateTimeOffset StartedAt, CancellationToken Cancellation)
{
    public DateTimeOffset Due => Run.DueTime;

    /// <summary>Whether the job has returned or thrown.</summary>
    public bool HasEnded { get; set; }

    /// <summary>Whether it returned before its cancellation.</summary>
    public bool HasFinished { get; set; }
}

/// <summary>Records the calls of the scheduled jobs of all processes of a simulation.</summary>
internal sealed class JobHistory(ConsensusSimulation sim)
{
    public List<JobCall> Calls { get; } = [];

    /// <summary>What the job does.</summary>
    public Func<JobCall, TimeProvider, Task> Work { get; set; } = (_, _) => Task.CompletedTask;

    public List<DateTimeOffset> Finished => [.. Calls.Where(call => call.HasFinished).Select(call => call.Due)];

    /// <summary>Starts a process with one job.</summary>
    public SimulatedProcess Start(string process, string cron, string zone = "UTC", MissedOccurrences missed = default) =>
        Start(process, services => services.AddScheduledWorker<Worker>("job", cron, zone, missed));

    public SimulatedProcess Start(string process, Action<IServiceCollection> register)
    {
        sim.Process(process).RunHost(services => register(services.AddSingleton(this).AddSingleton(sim.Process(process))));
        return sim.Process(process);
    }

    private async Task RunAsync(SimulatedProcess process, ScheduledRun run, CancellationToken cancellation)
    {
        var call = new JobCall(process.Name, run, sim.Time.GetUtcNow(), cancellation);
        sim.Note($"runs {run.DueTime:u}, attempt {run.Attempt}, token {run.Token}");
        Calls.Add(call);
        try
        {
            await Work(call, process.Time);
            call.HasFinished = !cancellation.IsCancellationRequested;
        }
        finally
        {
            call.HasEnded = true;
        }
    }

    public sealed class Worker(JobHistory history, SimulatedProcess process) : IScheduledWorker
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) => history.RunAsync(process, run, cancellationToken);
    }
}
