namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What one participant knows about earlier attempts of requests, and its responses to lookups. Not thread-safe.</summary>
/// <remarks>
/// A request takes effect once: its attempts pass a participant one at a time, and each votes no if an earlier one has left a receipt.
/// One such no is enough, so participants need not agree on when a receipt expires.
/// </remarks>
internal sealed class RequestHistory(ParticipantRole role, CommitSettings settings)
{
    private readonly RequestBarriers _barriers = new(settings);
    private readonly List<(RoleAddress From, ReceiptQuery Query)> _queries = [];
    private TimeSpan _fenceAt = TimeSpan.MinValue;

    /// <inheritdoc cref="ParticipantRole.WallClockOffset"/>
    public TimeSpan WallClockOffset { get; set; }

    /// <summary>Whether <see cref="Expire"/> will have something to drop.</summary>
    public bool CanShrink => Receipts.HasExcess || !_barriers.IsEmpty;

    private Receipts Receipts => role.Receipts;

    public static Receipt ReceiptOf(Branch branch, TimeSpan at, string? refusal) =>
        new(branch.Request!.Key, branch.Request.Digest, branch.Request.IsRepeatable, at, branch.Detail?.Result, refusal)
        {
            HasShortLivedResult = branch is { IsReadOnly: true, Request.IsRepeatable: false, Detail.Result: not null },
        };

    /// <summary>Why an attempt must not reach the application; null if it may.</summary>
    public (AbortCause Cause, string Reason, long Barrier)? FindObjection(TimeSpan now, RequestTag request)
    {
        if (Receipts.Find(request.Key) is not null)
            return (AbortCause.Repeated, "its request has an outcome already", 0);
        _barriers.Expire(now + WallClockOffset);
        if (_barriers.MissingFrom(request) is { } token)
            return (AbortCause.Conflict, "another call with its id was aborted", token);
        if (MeasureMemory() >= 1)
        {
            return (AbortCause.Overloaded, "The participant's process has no room to remember another id, because ids take half of its "
                + "memory. Try again later, give the process more memory, or spread the participants over more processes.", 0);
        }

        if (!request.IsRepeatable || Receipts.HasRoom(now + WallClockOffset))
            return null;
        return (AbortCause.Overloaded, "The participant has no room to remember another id. Try again later, "
            + "raise akka.consensus.transactions.max-id-memory, or lower id-retention.", 0);
    }

    /// <inheritdoc cref="WallClockChanged"/>
    public void ObserveWallClock(TimeSpan offset, Effects effects)
    {
        var step = offset - WallClockOffset;
        WallClockOffset = offset;
        if (step > TimeSpan.Zero && (Receipts.Weight > 0 || !_barriers.IsEmpty))
            role.Fence(new ParticipantStarted { ClockStep = step }, effects);
    }

    public void Apply(ParticipantStarted fence)
    {
        if (fence.ClockStep > TimeSpan.Zero)
        {
            Receipts.Restore(Receipts.AddTo(new ParticipantCheckpoint([], [], [], [])), fence.ClockStep);
            _barriers.Restore([.. _barriers.Items.Select(barrier => barrier with { At = barrier.At + fence.ClockStep })]);
        }

        _barriers.Add(fence.Barriers);
    }

    public void Expire(TimeSpan now)
    {
        Receipts.ExpireExcess(now + WallClockOffset);
        _barriers.Expire(now + WallClockOffset);
    }

    public void TrimExcess() => _barriers.TrimExcess();

    /// <inheritdoc cref="ParticipantRole.ShareMemory"/>
    public double MeasureMemory() => role.ShareMemory(role.Footprint);

    public ParticipantCheckpoint AddTo(ParticipantCheckpoint kept) => Receipts.AddTo(kept) with { Barriers = _barriers.Items };

    public void Restore(ParticipantCheckpoint kept)
    {
        Receipts.Restore(kept);
        _barriers.Restore(kept.Barriers);
    }

    /// <summary>Queries that follow a fencing write closely share the next one, so that a burst does not fill the journal.</summary>
    public void OnQuery(TimeSpan now, RoleAddress from, ReceiptQuery query, Effects effects)
    {
        if (_queries.Count < settings.MaxActive)
            _queries.Add((from, query));
        if (now >= _fenceAt || (_queries.Count == 1 && !NeedsFence(query)))
            AnswerQueries(now, effects);
        else if (_queries.Count == 1)
            effects.Remind(_fenceAt - now, new QueriesDue());
    }

    /// <summary>Drops the queries that have no true answer yet. Their callers repeat them.</summary>
    public void AnswerQueries(TimeSpan now, Effects effects)
    {
        _barriers.Expire(now + WallClockOffset);
        var queued = role.Queue.Claims.Select(claim => claim.Branch.Request!.Key).ToHashSet();
        _queries.RemoveAll(q => Receipts.Find(q.Query.Key) is null && (MayCommit(q.Query.Key) || LacksRoom(q.Query)));
        if (_queries.Select(q => q.Query).Where(NeedsFence).ToList() is [_, ..] unfenced)
        {
            var barriers = unfenced.Where(q => q.BarrierSeed is not null).DistinctBy(q => q.Key);
            role.Fence(new ParticipantStarted { Barriers = [.. barriers.Select(q => _barriers.Next(q, now + WallClockOffset))] }, effects);
            _fenceAt = now + settings.FenceInterval;
        }

        foreach (var (from, query) in _queries.Distinct())
        {
            effects.SendWhenDurable(from, new ReceiptReport(query.Client, query.Number, Receipts.Find(query.Key))
            {
                Barrier = query.BarrierSeed is null ? 0 : _barriers.TokenOf(query.Key),
                RemembersAll = role.Objection is null && Receipts.RemembersAll(now + WallClockOffset), // a doubt may mean lost rows
            });
        }

        _queries.Clear();

        bool MayCommit(UInt128 key) => queued.Contains(key) || role.Attempts.Of(key) is { IsInDoubt: true };

        bool LacksRoom(ReceiptQuery query) => query.BarrierSeed is not null && _barriers.IsFull;
    }

    private bool NeedsFence(ReceiptQuery query) => query.IsFenced && Receipts.Find(query.Key) is null;
}
