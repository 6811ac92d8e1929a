using Akka.Consensus.Locks;

namespace Akka.Consensus.Lease;

/// <summary>One grant of a lease, until the lease is lost or released. Thread-safe.</summary>
/// <param name="handle">The lock that was granted.</param>
/// <param name="onLost">The callback for a loss.</param>
internal sealed class LeaseGrant(LockHandle handle, Action<Exception>? onLost)
{
    private readonly Lock _gate = new();
    private Action<Exception>? _onLost = onLost;
    private volatile bool _isOver;
    private volatile bool _hasReacted;

    // Reports the loss again; null before the loss.
    private volatile Action? _repeat;

    /// <summary>The lock.</summary>
    public LockHandle Handle => handle;

    /// <summary>Called at a loss before the callback, and also if a release still waits for the actors under the lease.</summary>
    public Action? StopUsers { get; init; }

    /// <summary>Whether the lease is certainly held. Compares the handle's deadline with the clock.</summary>
    public bool IsHeld => !_isOver && handle.State is LockState.Held or LockState.Suspended;

    /// <summary>Whether the holder has released the lease, or has acquired again since it was lost.</summary>
    public bool HasReacted => _hasReacted;

    /// <summary>Handles a further acquire by the holder. If it has a callback, that replaces the present one.</summary>
    /// <returns>False if the grant is over: nothing is held, and no callback will be called.</returns>
    public bool TryTell(Action<Exception>? onLost)
    {
        lock (_gate)
        {
            _hasReacted |= !IsHeld;
            if (_hasReacted)
                return false;
            _onLost = onLost ?? _onLost;
            return true;
        }
    }

    /// <summary>Ends the grant because the holder releases it.</summary>
    /// <returns>False if the lease is already lost. The callback is then called now or soon.</returns>
    public bool TryRelease()
    {
        _hasReacted = true;
        return handle.State != LockState.Lost && TryEnd(out _);
    }

    /// <summary>
    /// Calls the callback once when the lock is lost. Its exceptions go to <paramref name="onCallbackFailed"/> and affect nothing else.
    /// </summary>
    public void Watch(Exception reason, Action<Exception> onCallbackFailed) => handle.Lost.UnsafeRegister(_ =>
    {
        StopUsers?.Invoke();
        if (!TryEnd(out var told))
            return;
        _repeat = StopUsers + Tell;
        Tell();

        void Tell()
        {
            try
            {
                told?.Invoke(reason);
            }
            catch (Exception failure)
            {
                onCallbackFailed(failure);
            }
        }
    }, null);

    /// <summary>Calls the callback again, if it has been called and the holder has neither acquired nor released since.</summary>
    public void RepeatUnansweredLoss()
    {
        if (!_hasReacted)
            _repeat?.Invoke();
    }

    private bool TryEnd(out Action<Exception>? told)
    {
        lock (_gate)
        {
            told = _onLost;
            if (_isOver)
                return false;
            _isOver = true;
            return true;
        }
    }
}
