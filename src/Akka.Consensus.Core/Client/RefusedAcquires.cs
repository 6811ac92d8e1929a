namespace Akka.Consensus.Core.Client;

/// <summary>The acquires that <see cref="AcquireAdmission"/> has refused, until their callers are notified. Not thread-safe.</summary>
/// <remarks>
/// A timeout also paces its caller: a job that tries a lock ten times expects that to take ten timeouts. So an acquire that is refused for
/// its lock's queue fails only at its timeout. Such acquires have a limit of their own, because those of one hot lock must not use up
/// <see cref="ClientSettings.MaxOperations"/>. Beyond that limit they fail early.
/// </remarks>
internal sealed class RefusedAcquires(ClientSettings settings)
{
    // Reported with the next tick, so that a caller that retries immediately cannot spin.
    private readonly List<NotAcquired> _early = [];

    // The deadlines of the postponed acquires. The sorted copy keeps a tick from visiting thousands of them.
    private readonly Dictionary<long, TimeSpan> _postponed = [];
    private readonly SortedSet<(TimeSpan Deadline, long Operation)> _byDeadline = [];

    /// <summary>The number of refusals that the next tick reports early. They count towards the client's limit of operations.</summary>
    public int Early => _early.Count;

    public bool IsEmpty => _early.Count == 0 && _postponed.Count == 0;

    public void Add(ClientOperation acquire, AcquireFailure reason, Effects effects)
    {
        var waitsForTimeout = reason == AcquireFailure.QueueTooLong && !settings.FailsEarlyOnHotLock;
        if (waitsForTimeout && acquire.Deadline is { } deadline && _postponed.Count < settings.MaxOperations)
        {
            _postponed.Add(acquire.Id, deadline);
            _byDeadline.Add((deadline, acquire.Id));
            effects.Tell(new RefusalPostponed(acquire.Id));
        }
        else
        {
            _early.Add(new NotAcquired(acquire.Id, reason));
        }
    }

    /// <summary>Notifies the callers whose refusals are due.</summary>
    public void Report(TimeSpan now, Effects effects)
    {
        foreach (var refusal in _early)
            effects.Tell(refusal);
        _early.Clear();
        while (_byDeadline.Count > 0 && _byDeadline.Min.Deadline <= now)
            End(_byDeadline.Min.Operation, AcquireFailure.QueueTooLong, effects);
    }

    /// <summary>Fails an acquire now, if it waits here for its timeout.</summary>
    public void End(long operation, AcquireFailure reason, Effects effects)
    {
        if (!_postponed.Remove(operation, out var deadline))
            return;
        _byDeadline.Remove((deadline, operation));
        effects.Tell(new NotAcquired(operation, reason));
    }

    /// <summary>Fails all acquires that wait here for their timeouts.</summary>
    public void EndAll(AcquireFailure reason, Effects effects)
    {
        while (_byDeadline.Count > 0)
            End(_byDeadline.Min.Operation, reason, effects);
    }
}
