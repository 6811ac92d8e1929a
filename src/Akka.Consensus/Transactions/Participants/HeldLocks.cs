using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Transactions;

/// <summary>
/// The locks that one incarnation of a participant holds. Released when it ends; locks that are added later are released at once.
/// Thread-safe.
/// </summary>
internal sealed class HeldLocks
{
    private readonly Lock _gate = new();
    private readonly Dictionary<TransactionId, LockHandle> _handles = [];
    private bool _isClosed;

    /// <summary>Adds acquired locks.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="handle">The locks.</param>
    /// <param name="lost">Called, on any thread, if the locks are lost before they are taken out.</param>
    public void Add(TransactionId id, LockHandle handle, Action lost)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                _handles.Add(id, handle);
                handle.Lost.Register(lost);
                return;
            }
        }

        _ = handle.DisposeAsync().AsTask();
    }

    /// <summary>Whether the locks of a transaction are certainly held.</summary>
    public bool IsHeld(TransactionId id)
    {
        lock (_gate)
            return _handles.TryGetValue(id, out var handle) && handle.State == LockState.Held;
    }

    /// <summary>Removes the locks of a transaction and returns them to be released; null if there are none.</summary>
    public LockHandle? Take(TransactionId id)
    {
        lock (_gate)
            return _handles.Remove(id, out var handle) ? handle : null;
    }

    /// <summary>Releases all locks.</summary>
    public void Close()
    {
        List<LockHandle> handles;
        lock (_gate)
        {
            _isClosed = true;
            handles = [.. _handles.Values];
            _handles.Clear();
        }

        foreach (var handle in handles)
            _ = handle.DisposeAsync().AsTask();
    }
}
