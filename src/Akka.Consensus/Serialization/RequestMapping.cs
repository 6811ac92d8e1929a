using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Serialization;

/// <summary>Maps what the attempts of requests add to the messages and events of atomic commit.</summary>
internal static class RequestMapping
{
    private const int WordsPerOldId = 4;

    public static Proto.Operation? ToProto(Operation? result) => result is null ? null : TransactionMapping.ToProto(result);

    public static Operation? FromProto(Proto.Operation? result) => result is null ? null : TransactionMapping.FromProto(result);

    public static Proto.RequestTag? ToProto(RequestTag? tag) => tag is null ? null : new()
    {
        Key = ToProto(tag.Key),
        Digest = tag.Digest,
        Timestamp = tag.Timestamp,
        IsRepeatable = tag.IsRepeatable,
        HadConflict = tag.HadConflict,
        Barriers = { tag.Barriers },
        LongId = tag.LongId?.Value ?? "",
    };

    public static RequestTag? FromProto(Proto.RequestTag? tag) => tag is null ? null
        : new(FromProto(tag.Key), tag.Digest, tag.Timestamp, tag.IsRepeatable, tag.HadConflict)
        {
            Barriers = tag.Barriers.ToArray(),
            LongId = tag.LongId.Length == 0 ? null : new TransactionId(tag.LongId),
        };

    [return: NotNullIfNotNull(nameof(detail))]
    public static Proto.VoteDetail? ToProto(VoteDetail? detail) => detail is null ? null : new()
    {
        Participant = detail.Participant,
        Cause = (int)(detail.Cause == AbortCause.Precondition ? AbortCause.Failed : detail.Cause),
        IsPrecondition = detail.Cause == AbortCause.Precondition,
        Result = ToProto(detail.Result),
        Timestamp = detail.Timestamp,
        Barrier = detail.Barrier,
    };

    [return: NotNullIfNotNull(nameof(detail))]
    public static VoteDetail? FromProto(Proto.VoteDetail? detail) => detail is null ? null
        : new(detail.Participant, detail.IsPrecondition ? AbortCause.Precondition : (AbortCause)detail.Cause, FromProto(detail.Result),
            detail.Timestamp)
        {
            Barrier = detail.Barrier,
        };

    public static VoteDetail[] FromProto(IEnumerable<Proto.VoteDetail> details) => [.. details.Select(detail => FromProto(detail))];

    [return: NotNullIfNotNull(nameof(receipt))]
    public static Proto.Receipt? ToProto(Receipt? receipt) => receipt is null ? null : new()
    {
        Key = ToProto(receipt.Key),
        Digest = receipt.Digest,
        IsRepeatable = receipt.IsRepeatable,
        AtTicks = receipt.At.Ticks,
        Result = ToProto(receipt.Result),
        IsRefused = receipt.Refusal is not null,
        Refusal = receipt.Refusal ?? "",
        HasShortLivedResult = receipt.HasShortLivedResult,
    };

    [return: NotNullIfNotNull(nameof(receipt))]
    public static Receipt? FromProto(Proto.Receipt? receipt) => receipt is null ? null : new(FromProto(receipt.Key), receipt.Digest,
        receipt.IsRepeatable, TimeSpan.FromTicks(receipt.AtTicks), FromProto(receipt.Result), receipt.IsRefused ? receipt.Refusal : null)
    {
        HasShortLivedResult = receipt.HasShortLivedResult,
    };

    public static Proto.OldIdBlock ToProto(OldId[] ids)
    {
        var block = new Proto.OldIdBlock { Words = { Capacity = WordsPerOldId * ids.Length } };
        foreach (var id in ids)
        {
            foreach (var word in (ReadOnlySpan<ulong>)[(ulong)(id.Key >> 64), (ulong)id.Key, id.Digest, (ulong)id.Stamp])
                block.Words.Add(word);
        }

        return block;
    }

    public static OldId[] FromProto(Proto.OldIdBlock block)
    {
        var (words, ids) = (block.Words, new OldId[block.Words.Count / WordsPerOldId]);
        for (int i = 0, at = 0; i < ids.Length; i++, at += WordsPerOldId)
            ids[i] = new OldId(new UInt128(words[at], words[at + 1]), words[at + 2], (long)words[at + 3]);
        return ids;
    }

    public static Proto.RequestBarrier ToProto(RequestBarrier barrier) =>
        new() { Key = ToProto(barrier.Key), Token = barrier.Token, AtTicks = barrier.At.Ticks };

    public static RequestBarrier FromProto(Proto.RequestBarrier barrier) =>
        new(FromProto(barrier.Key), barrier.Token, TimeSpan.FromTicks(barrier.AtTicks));

    public static Proto.ParticipantStarted ToProto(ParticipantStarted fence) => new()
    {
        Barriers = { fence.Barriers.Select(ToProto) },
        ClockStepTicks = fence.ClockStep.Ticks,
        DiscardedUpTo = fence.DiscardedUpTo,
    };

    public static ParticipantStarted FromProto(Proto.ParticipantStarted fence) => new()
    {
        Barriers = fence.Barriers.Select(FromProto).ToArray(),
        ClockStep = TimeSpan.FromTicks(fence.ClockStepTicks),
        DiscardedUpTo = fence.DiscardedUpTo,
    };

    public static Proto.GetReceipt ToProto(GetReceipt get) => new() { Query = ToProto(get.ToQuery()), Participant = get.Participant };

    public static GetReceipt FromProto(Proto.GetReceipt get)
    {
        var query = FromProto(get.Query);
        return new(query.Client, query.Number, get.Participant, query.Key, query.IsFenced, query.BarrierSeed);
    }

    public static Proto.ReceiptQuery ToProto(ReceiptQuery query)
    {
        Proto.ReceiptQuery proto =
            new() { Client = query.Client.Value, Number = query.Number, Key = ToProto(query.Key), IsFenced = query.IsFenced };
        if (query.BarrierSeed is { } seed)
            proto.BarrierSeed = seed;
        return proto;
    }

    public static ReceiptQuery FromProto(Proto.ReceiptQuery query) => new(new ClientId(query.Client), query.Number, FromProto(query.Key),
        query.IsFenced, query.HasBarrierSeed ? query.BarrierSeed : null);

    public static Proto.ReceiptReport ToProto(ReceiptReport report) => new()
    {
        Client = report.Client.Value,
        Number = report.Number,
        Receipt = ToProto(report.Receipt),
        Barrier = report.Barrier,
        RemembersAll = report.RemembersAll,
    };

    public static ReceiptReport FromProto(Proto.ReceiptReport report) =>
        new(new ClientId(report.Client), report.Number, FromProto(report.Receipt))
        {
            Barrier = report.Barrier,
            RemembersAll = report.RemembersAll,
        };

    private static Proto.RequestKey ToProto(UInt128 key) => new() { High = (ulong)(key >> 64), Low = (ulong)(key & ulong.MaxValue) };

    private static UInt128 FromProto(Proto.RequestKey? key) => new(CommandMapping.Whole(key).High, key.Low);
}
