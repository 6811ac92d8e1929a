using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Gathers the votes and acknowledgements of this process's participants into one frame for each coordinator, and delivers the items of
/// the coordinators' frames. Thread-safe.
/// </summary>
internal sealed class ParticipantFrames
{
    private readonly ConcurrentQueue<(RoleAddress To, FrameItem Item)> _unsent = new();
    private readonly Peers _peers;
    private readonly Flusher _flusher;
    private volatile Relay? _relay;

    public ParticipantFrames(Peers peers) => (_peers, _flusher) = (peers, new Flusher(Flush));

    private sealed record Relay(IActorRef Actor, Address Process, RoleAddress Address);

    /// <summary>Frames leave in the name of the process's <see cref="TransactionsActor"/>.</summary>
    public void Start(IActorRef relay, Address process) =>
        _relay = new Relay(relay, process, new RoleAddress(Role.Participant, relay.Path.ToStringWithAddress(process)));

    /// <returns>False if the message must be sent alone.</returns>
    public bool TryAdd(string participant, RoleAddress to, IMessage message)
    {
        var item = new FrameItem(participant, message);
        if (_relay is not { } relay || to.Role != Role.Coordinator || message is not (Voted or Acknowledged)
            || _peers.Find(to.Node) is not { } process || process == relay.Process
            || _peers.Borrowed.Find(to.Node) is not null || item.Size > Pieces.MaxBytes)
            return false;
        _unsent.Enqueue((to, item));
        if (message is Acknowledged { IsAnswered: true })
            _flusher.RequestLazily();
        else
            _flusher.Request();
        return true;
    }

    /// <summary>A coordinator may say anything to any participant, so one check of the sender covers all items.</summary>
    public void Deliver(Packet packet, Frame frame, IActorRef sender)
    {
        if (packet.From.Role != Role.Coordinator || _peers.Senders.OriginOf(packet, sender, _relay!.Address) != Origin.ItsVoter)
            return;
        foreach (var (name, message) in frame.Items)
        {
            var single = new Packet(packet.From, message, new RoleAddress(Role.Participant, name)) { Stamp = packet.Stamp };
            _peers.Participants.Relay(name, single, sender);
        }
    }

    private ValueTask Flush()
    {
        List<(RoleAddress To, FrameItem Item)> taken = [];
        while (_unsent.TryDequeue(out var next))
            taken.Add(next);
        using var scope = new InlineScope();
        foreach (var items in taken.GroupBy(each => each.To, each => each.Item))
        {
            foreach (var piece in Pieces.Of(items, item => item.Size!.Value))
                _peers.Find(items.Key)?.Tell(new Packet(_relay!.Address, new Frame(piece), items.Key), _relay.Actor);
        }

        return default;
    }
}
