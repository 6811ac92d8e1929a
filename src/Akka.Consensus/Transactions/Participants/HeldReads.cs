using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>Keeps the messages that wait at an entity's <see cref="ReadBarrier"/>, in their order.</summary>
internal sealed class HeldReads(ReadBarrier barrier, Redelivery redelivery)
{
    private readonly List<(long Ticket, Envelope Envelope)> _held = [];

    public bool IsWaiting => _held.Count > 0;

    public static object Unwrap(object message) => message is Admitted admitted ? admitted.Message : message;

    /// <summary>A transaction that does not wait for keys would be aborted for those of a commit that its caller has just made.</summary>
    public bool Takes(object message) => !barrier.IsOpen && !Redelivery.IsOfJournal(message) && message switch
    {
        Packet packet => packet.Message is Prepare { Request: null },
        Admitted admitted => admitted.Owner != this,
        _ => message is not ParticipantTimers.Due,
    };

    public void Hold(object message, Effects effects) =>
        _held.Add((barrier.Enter(Clock.Now, effects), redelivery.WithSender(new Admitted(this, message))));

    /// <summary>Call it after each message.</summary>
    public void Release()
    {
        if (_held.Count == 0 || !barrier.MayPass(_held[0].Ticket))
            return;
        var passing = _held.TakeWhile(each => barrier.MayPass(each.Ticket)).Select(each => each.Envelope).ToList();
        _held.RemoveRange(0, passing.Count);
        redelivery.Return(passing);
    }

    /// <summary>Before a stop or a restart. Akka passes the messages on, to the dead letters or to the next instance.</summary>
    public void Abandon()
    {
        redelivery.Return(_held.ConvertAll(each => new Envelope(Unwrap(each.Envelope.Message), each.Envelope.Sender)));
        _held.Clear();
    }

    /// <summary>Later votes must not hold the message again.</summary>
    private sealed record Admitted(HeldReads Owner, object Message) : INoSerializationVerificationNeeded;
}
