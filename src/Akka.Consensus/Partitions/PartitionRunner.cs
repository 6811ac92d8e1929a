using System.Runtime.ExceptionServices;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Partitions;

/// <summary>The shell of a <see cref="PartitionPlan"/>. It carries out the plan's steps, and reports their ends. Runs once.</summary>
/// <remarks>Only the loop touches the plan and the fields. All other code posts to it, at most a few reports for each partition.</remarks>
internal sealed class PartitionRunner(PartitionLocks locks, PartitionPlan plan, Func<WorkPartition, CancellationToken, Task> work,
    PartitionLogWriter write) : ISpreadWorker
{
    private readonly Inbox _reports = new(locks.Client.Runtime);
    private readonly Dictionary<int, PartitionWorker> _workers = [];
    private readonly PartitionLog _log = new(locks, write);
    private readonly PartitionHealth _health = new(locks.Name, locks.Workers.Problems);
    private LockHandle? _announcement;
    private TimeSpan? _alarm;
    private Exception? _fatal;

    private ClientRuntime Runtime => locks.Client.Runtime;

    /// <summary>Ends with an exception, after all work has ended and all locks are released.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var instruments = new PartitionInstruments(locks);
        using var stopping = new CancellationTokenSource();
        using var registration =
            Runtime.OnCancel(() => Post(() => Stop(new OperationCanceledException(cancellationToken))), cancellationToken);
        _ = FollowAsync(instruments, stopping.Token);
        while (!plan.IsFinished)
        {
            foreach (var report in await _reports.TakeAsync().ConfigureAwait(false))
                report();
            if (_fatal is not null)
                await stopping.CancelAsync().ConfigureAwait(false);
            foreach (var step in plan.Advance(Runtime.Now))
                Execute(step, instruments, stopping.Token);
            SetAlarm();
            instruments.SetOwned(plan.Running);
            _log.Changes(plan);
        }

        _health.Clear();
        ExceptionDispatchInfo.Throw(_fatal!);
    }

    public void StepBack(bool isHolder) => Post(() =>
    {
        if (plan.Announcement.Rank is { } rank && isHolder == rank < locks.Count % plan.Announcement.Replicas)
            plan.Announcement.StepBack();
    });

    private void Post(Action report) => _reports.Post(report);

    private void Stop(Exception cause)
    {
        _fatal ??= cause;
        plan.Stop();
    }

    private void SetAlarm()
    {
        if (plan.WakeAt is not { } due || due >= _alarm)
            return;
        _alarm = due;
        var left = TimeSpan.FromTicks(Math.Max(0, (due - Runtime.Now).Ticks)) + TimeSpan.FromMilliseconds(1);
        Runtime.SetDeadline(left, () => Post(() => _alarm = _alarm == due ? null : _alarm),
            isCancelled: () => Volatile.Read(ref _fatal) is not null);
    }

    private void Execute(PartitionStep step, PartitionInstruments instruments, CancellationToken stop)
    {
        var partition = step.Partition;
        switch (step.Action)
        {
            case PartitionAction.Join:
                _ = ReportAsync(locks.JoinAsync(stop), Joined, AcquireResult.Failed(AcquireFailure.Cancelled));
                break;
            case PartitionAction.Leave:
                _ = ReleaseAsync(_announcement!, plan.Announcement.Left);
                break;
            case PartitionAction.List:
                _ = ReportAsync(locks.ListOwnedAsync(stop), plan.Listed, []);
                break;
            case PartitionAction.Acquire:
                _ = ReportAsync(locks.TryAcquireAsync(partition, stop), result => Acquired(partition, result),
                    AcquireResult.Failed(AcquireFailure.Cancelled));
                break;
            case PartitionAction.Start:
                _ = WorkAsync(partition, _workers[partition], instruments);
                break;
            case PartitionAction.Cancel:
                _workers[partition].Cancel();
                break;
            case PartitionAction.Release:
                _workers.Remove(partition, out var worker);
                _ = ReleaseAsync(worker!.Held, () => plan.Released(partition));
                break;
        }
    }

    private void Joined(AcquireResult result)
    {
        if (result.Handle is not { } held)
        {
            RefusalOf(result.Failure!);
            plan.Announcement.NotJoined(Runtime.Now);
            return;
        }

        _announcement = held;
        plan.Announcement.Joined(held.Token);
        held.Lost.Register(() => Post(() => plan.Announcement.Lost(held.Token)));
    }

    private void Acquired(int partition, AcquireResult result)
    {
        if (result.Handle is not { } held)
        {
            plan.NotAcquired(Runtime.Now, partition, RefusalOf(result.Failure!));
            return;
        }

        var worker = _workers[partition] = new PartitionWorker(new WorkPartition(partition, locks.Count, held.Token), held);
        plan.Acquired(partition);
        held.Lost.Register(() => PostFor(partition, worker, () => plan.Lost(partition)));
    }

    /// <summary>Drops a report that arrives after the worker's lock was released. The partition may have a new worker by then.</summary>
    private void PostFor(int partition, PartitionWorker worker, Action report) => Post(() =>
    {
        if (_workers.GetValueOrDefault(partition) == worker)
            report();
    });

    /// <summary>Also stops the runner if the client is closed, and logs a limit.</summary>
    private PartitionRefusal RefusalOf(NotAcquired failure)
    {
        if (AcquireFailures.IsHeldByAnother(failure))
            return PartitionRefusal.Taken;
        var cause = AcquireFailures.Of(failure, locks.Name, TimeSpan.Zero, locks.Client.Settings, CancellationToken.None);
        if (cause is ObjectDisposedException)
            Stop(cause);
        if (cause is ConsensusOverloadedException)
            _log.OverLimit(cause);
        return PartitionRefusal.Unavailable;
    }

    private async Task FollowAsync(PartitionInstruments instruments, CancellationToken stop)
    {
        var balancer = locks.Workers.Balancer;
        try
        {
            await locks.FollowAsync(() => balancer.Changed(this), view =>
            {
                Post(() => See(view, instruments));
                balancer.See(this, view.Line);
            }, stop).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            balancer.Remove(this);
            Post(() => Stop(failure));
        }
    }

    private void See(ReplicaView view, PartitionInstruments instruments)
    {
        plan.See(view.Replicas, view.OtherCount);
        var unowned = Math.Max(0, (view.OtherCount ?? locks.Count) - view.Owned);
        instruments.SetUnowned(unowned);
        _health.SetUnowned(unowned);
    }

    /// <summary>Reports a call's result. If the call throws, the runner stops, and the plan gets a substitute so that it can end.</summary>
    private async Task ReportAsync<T>(Task<T> call, Action<T> report, T substitute)
    {
        try
        {
            var result = await call.ConfigureAwait(false);
            Post(() => report(result));
        }
        catch (Exception failure)
        {
            Post(() =>
            {
                Stop(failure);
                report(substitute);
            });
        }
    }

    private async Task WorkAsync(int partition, PartitionWorker worker, PartitionInstruments instruments)
    {
        await worker.RunAsync(work, Failed, () => Post(() => _log.Late(partition))).ConfigureAwait(false);
        Post(() => plan.Ended(partition));

        void Failed(Exception failure, TimeSpan? recovery)
        {
            instruments.Failed();
            Post(() => _log.Failed(partition, failure));
            if (recovery is { } lifetime)
                PostFor(partition, worker, () => _health.KeepsFailing(partition, failure, lifetime));
        }
    }

    private async Task ReleaseAsync(LockHandle held, Action released)
    {
        await held.DisposeAsync().ConfigureAwait(false);
        Post(released);
    }
}
