namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What the calls of one process share: serial numbers, the order of requests, and recent barriers. Not thread-safe.</summary>
internal sealed class CallerState
{
    private const int MaxBarriers = 1024;

    // An old number could count as forgotten, and its coordinator may have left.
    private static readonly TimeSpan BlockLifetime = TimeSpan.FromSeconds(1);

    private readonly Dictionary<UInt128, long[]> _barriers = [];
    private SerialTaken? _block;
    private TimeSpan _blockExpiresAt;
    private long _timestamp;

    /// <summary>
    /// Tags a new call. It gets the tokens of the barriers that the last call with its id has raised. Otherwise each round of a read and a
    /// guarded write would spend an attempt on learning them, and lose the race against every newcomer.
    /// </summary>
    public RequestTag NewTag(TimeSpan wallClock, UInt128 key, ulong digest, bool isRepeatable)
    {
        _timestamp = Math.Max(_timestamp + 1, wallClock.Ticks);
        return new RequestTag(key, digest, _timestamp, isRepeatable) { Barriers = _barriers.Remove(key, out var tokens) ? tokens : [] };
    }

    /// <returns>Null if a new block is needed.</returns>
    public SerialTaken? TakeSerial(TimeSpan now)
    {
        if (_block is not { Following: >= 0 } block || now >= _blockExpiresAt)
            return null;
        _block = block with { Serial = block.Serial + 1, Following = block.Following - 1 };
        return block;
    }

    public void Refill(TimeSpan now, SerialTaken block) => (_block, _blockExpiresAt) = (block, now + BlockLifetime);

    /// <summary>Learns from the reports of a lookup. A lost token only costs an attempt.</summary>
    public void Observe(UInt128 key, IEnumerable<ReceiptReport?> reports)
    {
        long[] tokens = [.. reports.Select(report => report?.Barrier ?? 0).Where(token => token != 0).Distinct()];
        if (tokens.Length == 0)
            return;
        if (_barriers.Count >= MaxBarriers)
            _barriers.Clear();
        _barriers[key] = tokens;
    }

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
