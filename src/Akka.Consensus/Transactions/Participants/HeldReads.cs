using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>Keeps the messages that wait at an entity's <see cref="ReadBarrier"/>, in their order.</summary>
/// <remarks>
/// Akka delivers a returned message only at the end of a handler, so a signal does the returning. It returns one message at a time:
/// after a failure or during a Persist, the next ones would be put before those that Akka still has.
/// </remarks>
internal sealed class HeldReads(ReadBarrier barrier, Redelivery redelivery, IActorRef self)
{
    private readonly Queue<(long Ticket, Envelope Envelope)> _held = new();
    private bool _isAnnounced;

    private bool MayRelease => _held.TryPeek(out var next) && barrier.MayPass(next.Ticket);

    public bool IsWaiting => _held.Count > 0;

    public static object Unwrap(object message) => message is Admitted admitted ? admitted.Message : message;

    public static bool IsOfApplication(object message) =>
        message is not (Packet or ParticipantTimers.Due or Persistence.ISnapshotResponse) && !Redelivery.IsOfJournal(message);

    public static bool IsSignal(object message) => message is ReleaseDue;

    /// <summary>A transaction that does not wait for keys would be aborted for those of a commit that its caller has just made.</summary>
    public bool Takes(object message) => (!barrier.IsOpen || _held.Count > 0) && !Redelivery.IsOfJournal(message) && message switch
    {
        Packet packet => packet.Message is Prepare { Request: null },
        Admitted admitted => admitted.Owner != this,
        _ => message is not ParticipantTimers.Due,
    };

    public void Hold(object message, Effects effects) =>
        _held.Enqueue((barrier.Enter(Clock.Now, effects), redelivery.WithSender(new Admitted(this, message))));

    /// <summary>Call it after each message.</summary>
    public void AnnounceRelease()
    {
        if (_isAnnounced || !MayRelease)
            return;
        _isAnnounced = true;
        self.Tell(new ReleaseDue(), ActorRefs.NoSender);
    }

    /// <summary>Handles the signal.</summary>
    public void ReleaseNext()
    {
        _isAnnounced = MayRelease;
        if (_isAnnounced)
            redelivery.Return([_held.Dequeue().Envelope, redelivery.WithSender(new ReleaseDue())]);
    }

    /// <summary>Before a stop or a restart. Akka passes the messages on, to the dead letters or to the next instance.</summary>
    public void Abandon()
    {
        redelivery.Return([.. _held.Select(each => new Envelope(Unwrap(each.Envelope.Message), each.Envelope.Sender))]);
        _held.Clear();
    }

    private sealed record ReleaseDue : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;

    /// <summary>Later votes must not hold the message again.</summary>
    private sealed record Admitted(HeldReads Owner, object Message) : INoSerializationVerificationNeeded;
}
