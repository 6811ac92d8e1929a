using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Transactions;

/// <summary>A thread-safe <see cref="CallerState"/>. Callers share the request for the next block of serial numbers.</summary>
internal sealed class SharedCallerState(Func<Task<SerialTaken>> fetch)
{
    private readonly Lock _lock = new();
    private readonly CallerState _state = new();
    private Task _fetching = Task.CompletedTask;

    public RequestTag NewTag(UInt128 key, ulong digest, bool isRepeatable)
    {
        lock (_lock)
            return _state.NewTag(RequestTags.WallClock, key, digest, isRepeatable);
    }

    /// <exception cref="TimeoutException">No block has arrived in time.</exception>
    public async ValueTask<SerialTaken> TakeSerialAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task fetching;
            lock (_lock)
            {
                if (_state.TakeSerial(Clock.Now) is { } taken)
                    return taken;
                fetching = _fetching.IsCompleted ? _fetching = FetchAsync() : _fetching;
            }

            await fetching.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Observe(Core.IReply? reply)
    {
        lock (_lock)
            _state.Observe(reply);
    }

    public void Observe(UInt128 key, IEnumerable<ReceiptReport?> reports)
    {
        lock (_lock)
            _state.Observe(key, reports);
    }

    private async Task FetchAsync()
    {
        var block = await fetch().ConfigureAwait(false);
        lock (_lock)
            _state.Refill(Clock.Now, block);
    }
}
