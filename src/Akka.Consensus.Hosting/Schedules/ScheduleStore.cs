using System.Text;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>A holder's copy of a job's record. It repeats each call until the group answers. Not thread-safe.</summary>
internal sealed class ScheduleStore(JobMap shared, ScheduleName name, ClientRuntime runtime, ScheduleReports reports)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(1);

    private long _version;

    /// <summary>The record, as last read or written; null if the job has none.</summary>
    public ScheduleRecord? Record { get; private set; }

    /// <exception cref="InvalidDataException">Somebody has written something else to the record's key.</exception>
    public Task LoadAsync(CancellationToken stop) => LoadAsync(stop, giveUp: stop);

    /// <summary>Replaces the record, unless another process has changed it. In that case, it loads that process's record.</summary>
    /// <param name="next">The new record.</param>
    /// <param name="takesRequest">Whether an operator's request is removed in the same step.</param>
    /// <param name="stop">Ends the waiting and the repeats.</param>
    public Task<bool> TryStoreAsync(ScheduleRecord next, bool takesRequest, CancellationToken stop) =>
        TryStoreAsync(next, takesRequest, stop, giveUp: stop);

    /// <summary>Stores the end of an attempt. Even a replica that is stopping tries that once.</summary>
    public Task<bool> TryStoreEndAsync(ScheduleRecord next, CancellationToken giveUp) =>
        TryStoreAsync(next, takesRequest: false, CancellationToken.None, giveUp);

    /// <summary>The operator who has requested a run; null if there is no request.</summary>
    public async Task<string?> FindRequestAsync(CancellationToken stop) =>
        await AskAsync(() => shared.Map.GetAsync(name.Request, cancellationToken: stop), stop).ConfigureAwait(false)
            is { Version: > 0 } found
            ? Encoding.UTF8.GetString(found.Value.Span)
            : null;

    /// <summary>Calls an action whenever an operator may have requested a run, including once at the start.</summary>
    public async Task WatchRequestsAsync(Action mayHaveRequest, CancellationToken stop)
    {
        await foreach (var change in shared.Map.WatchAsync(name.Request, cancellationToken: stop).ConfigureAwait(false))
        {
            if (change.Removed.Count == 0)
                mayHaveRequest();
        }
    }

    public Task<T> AskAsync<T>(Func<Task<T>> call, CancellationToken stop) => AskAsync(call, stop, giveUp: stop);

    private async Task LoadAsync(CancellationToken leaveQueue, CancellationToken giveUp)
    {
        var found = await AskAsync(() => shared.Map.GetAsync(name.Record, cancellationToken: leaveQueue), leaveQueue, giveUp)
            .ConfigureAwait(false);
        _version = found.Version;
        Record = found.Version == 0 ? null : ScheduleJson.TryRead(found.Value) ?? throw new InvalidDataException(
            $"The record of the scheduled job '{name.Job}' cannot be read. To start the job as a new one, run "
            + $"`akka-consensus map remove {ScheduleName.Map} {name.Record}`.");
    }

    private async Task<bool> TryStoreAsync(ScheduleRecord next, bool takesRequest, CancellationToken leaveQueue, CancellationToken giveUp)
    {
        // A write is not cancelled, so that the holder learns whether its attempt has begun.
        var result = await AskAsync(() => shared.Map.TransactWithRemovalsAsync([new(name.Record, _version)],
            [new(name.Record, ScheduleJson.Write(next))], takesRequest ? [name.Request] : [], cancellationToken: CancellationToken.None),
            leaveQueue, giveUp).ConfigureAwait(false);
        if (result.IsWritten)
            (Record, _version) = (next, result.Version);
        else
            await LoadAsync(leaveQueue, giveUp).ConfigureAwait(false);

        // The conflict may be with an earlier try of this write, whose answer was lost.
        return Record == next;
    }

    private async Task<T> AskAsync<T>(Func<Task<T>> call, CancellationToken leaveQueue, CancellationToken giveUp)
    {
        var delay = new RetryDelay(FirstDelay, LongestDelay, runtime.Random);
        while (true)
        {
            try
            {
                return await shared.Calls.RunAsync(call, leaveQueue).ConfigureAwait(false);
            }
            catch (Exception passing) when (passing is ConsensusUnavailableException or OutcomeUnknownException
                or ConsensusOverloadedException)
            {
                reports.Stalled(passing);
            }

            await runtime.DelayAsync(delay.Next(), giveUp).ConfigureAwait(false);
        }
    }
}
