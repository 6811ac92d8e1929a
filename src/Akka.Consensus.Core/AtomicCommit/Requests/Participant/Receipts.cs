namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>A participant's record of a request that was committed, or that it has refused.</summary>
/// <param name="Key">See <see cref="RequestTag.Key"/>.</param>
/// <param name="Digest">See <see cref="RequestTag.Digest"/>.</param>
/// <param name="IsRepeatable">See <see cref="RequestTag.IsRepeatable"/>.</param>
/// <param name="At">When the participant learned the outcome, on its wall clock.</param>
/// <param name="Result">The participant's result, or the value of its refusal; null for none.</param>
/// <param name="Refusal">The reason for the refusal; null for a commit.</param>
internal sealed record Receipt(UInt128 Key, ulong Digest, bool IsRepeatable, TimeSpan At, Operation? Result, string? Refusal)
{
    /// <summary>Stands for a result that is no longer kept. No serializer reads it, so 0.7 cannot take it for a null.</summary>
    public static Operation DroppedResult { get; } = Operation.None with { Serializer = int.MaxValue, Manifest = "dropped" };

    /// <summary>Whether it has the result of a read with a generated id, which only its own call is likely to want.</summary>
    public bool HasShortLivedResult { get; init; }

    /// <summary>About the stored size, in bytes.</summary>
    public int Size => 48 + (Result is null ? 0 : 16 + Result.Manifest.Length + Result.Content.Length) + (Refusal?.Length ?? 0);
}

/// <summary>
/// The receipts of one participant. That of a repeatable request stays for the whole retention, however many follow it. That of a
/// request with a generated id is dropped earlier if the memory is full, so that such requests are never refused. A dropped receipt leaves
/// its outcome in <see cref="OldIds"/>, which refuse nothing when they are full. Not thread-safe.
/// </summary>
internal class Receipts(CommitSettings settings)
{
    private const int MinUnrepeatableBytes = 1024 * 1024;
    private const int MaxShortLivedBytes = 1024 * 1024;

    private readonly ReceiptQueue _repeatable = new();
    private readonly ReceiptQueue _others = new();
    private readonly ReceiptQueue _shortLived = new();
    private readonly OldIds _oldRepeatable = new(settings);
    private readonly OldIds _oldOthers = new(settings);

    public int Count => _repeatable.Count + _others.Count + _shortLived.Count;

    /// <summary>The bytes that it takes in memory.</summary>
    public long Footprint =>
        _repeatable.Footprint + _others.Footprint + _shortLived.Footprint + _oldRepeatable.Footprint + _oldOthers.Footprint;

    /// <summary>The size in a snapshot, in receipts; 0 only if no id is remembered.</summary>
    public int Weight => WeightOf(Count, OldCount);

    /// <summary>Whether <see cref="ExpireExcess"/> will have something to drop.</summary>
    public bool HasExcess => OldCount > 0 || Math.Max(_repeatable.Bytes, _others.Bytes + _shortLived.Bytes) > MinBytes;

    private int OldCount => _oldRepeatable.Count + _oldOthers.Count;

    private TimeSpan? ForgottenUpTo => new[] { _oldRepeatable.ForgottenUpTo, _oldOthers.ForgottenUpTo }.Max();

    private ReceiptQueue[] Pools => [_repeatable, _others, _shortLived];

    // A queue is one array.
    private long MaxBytes => Math.Min(settings.MaxReceiptBytes, 1 << 30);

    private long MinBytes => Math.Min(settings.MinReceiptBytes, settings.MaxReceiptBytes / 2);

    public IEnumerable<Receipt> Items => Pools.SelectMany(pool => pool.Items).Where(IsCurrent);

    /// <inheritdoc cref="Weight"/>
    public static int WeightOf(ParticipantCheckpoint kept) =>
        WeightOf(kept.Receipts.Count, kept.OldIds.Concat(kept.OldGeneratedIds).Sum(block => block.Length));

    public Receipt? Find(UInt128 key) => FindRecent(key)
        ?? _oldRepeatable.Find(key)?.ToReceipt(isRepeatable: true) ?? _oldOthers.Find(key)?.ToReceipt(isRepeatable: false);

    /// <summary>Whether it has every id that is younger than <see cref="CommitSettings.OldIdRetention"/>.</summary>
    /// <remarks>Release 2.0 does not store what it has dropped. But it drops ids early only if they fill the room.</remarks>
    public virtual bool RemembersAll(TimeSpan wallClock) =>
        OldCount < settings.MaxOldIds && (ForgottenUpTo is not { } latest || wallClock - latest > settings.OldIdRetention);

    /// <summary>Whether a further repeatable request may begin.</summary>
    public bool HasRoom(TimeSpan wallClock)
    {
        Expire(wallClock);
        return _repeatable.Bytes < MaxBytes;
    }

    public void Add(Receipt receipt)
    {
        Restore(receipt);
        Expire(receipt.At);
    }

