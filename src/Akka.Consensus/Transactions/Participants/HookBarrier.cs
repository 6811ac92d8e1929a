using Akka.Actor;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Holds a message of the application while commits are being written, because it may stop the actor before their OnCommitted. The messages
/// of transactions wait only behind such a message. So they share writes, which Persist would prevent, but cannot starve it.
/// </summary>
internal sealed class HookBarrier(Redelivery redelivery)
{
    private readonly List<Envelope> _held = [];
    private int _commits;

    public bool Takes(object message) =>
        _commits > 0 && !Redelivery.IsOfJournal(message) && (_held.Count > 0 || message is not (Packet or ParticipantTimers.Due));

    public void Hold(object message) => _held.Add(redelivery.WithSender(message));

    /// <returns>The action to run when the commit is durable.</returns>
    public Action BeginCommit()
    {
        _commits++;
        return () =>
        {
            if (--_commits == 0)
                Release();
        };
    }

    public void Release() => redelivery.Return(_held);
}
