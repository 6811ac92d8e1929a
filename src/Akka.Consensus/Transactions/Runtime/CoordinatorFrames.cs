using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Gathers a coordinator's messages into one frame for each process, until its mailbox's present content is handled. A participant is
/// presumed where its last frame came from. That process routes each item as usual, so a wrong guess costs only time. Not thread-safe.
/// </summary>
internal sealed class CoordinatorFrames(CoordinatorRole coordinator, Router router, ParticipantRoutes routes, CommitSettings settings)
{
    private const int MaxHosts = 1 << 16;

    private readonly RoleAddress _self = new(Role.Coordinator, router.Node.Value);
    private readonly Dictionary<string, Host> _hosts = [];
    private readonly Dictionary<string, List<FrameItem>> _unsent = [];

    // The guess ends soon after a question without a response, so that a repeat takes the usual way.
    private record struct Host(string Relay, TimeSpan Until);

    private sealed record FramesDue : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;

    /// <returns>False if the message must be sent alone.</returns>
    public bool TryAdd(RoleAddress to, IMessage message)
    {
        if (to.Role != Role.Participant || !_hosts.TryGetValue(to.Name, out var host))
            return false;
        var (item, now) = (new FrameItem(to.Name, message), Clock.Now);
        if (now >= host.Until || item.Size is not <= Pieces.MaxBytes)
            return false;
        if (message is not Forget && now + (settings.RetryInterval * 0.8) is var limit && limit < host.Until)
            _hosts[to.Name] = host with { Until = limit };
        if (_unsent.Count == 0)
            router.Local(Role.Coordinator)?.Tell(new FramesDue(), ActorRefs.NoSender);
        (CollectionsMarshal.GetValueRefOrAddDefault(_unsent, host.Relay, out _) ??= []).Add(item);
        return true;
    }

    /// <returns>Whether the message was handled.</returns>
    public bool Receive(TimeSpan now, object message, IActorRef sender, Effects effects)
    {
        if (message is FramesDue)
            Flush();
        else if (message is Packet { Message: Frame frame } packet)
            Unpack(now, packet, frame, sender.Path.Address, effects);
        else
            return false;
        return true;
    }

    /// <summary>The items that would be accepted if each had come alone from this member.</summary>
    public static IEnumerable<FrameItem> AuthenticItems(Frame frame, Address member, bool isSealed)
    {
        var prefix = $"{member}/";
        return frame.Items.Where(item => item.Message is Voted or Acknowledged
            && (isSealed || MovableParticipants.IsName(item.Participant) || item.Participant.StartsWith(prefix, StringComparison.Ordinal))
            && SenderCheck.Passes(new RoleAddress(Role.Participant, item.Participant), Origin.ItsParticipant, item.Message));
    }

    private void Unpack(TimeSpan now, Packet packet, Frame frame, Address process, Effects effects)
    {
        foreach (var (name, message) in AuthenticItems(frame, process, packet.IsSealed))
        {
            if (!_hosts.ContainsKey(name))
            {
                routes.NoteHost(process, name);
                if (_hosts.Count >= MaxHosts)
                    _hosts.Clear();
            }

            _hosts[name] = new Host(packet.From.Name, now + settings.Patience);
            coordinator.Receive(now, new RoleAddress(Role.Participant, name), message, effects);
        }
    }

    private void Flush()
    {
        using var scope = new InlineScope();
        foreach (var (relay, items) in _unsent)
        {
            foreach (var piece in Pieces.Of(items, item => item.Size!.Value))
                router.Send(_self, router.Local(Role.Coordinator)!, new RoleAddress(Role.Participant, relay), new Frame(piece));
        }

        _unsent.Clear();
    }
}
