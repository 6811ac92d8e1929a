using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>A participant's promise to refuse each attempt of a request that does not carry this token.</summary>
/// <param name="Key">See <see cref="RequestTag.Key"/>.</param>
/// <param name="Token">Never 0.</param>
/// <param name="At">When it was raised, on the participant's wall clock.</param>
internal sealed record RequestBarrier(UInt128 Key, long Token, TimeSpan At);

/// <summary>The barriers of one participant. Not thread-safe.</summary>
/// <remarks>
/// An attempt of a cancelled call may still be on its way when a repeat gives up, and no lookup can see it there. So the repeat raises a
/// barrier before it reports an abort. The token is revealed only when it is stored, so no attempt that has already begun can carry it.
/// A later call has it from the report or from a no vote. Unlike an order by timestamps, this needs no agreement of the callers' clocks.
/// <para>A participant raises a barrier only if it has no receipt, and no attempt of the request is queued or in doubt there. A former
/// instance might lack the receipt, but its write of the barrier fails. A barrier expires after <c>id-retention</c>.</para>
/// </remarks>
internal sealed class RequestBarriers(CommitSettings settings)
{
    private const int Capacity = 100_000;

    private readonly Dictionary<UInt128, RequestBarrier> _byKey = [];
    private readonly PriorityQueue<RequestBarrier, TimeSpan> _byTime = new();

    public RequestBarrier[] Items => [.. _byKey.Values];

    public bool IsEmpty => _byKey.Count == 0;

    public bool IsFull => _byTime.Count >= Capacity;

    /// <summary>The token of a request's barrier; 0 for none.</summary>
    public long TokenOf(UInt128 key) => _byKey.GetValueOrDefault(key)?.Token ?? 0;

    /// <summary>The token that an attempt lacks; null if it may pass.</summary>
    public long? MissingFrom(RequestTag request) =>
        request.Barriers.Count > 0 && _byKey.TryGetValue(request.Key, out var barrier) && !request.Barriers.Contains(barrier.Token)
            ? barrier.Token
            : null;

    /// <summary>
    /// The barrier that a query asks for. Its token depends on the previous one, so a late duplicate of a query restores no old token.
    /// Participants with the same history get the same token, so one retry passes them all.
    /// </summary>
    public RequestBarrier Next(ReceiptQuery query, TimeSpan wallClock)
    {
        var token = Fingerprint.Empty;
        token.Add(TokenOf(query.Key));
        token.Add(query.Client.Value);
        token.Add(query.BarrierSeed!.Value);
        return new RequestBarrier(query.Key, 1 + (long)(token.Value % Command.MaxNumber), wallClock);
    }

    public void Add(IEnumerable<RequestBarrier> barriers)
    {
        foreach (var barrier in barriers)
            _byTime.Enqueue(_byKey[barrier.Key] = barrier, barrier.At);
    }

    public void Restore(IEnumerable<RequestBarrier> kept)
    {
        _byKey.Clear();
        _byTime.Clear();
        Add(kept);
    }

    public void TrimExcess()
    {
        _byKey.TrimExcess();
        _byTime.TrimExcess();
    }

    public void Expire(TimeSpan wallClock)
    {
        while (_byTime.TryPeek(out var oldest, out var at) && wallClock - at > settings.IdRetention)
        {
            if (_byKey.GetValueOrDefault(oldest.Key) == _byTime.Dequeue())
                _byKey.Remove(oldest.Key);
        }
    }
}
