using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Partitions;

/// <summary>A worker of this process that is spread over the replicas.</summary>
internal interface ISpreadWorker
{
    /// <summary>Goes to the end of the worker's line, unless the replica's role has changed since. Must not block or throw.</summary>
    void StepBack(bool isHolder);
}

/// <summary>The shell of a process's <see cref="BalancePlan{TWorker}"/>. Thread-safe.</summary>
internal sealed class Balancer(SessionClient client)
{
    private readonly Lock _gate = new();
    private volatile Alarm? _alarm;

    /// <summary>A simulation may replace it with a mutant, before the first worker starts.</summary>
    public BalancePlan<ISpreadWorker> Plan { private get; set; } = new();

    private ClientRuntime Runtime => client.Runtime;

    public void Changed(ISpreadWorker worker) => Update(now => Plan.Changed(now, worker));

    public void See(ISpreadWorker worker, Line? line) => Update(now => Plan.See(now, worker, line));

    public void Remove(ISpreadWorker worker) => Update(now => Plan.Remove(now, worker));

    private void Update(Action<TimeSpan> change)
    {
        lock (_gate)
        {
            var now = Runtime.Now;
            change(now);
            if (Plan.WakeAt is not { } due || due >= _alarm?.Due)
                return;
            var alarm = _alarm = new Alarm(due);
            var left = TimeSpan.FromTicks(Math.Max(0, (due - now).Ticks)) + TimeSpan.FromMilliseconds(1);

            // The thread of the deadlines also reports lost locks, so it must not compute the plan.
            Runtime.SetDeadline(left, () => Runtime.RunAfterCallers(() => Wake(alarm)), isCancelled: () => _alarm != alarm);
        }
    }

    private void Wake(Alarm alarm)
    {
        List<(ISpreadWorker Worker, bool IsHolder)> steps = [];
        Update(now =>
        {
            _alarm = _alarm == alarm ? null : _alarm;
            steps = Plan.Advance(now, client.Current.Lease?.Session);
        });
        foreach (var (worker, isHolder) in steps)
            worker.StepBack(isHolder);
    }

    private sealed record Alarm(TimeSpan Due);
}
