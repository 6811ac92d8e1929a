using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Checks that a message comes from the sender that it names, and records that sender's address. Thread-safe.</summary>
internal sealed class Senders(Peers peers, ConsensusSettings settings)
{
    /// <summary>The node that receives the messages: the process's own, or one on a borrowed seat.</summary>
    public NodeId Node { private get; init; } = settings.NodeId;

    /// <summary>That node's group.</summary>
    public GroupIdentity Identity { private get; init; } = peers.Identity;

    /// <summary>Determines the origin of a message, as far as possible.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="sender">The sender according to Akka. For a remote message, this is what the other process claims.</param>
    /// <param name="self">The receiver.</param>
    /// <remarks>
    /// With a group key, only the seal counts. Without one, the sender's address counts, which a malicious process can forge.
    /// </remarks>
    public Origin OriginOf(Packet packet, IActorRef sender, Core.RoleAddress self)
    {
        var (from, place) = (packet.From, sender.Path.Address);
        if (packet.IsForAnotherClient(self))
            return Origin.Elsewhere;
        if (packet.IsFromHere)
        {
            peers.Participants.NoteInquiry(packet, sender);
            return from.Role == Role.Participant ? Origin.ItsParticipant : Origin.OwnNode;
        }

        if (settings.HasGroupKey && !(packet.IsSealed && packet.IsFor(self)))
            return Origin.Elsewhere;
        var isThere = from.Role switch
        {
            Role.Participant => packet.IsSealed || (MayBe(from.Name, sender) && IsMembers(place)),
            Role.Client => packet.Message is CoordinatorRequest && (packet.IsSealed || IsMembers(place)),

            // A voter forwards it with the client as its sender, so it does not tell where the voter is.
            _ when packet.Message is ClientMessage => false,
            _ => from.Node != settings.NodeId && from.Node != Node && !packet.IsForAnotherNode(Node) && Identity.Accepts(packet, self)
                && (IsSealedElsewhere(packet, place) || IsVoterAt(from.Node, place, packet.IsSealed)),
        };
        if (isThere)
            peers.Routes.Gates.Open(place);
        if (isThere && packet.HasRelay)
            peers.Participants.NoteHost(place, from.Name);
        if (isThere && packet.Message is NeedDecision && IsMembers(place))
            peers.Participants.NoteInquiry(packet, sender);
        return (isThere, from.Role) switch
        {
            (false, _) => Origin.Elsewhere,
            (_, Role.Participant) => Origin.ItsParticipant,
            (_, Role.Client) => Origin.AMember,
            _ => Origin.ItsVoter,
        };
    }

    /// <summary>
    /// Whether a message was refused only because this process knows no members yet, or not yet the new address of a node, such as that
    /// of a seat's next holder. Its sender repeats it.
    /// </summary>
    public bool IsTooEarly(Packet packet, IActorRef sender) => !settings.HasGroupKey && packet.From.Role switch
    {
        Role.Participant => peers.AwaitsMembers && MayBe(packet.From.Name, sender)
            && SenderCheck.Passes(packet.From, Origin.ItsParticipant, packet.Message),
        Role.Client => peers.AwaitsMembers && packet.Message is CoordinatorRequest { IsProven: true },
        _ => packet is { Stamp: not null, Message: not ClientMessage } && packet.From.Node != settings.NodeId
            && peers.Book.MaySoonMove(Clock.Now, packet.From.Node, sender.Path.Address),
    };

    /// <summary>Whether a refused message is that of a second process with a node's id.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="place">Where it came from.</param>
    /// <param name="notice">What to tell that process; null if nothing is due.</param>
    public bool IsOfCopy(Packet packet, NodeAddress place, out RunsElsewhere? notice)
    {
        var isCopy = packet is { Stamp: not null, Message: not ClientMessage }
            && peers.Book.IsHeardElsewhere(Clock.Now, packet.From.Node, place)
            && (!settings.HasGroupKey || (packet.IsSealed && packet.SealedAt == Packet.FingerprintOf(place)));
        notice = isCopy ? peers.Book.Refused(Clock.Now, packet.From.Node, place) : null;
        return isCopy;
    }

    /// <summary>Whether a message is its voter's, but was passed on by another process.</summary>
    private static bool IsSealedElsewhere(Packet packet, NodeAddress place) =>
        packet.IsSealed && packet.SealedAt != Packet.FingerprintOf(place);

    private bool IsVoterAt(NodeId node, NodeAddress address, bool isSealed)
    {
        var isExpected = isSealed || peers.Find(node) is not null || settings.MayVote(node) || Identity.Knows(node);
        return address.HasGlobalScope && isExpected && peers.Book.TryHear(Clock.Now, node, address, isSealed);
    }

    /// <summary>
    /// Whether a member of the cluster runs at this address, or a voter, which may not have joined yet or may have been removed.
    /// </summary>
    private bool IsMembers(NodeAddress address) => address.HasGlobalScope
        && (peers.Members.Contains(address) || peers.Places.Contains(address));

    private static bool MayBe(string participant, IActorRef sender) => MovableParticipants.IsName(participant) || IsAt(participant, sender);

    /// <summary>Whether the sender is the actor with this path.</summary>
    private static bool IsAt(string path, IActorRef sender) =>
        ActorPath.TryParse(path, out var parsed) && parsed.Address == sender.Path.Address
            && parsed.ToStringWithoutAddress() == sender.Path.ToStringWithoutAddress();
}
