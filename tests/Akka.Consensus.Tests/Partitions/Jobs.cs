using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Hosting;
using Akka.Consensus.Partitions;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>Starts and records the locked and the small partitioned workers of a simulation. Fails it if a job runs twice.</summary>
internal sealed class Jobs
{
    private readonly ConsensusSimulation _sim;
    private readonly List<(string Job, string Process, Func<bool> IsOwner)> _running = [];
    private bool _hasSecondOwner;

    public Jobs(ConsensusSimulation sim)
    {
        _sim = sim;
        sim.Always("no job has two owners", () => !_hasSecondOwner);
    }

    /// <summary>Each start so far.</summary>
    public List<(string Job, string Process)> Starts { get; } = [];

    /// <summary>What a job does in a process, before it waits for its cancellation. It returns instead if the result is false.</summary>
    public Func<string, string, bool> Begin { get; set; } = (_, _) => true;

    public static string[] Names(int count, string prefix = "job") => [.. Enumerable.Range(0, count).Select(i => $"{prefix}-{i}")];

    /// <summary>Makes a process leave out steps of the balance. Without any, its partitions behave like those of 2.0.</summary>
    public static void LimitSteps(SimulatedProcess process, Func<bool, bool> takesStepAsHolder) =>
        ProcessWorkers.Of(process.Life.Clients.Locks).Balancer.Plan = new LimitedPlan(takesStepAsHolder);

    /// <summary>How many jobs with a prefix each process runs, such as <c>4 4 4</c>, in ascending order.</summary>
    public string Shares(string prefix, params string[] processes) => string.Join(' ', processes.Select(process =>
        _running.Count(run => run.Process == process && run.Job.StartsWith(prefix, StringComparison.Ordinal) && run.IsOwner())).Order());

    public void StartLocked(string process, params string[] names) => _sim.Process(process).RunHost(services =>
    {
        services.AddSingleton(this).AddSingleton(_sim.Process(process));
        foreach (var name in names)
            services.AddLockedWorker<Job>(name);
    });

    public Task RunPartitionsAsync(SimulatedProcess process, string[] names, int count) => Task.WhenAll(names.Select(name =>
        process.Locks.RunPartitionsAsync(name, count, (one, ended) => RunAsync(process, $"{name}#{one.Index}", ended), process.Stopping)));

    public async Task RunAsync(SimulatedProcess process, string job, CancellationToken ended)
    {
        var session = process.Life.Clients.Locks.Client.Current.Lease;
        (string, string, Func<bool> IsOwner) run = (job, process.Name, () => session is not null && session.Runtime.Now < session.Deadline);
        _hasSecondOwner |= run.IsOwner() && _running.Exists(other => other.Job == job && other.IsOwner());
        Starts.Add((job, process.Name));
        if (!Begin(job, process.Name))
            return;
        _running.Add(run);
        await Task.Delay(Timeout.InfiniteTimeSpan, process.Time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(TimeSpan.FromMilliseconds(100), process.Time, CancellationToken.None);
        _running.Remove(run);
    }

    private sealed class Job(Jobs jobs, SimulatedProcess process) : ILockedWorker
    {
        public Task RunAsync(LockHandle held, CancellationToken cancellationToken) => jobs.RunAsync(process, held.Name, cancellationToken);
    }

    private sealed class LimitedPlan(Func<bool, bool> takes) : BalancePlan<ISpreadWorker>
    {
        public override List<(ISpreadWorker Worker, bool IsHolder)> Advance(TimeSpan now, SessionId? own) =>
            base.Advance(now, own).FindAll(step => takes(step.IsHolder));
    }
}
