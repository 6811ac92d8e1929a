namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Messages between one coordinator and the participants of one process. Only shells see it: to a core, a frame is the delay or the loss of
/// its items.
/// </summary>
internal sealed record Frame(IReadOnlyList<FrameItem> Items) : IMessage;

/// <param name="Participant">The receiver of a coordinator's message, or the sender of a message to a coordinator.</param>
/// <param name="Message">The message.</param>
internal readonly record struct FrameItem(string Participant, IMessage Message)
{
    // Beside the parts that are counted, no message has more.
    private const int Overhead = 320;

    /// <summary>An upper bound on the serialized size, in bytes; null for a message that travels alone.</summary>
    public int? Size => Overhead + WireSize.Of(Participant) + Message switch
    {
        Prepare prepare => prepare.Transaction.Size + SizeOf(prepare.Operation) + WireSize.Of(prepare.Request?.LongId?.Value)
            + (WireSize.Number * (prepare.Request?.Barriers.Count ?? 0)) + prepare.Forgotten.Sum(id => WireSize.Of(id.Value)),
        Voted vote => vote.Transaction.Size + (vote.After?.Size ?? 0) + WireSize.Of(vote.Reason) + SizeOf(vote.Detail?.Result),
        Decide { IsHandOver: false } or Acknowledged => ((ITransactionMessage)Message).Transaction.Size,
        Forget forget => WireSize.Of(forget.Id.Value),
        Requests.ReceiptQuery query => WireSize.Of(query.Client.Value),
        _ => (int?)null,
    };

    private static int SizeOf(Operation? operation) => operation is null ? 0 : operation.Size + (operation.Members?.Length ?? 0);
}