    public ParticipantCheckpoint AddTo(ParticipantCheckpoint kept) => kept with
    {
        Receipts = Items.ToArray(),
        OldIds = _oldRepeatable.Blocks,
        OldGeneratedIds = _oldOthers.Blocks,
        IdsForgottenUpTo = ForgottenUpTo,
    };

    /// <summary>Drops all results and reasons. The ids stay for as long as they would have.</summary>
    public void EraseResults() => Restore(AddTo(new ParticipantCheckpoint([], [], [], [])) with
    {
        Receipts = [.. Items.Select(r => r is { Result: null, Refusal: null } ? r : OldId.Of(r).ToReceipt(r.IsRepeatable))],
    });

    /// <summary>Replaces all receipts by those of a checkpoint.</summary>
    /// <param name="kept">The checkpoint.</param>
    /// <param name="clockStep">By how much the wall clock was set forward since.</param>
    public void Restore(ParticipantCheckpoint kept, TimeSpan clockStep = default)
    {
        _oldRepeatable.Restore(kept.OldIds, kept.IdsForgottenUpTo, clockStep);
        _oldOthers.Restore(kept.OldGeneratedIds, kept.IdsForgottenUpTo, clockStep);
        Array.ForEach(Pools, pool => pool.Clear());
        foreach (var receipt in kept.Receipts.OrderBy(receipt => receipt.At))
            Restore(receipt with { At = receipt.At + clockStep });
    }

    /// <summary>Drops expired receipts although none is added. The latest stay, also those of generated ids.</summary>
    public void ExpireExcess(TimeSpan wallClock)
    {
        DropExpired(_repeatable, wallClock);
        DropShortLivedResults(wallClock);
        DropExpired(_others, wallClock);
        ExpireOldIds(wallClock);
    }

    protected virtual bool HasExpired(Receipt receipt, TimeSpan wallClock) => wallClock - receipt.At > settings.IdRetention;

    // An old id takes about half the bytes of a receipt.
    private static int WeightOf(int receipts, int oldIds) => receipts + ((oldIds + 1) / 2);

    private void Restore(Receipt receipt) =>
        (receipt.IsRepeatable ? _repeatable : receipt.HasShortLivedResult ? _shortLived : _others).Enqueue(receipt);

    private void Expire(TimeSpan wallClock)
    {
        DropExpired(_repeatable, wallClock);
        DropShortLivedResults(wallClock);
        var room = Math.Max(MinUnrepeatableBytes, MaxBytes - _repeatable.Bytes);
        while (IsOver(_others, room, wallClock))
            RetireOldest(_others);
        ExpireOldIds(wallClock);
    }

    /// <summary>Generated ids get only the room that the others leave, so that many reads cannot displace the id of a payment.</summary>
    private void ExpireOldIds(TimeSpan wallClock)
    {
        _oldRepeatable.Expire(wallClock, settings.MaxOldIds);
        _oldOthers.Expire(wallClock, settings.MaxOldIds - _oldRepeatable.Count);
    }

    /// <summary>The ids stay, because other participants may have written, and this one could otherwise deny their commit.</summary>
    private void DropShortLivedResults(TimeSpan wallClock)
    {
        while (IsOver(_shortLived, MaxShortLivedBytes, wallClock))
        {
            if (DropOldest(_shortLived) is { } read)
                Restore(read with { Result = Receipt.DroppedResult, HasShortLivedResult = false });
        }
    }

    private bool IsOver(ReceiptQueue pool, long limit, TimeSpan wallClock) =>
        pool.Bytes > limit || HasOldestExpired(pool, wallClock);

    private bool HasOldestExpired(ReceiptQueue pool, TimeSpan wallClock)
    {
        // A receipt from a clock that was far ahead must not keep all later ones.
        if (pool.Oldest?.At - wallClock > settings.IdRetention && DropOldest(pool) is { } early)
            pool.Enqueue(early);
        return pool.Oldest is { } oldest && HasExpired(oldest, wallClock);
    }

    private void DropExpired(ReceiptQueue pool, TimeSpan wallClock)
    {
        while (pool.Bytes > MinBytes && HasOldestExpired(pool, wallClock))
            RetireOldest(pool);
    }

    private void RetireOldest(ReceiptQueue pool)
    {
        if (DropOldest(pool) is { } receipt)
            (receipt.IsRepeatable ? _oldRepeatable : _oldOthers).Add(OldId.Of(receipt));
    }

    /// <returns>Null if a later receipt had replaced it.</returns>
    private Receipt? DropOldest(ReceiptQueue pool)
    {
        var isCurrent = IsCurrent(pool.Oldest!);
        return pool.Dequeue() is var oldest && isCurrent ? oldest : null;
    }

    // A replay can meet an id again that had expired in between.
    private bool IsCurrent(Receipt receipt) => FindRecent(receipt.Key) == receipt;

    private Receipt? FindRecent(UInt128 key) => Later(_repeatable.Find(key), Later(_others.Find(key), _shortLived.Find(key)));

    private static Receipt? Later(Receipt? one, Receipt? other) => one is null || other?.At > one.At ? other : one;
}
