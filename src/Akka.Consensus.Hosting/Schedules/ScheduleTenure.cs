using System.Runtime.ExceptionServices;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Fencing;
using Akka.Consensus.Locks;
using Akka.Consensus.Partitions;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>Runs a scheduled job for as long as this process has one grant of its lock.</summary>
/// <param name="job">The job.</param>
/// <param name="held">Its lock.</param>
/// <param name="store">Its record.</param>
/// <param name="reports">Gets what happens.</param>
/// <param name="stop">Cancelled when the host shuts down.</param>
internal sealed class ScheduleTenure(RegisteredJob job, LockHandle held, ScheduleStore store, ScheduleReports reports,
    CancellationToken stop)
{
    // A former holder may have finished during an outage. It repeats its write at least once a second.
    private static readonly TimeSpan TimeToReport = TimeSpan.FromSeconds(2);

    // Timers do not follow the wall clock if that is set, so a long wait has several parts.
    private static readonly TimeSpan LongestSleep = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan ShortSleep = TimeSpan.FromSeconds(1);

    private readonly Inbox _inbox = new(held.Runtime);

    // How often the watch has reported that there may be a request, and that number when the request was last read.
    private int _signals;
    private int _readAtSignal;
    private string? _requester;

    private bool HasNewSignal => Volatile.Read(ref _signals) != _readAtSignal;

    private long Now => job.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <param name="ended">Cancelled when the lock is lost, or the host shuts down.</param>
    /// <param name="move">Cancelled when another replica should take over. The method then returns, but never during a run.</param>
    public async Task RunAsync(CancellationToken ended, CancellationToken move)
    {
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(ended, move);
        using var wakesUp = held.Runtime.OnCancel(WakeUp, leaving.Token);

        // The map may be unavailable for minutes in an upgrade. A new job does not lose the occurrences of that time.
        var since = Now;
        await store.LoadAsync(ended).ConfigureAwait(false);
        if (store.Record is null)
            await store.TryStoreAsync(job.Plan.Create(since), takesRequest: false, ended).ConfigureAwait(false);
        _ = WatchAsync(leaving.Token);
        try
        {
            while (!leaving.IsCancellationRequested && held.State != LockState.Lost)
                await StepAsync(ended, leaving.Token).ConfigureAwait(false);
            ended.ThrowIfCancellationRequested();
        }
        finally
        {
            leaving.Cancel();
        }
    }

    private async Task StepAsync(CancellationToken ended, CancellationToken leaving)
    {
        if (store.Record is not { } record)
        {
            await store.TryStoreAsync(job.Plan.Create(Now), takesRequest: false, ended).ConfigureAwait(false);
            return;
        }

        reports.Show(record, Now);
        if (record.Open is { Token: not null } && !await MayTakeOverAsync(ended).ConfigureAwait(false))
            return;
        if (HasNewSignal || _requester is not null)
        {
            _readAtSignal = Volatile.Read(ref _signals);
            _requester = await store.FindRequestAsync(ended).ConfigureAwait(false);
        }

        if (job.Plan.Step(record, Now, held.Token.Value, isRequested: _requester is not null) is not { } next)
        {
            // A read of the request may have stalled.
            reports.Show(record, Now);
            await SleepAsync(TimeUntil(SchedulePlan.WakeAt(record, Now)), leaving).ConfigureAwait(false);
            return;
        }

        var takesRequest = record.Open is null && next.Open is { IsManual: true };
        if (!await store.TryStoreAsync(next, takesRequest, ended).ConfigureAwait(false))
            return;
        reports.Stored(record, next, takesRequest ? _requester : null, Now);
        if (next.Open is { Token: not null } attempt)
            await AttemptAsync(attempt, ended).ConfigureAwait(false);
    }

    /// <summary>
    /// The record has another holder's attempt. If this process has the lock after it has read that record, the other has lost it. Without
    /// the confirmation, a process that has not yet learned of its own loss would void its successor's attempt.
    /// </summary>
    private async Task<bool> MayTakeOverAsync(CancellationToken ended)
    {
        await held.Runtime.DelayAsync(TimeToReport, ended).ConfigureAwait(false);
        return await store.AskAsync(() => held.ConfirmAsync(timeout: null, ended), ended).ConfigureAwait(false);
    }

    /// <summary>Calls the job, and stores how it ended.</summary>
    private async Task AttemptAsync(OpenRun attempt, CancellationToken ended)
    {
        reports.Begun(attempt, store.Record!.Next, () => Now);
        var (failure, isInterrupted) = ended.IsCancellationRequested || held.State == LockState.Lost
            ? (null, true)
            : await CallAsync(attempt).ConfigureAwait(false);
        var endedAt = Now;
        reports.Ended(attempt, failure, isInterrupted);

        // The result still counts after a loss of the lock, unless a successor has taken the run over.
        while (store.Record is { } record && record.Open == attempt)
        {
            var next = isInterrupted ? job.Plan.Interrupt(record, attempt)
                : failure is null ? job.Plan.Succeed(record, attempt, endedAt)
                : job.Plan.Fail(record, attempt, endedAt, failure.GetType().Name);
            if (!await store.TryStoreEndAsync(next, stop).ConfigureAwait(false))
                continue;
            reports.Stored(record, next, requester: null, Now);

            // The next attempt needs a new grant, and so a higher token.
            if (failure is StaleTokenException)
                ExceptionDispatchInfo.Throw(failure);
        }
    }

    /// <remarks>
    /// A job that returns after its cancellation may have left work undone, so that counts as an interruption. A shutdown first gives the
    /// job a moment, so that a rollout does not repeat short runs.
    /// </remarks>
    private async Task<(Exception? Failure, bool IsInterrupted)> CallAsync(OpenRun attempt)
    {
        using var overdue = new CancellationTokenSource(Timeout.InfiniteTimeSpan, job.Time);
        using var cancelled = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, overdue.Token);
        using var stopping = stop.Register(() => overdue.CancelAfter(job.TimeToFinish));
        var run = new ScheduledRun(DateTimeOffset.FromUnixTimeMilliseconds(attempt.Due), held.Token)
        {
            TimeZone = job.Zone,
            Attempt = attempt.Attempt,
            IsManual = attempt.IsManual,
        };
        Exception? failure = null;
        try
        {
            await held.Runtime.CallAsync(() => job.RunAsync(run, cancelled.Token)).ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            failure = thrown;
        }

        // During a shutdown, the job's dependencies may fail before its token is cancelled.
        return (failure, cancelled.IsCancellationRequested || (failure is not null && stop.IsCancellationRequested));
    }

    private TimeSpan TimeUntil(long? due)
    {
        // The timer's clock may run slower than the wall clock, so the last part of the wait is short.
        var left = TimeSpan.FromMilliseconds(Math.Clamp(due - Now ?? long.MaxValue, 1, 2 * (long)LongestSleep.TotalMilliseconds));
        return left <= ShortSleep ? left : left * 0.95 < LongestSleep ? left * 0.95 : LongestSleep;
    }

    /// <summary>Ends early if an operator may have requested a run, or this process is to leave.</summary>
    private async Task SleepAsync(TimeSpan time, CancellationToken leaving)
    {
        var isOver = false;
        using var timer = job.Time.CreateTimer(_ => _inbox.Post(() => isOver = true), state: null, time, Timeout.InfiniteTimeSpan);
        while (!isOver && !HasNewSignal && !leaving.IsCancellationRequested)
        {
            foreach (var action in await _inbox.TakeAsync().ConfigureAwait(false))
                action();
        }
    }

    private void Signal()
    {
        Interlocked.Increment(ref _signals);
        WakeUp();
    }

    private void WakeUp() => _inbox.Post(() => { });

    private async Task WatchAsync(CancellationToken leaving)
    {
        try
        {
            await store.WatchRequestsAsync(Signal, leaving).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!leaving.IsCancellationRequested)
                _inbox.Post(() => ExceptionDispatchInfo.Throw(failure));
        }
    }
}

/// <summary>A scheduled job in one host.</summary>
/// <param name="Plan">Its rules.</param>
/// <param name="Zone">Its time zone.</param>
/// <param name="Time">The application's clock.</param>
/// <param name="TimeToFinish">How long a run may continue in a shutdown before it is cancelled.</param>
/// <param name="RunAsync">Calls the worker.</param>
internal sealed record RegisteredJob(SchedulePlan Plan, TimeZoneInfo Zone, TimeProvider Time, TimeSpan TimeToFinish,
    Func<ScheduledRun, CancellationToken, Task> RunAsync);
