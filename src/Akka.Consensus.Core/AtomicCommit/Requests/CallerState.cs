namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What the calls of one process share: a block of serial numbers, and the order of their requests. Not thread-safe.</summary>
internal sealed class CallerState
{
    // An old number could count as forgotten, and its coordinator may have left.
    private static readonly TimeSpan BlockLifetime = TimeSpan.FromSeconds(1);

    private SerialTaken? _block;
    private TimeSpan _blockExpiresAt;
    private long _timestamp;

    /// <summary>The <see cref="RequestTag.Timestamp"/> of a new call.</summary>
    public long NextTimestamp(TimeSpan wallClock) => _timestamp = Math.Max(_timestamp + 1, wallClock.Ticks);

    /// <returns>Null if a new block is needed.</returns>
    public SerialTaken? TakeSerial(TimeSpan now)
    {
        if (_block is not { Following: >= 0 } block || now >= _blockExpiresAt)
            return null;
        _block = block with { Serial = block.Serial + 1, Following = block.Following - 1 };
        return block;
    }

    public void Refill(TimeSpan now, SerialTaken block) => (_block, _blockExpiresAt) = (block, now + BlockLifetime);

    /// <summary>Learns from the answer to an attempt; null if none arrived in time.</summary>
    public void Observe(IReply? reply)
    {
        if (reply is Outcome { Details: [_, ..] details })
        {
            // Like a Lamport clock. Otherwise a process whose clock is behind would always go first.
            _timestamp = Math.Max(_timestamp, details.Max(detail => detail.Timestamp));
            return;
        }

        // Only the coordinator that has collected the votes has their details. So the block's coordinator may have stopped.
        _block = null;
    }
}
