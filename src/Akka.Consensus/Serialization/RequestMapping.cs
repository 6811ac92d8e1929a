using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Serialization;

/// <summary>Maps what the attempts of requests add to the messages and events of atomic commit.</summary>
internal static class RequestMapping
{
    public static Proto.Operation? ToProto(Operation? result) => result is null ? null : TransactionMapping.ToProto(result);

    public static Operation? FromProto(Proto.Operation? result) => result is null ? null : TransactionMapping.FromProto(result);

    public static Proto.RequestTag? ToProto(RequestTag? tag) => tag is null ? null : new()
    {
        Key = ToProto(tag.Key),
        Digest = tag.Digest,
        Timestamp = tag.Timestamp,
        IsRepeatable = tag.IsRepeatable,
        HadConflict = tag.HadConflict,
    };

    public static RequestTag? FromProto(Proto.RequestTag? tag) =>
        tag is null ? null : new(FromProto(tag.Key), tag.Digest, tag.Timestamp, tag.IsRepeatable, tag.HadConflict);

    [return: NotNullIfNotNull(nameof(detail))]
    public static Proto.VoteDetail? ToProto(VoteDetail? detail) => detail is null ? null : new()
    {
        Participant = detail.Participant,
        Cause = (int)detail.Cause,
        Result = ToProto(detail.Result),
        Timestamp = detail.Timestamp,
    };

    [return: NotNullIfNotNull(nameof(detail))]
    public static VoteDetail? FromProto(Proto.VoteDetail? detail) =>
        detail is null ? null : new(detail.Participant, (AbortCause)detail.Cause, FromProto(detail.Result), detail.Timestamp);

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
    };

    [return: NotNullIfNotNull(nameof(receipt))]
    public static Receipt? FromProto(Proto.Receipt? receipt) => receipt is null ? null : new(FromProto(receipt.Key), receipt.Digest,
        receipt.IsRepeatable, TimeSpan.FromTicks(receipt.AtTicks), FromProto(receipt.Result), receipt.IsRefused ? receipt.Refusal : null);

    public static Proto.GetReceipt ToProto(GetReceipt get) =>
        new() { Query = ToProto(new ReceiptQuery(get.Client, get.Number, get.Key, get.IsFenced)), Participant = get.Participant };

    public static GetReceipt FromProto(Proto.GetReceipt get) =>
        new(new ClientId(get.Query.Client), get.Query.Number, get.Participant, FromProto(get.Query.Key), get.Query.IsFenced);

    public static Proto.ReceiptQuery ToProto(ReceiptQuery query) =>
        new() { Client = query.Client.Value, Number = query.Number, Key = ToProto(query.Key), IsFenced = query.IsFenced };

    public static ReceiptQuery FromProto(Proto.ReceiptQuery query) =>
        new(new ClientId(query.Client), query.Number, FromProto(query.Key), query.IsFenced);

    public static Proto.ReceiptReport ToProto(ReceiptReport report) =>
        new() { Client = report.Client.Value, Number = report.Number, Receipt = ToProto(report.Receipt) };

    public static ReceiptReport FromProto(Proto.ReceiptReport report) =>
        new(new ClientId(report.Client), report.Number, FromProto(report.Receipt));

    private static Proto.RequestKey ToProto(UInt128 key) => new() { High = (ulong)(key >> 64), Low = (ulong)(key & ulong.MaxValue) };

    private static UInt128 FromProto(Proto.RequestKey? key) => new(CommandMapping.Whole(key).High, key.Low);
}
