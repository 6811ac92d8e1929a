using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>Hands out the serial numbers of one block after another. Callers share the request for the next block. Thread-safe.</summary>
internal sealed class SerialBlocks(Func<Task<SerialTaken>> fetch)
{
    // An old number could count as forgotten, and its coordinator may have left.
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private SerialTaken? _block;
    private TimeSpan _expiresAt;
    private Task _fetching = Task.CompletedTask;

    /// <exception cref="TimeoutException">No block has arrived in time.</exception>
    public async ValueTask<SerialTaken> TakeAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task fetching;
            lock (_lock)
            {
                if (_block is { Following: >= 0 } block && Clock.Now < _expiresAt)
                {
                    _block = block with { Serial = block.Serial + 1, Following = block.Following - 1 };
                    return block;
                }

                fetching = _fetching.IsCompleted ? _fetching = FetchAsync() : _fetching;
            }

            await fetching.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Drops the rest of the block, because its coordinator may have stopped.</summary>
    public void Discard()
    {
        lock (_lock)
            _block = null;
    }

    private async Task FetchAsync()
    {
        var block = await fetch().ConfigureAwait(false);
        lock (_lock)
            (_block, _expiresAt) = (block, Clock.Now + Lifetime);
    }
}
