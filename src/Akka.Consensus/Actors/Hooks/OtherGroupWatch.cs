using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;
using Akka.Consensus.Security;
using Akka.Consensus.Serialization;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>
/// Handles the messages of members of other groups. Both sides report the other. If an operator has restored one group from the other in
/// the place of one of its voters, the old group's nodes stop, because they might still be a majority.
/// </summary>
internal sealed class OtherGroupWatch(Consensus consensus, Router router, ILoggingAdapter log)
{
    private readonly Peers _peers = consensus.Peers;
    private readonly NodeId _self = consensus.Settings.NodeId;
    private readonly Supersession _supersession = new(new VoterTimes(consensus.Settings.Limits.ElectionTimeout));

    /// <inheritdoc cref="Supersession.Observe"/>
    public void Observe(TimeSpan now, bool hasQuorum) => _supersession.Observe(now, hasQuorum);

    /// <summary>Takes a message that was refused because of its stamp.</summary>
    public void Refused(Packet packet, IActorRef sender)
    {
        var (other, place) = (packet.From.Node, sender.Path.Address);
        if (_peers.Identity.IsDrill || packet is not { Message: Heartbeat or Hello, Stamp: { Group: not null } theirs }
            || _peers.Identity.Stamp is not { Group: { } group } own || theirs.Group == group || !IsAuthentic(packet, place))
            return;
        _peers.Identity.Foreign.Meet(other, place);
        if (packet.Message is Heartbeat)
            Answer(packet, sender, own);
        var replaced = _peers.Identity.Membership.Members.Where(member => IsReplaced(member.Id, other, place));
        if (_supersession.MustStop(own, theirs, replaced.Select(member => member.Role)))
            Stop(group, $"{Printable.Text(other.Value)} at {place}", theirs.Epoch);
    }

    private bool IsAuthentic(Packet packet, NodeAddress place) => consensus.Settings.HasGroupKey
        ? packet.IsSealed && packet.SealedAt == Packet.FingerprintOf(place)
        : _peers.Discovery.Candidates.Contains(place);

    /// <summary>Only a heartbeat is answered, so the exchange ends. A replaced node gets one too, which stops it in any format.</summary>
    private void Answer(Packet packet, IActorRef sender, Stamp own)
    {
        IMessage answer = own.Succeeds(packet.Stamp!) && _peers.Identity.Knows(packet.From.Node)
            ? new Heartbeat()
            : new Hello(Voters: 0, IsMember: true, Founder: null, IsReply: true) { Group = own.Group ?? 0, RestoredAt = own.RestoredAt };
        sender.Tell(new Packet(RoleAddress.Proposer(_self), answer) { Stamp = own }.Local().For(packet.From), router.Local(Role.Proposer));
    }

    /// <summary>
    /// Whether a node runs where a member ran, or under that member's name at one of the configured peers. A trial of a restore on other
    /// hosts does neither, even if it has this group's settings and reaches it.
    /// </summary>
    private bool IsReplaced(NodeId member, NodeId other, NodeAddress place)
    {
        if (member == _self || _peers.Book.IsHeardElsewhere(Clock.Now, member, place))
            return false;
        var hasItsAddress = _peers.Discovery.LastAddressOf(member) == place;
        var isConfigured = _peers.Discovery.Found.Addresses.Contains(place) || _peers.Discovery.Seeds.Contains(place);
        return hasItsAddress || (isConfigured && NodeName.Of(member) == NodeName.Of(other));
    }

    private void Stop(long group, string successor, int epoch)
    {
        if (consensus.Failed.IsCompleted)
            return;
        var folder = consensus.Settings.DataDirectory;
        var reason = $"The group of {_self} was replaced: {successor} was restored or recovered as a new group, in epoch {epoch}. To add "
            + "this node to the new group, start it with an empty data directory (with ids, also with --join and a new id). If the restore "
            + $"was a mistake, stop the new group and delete {SupersededMark.PathIn(folder)}.";
        log.Error("{0}", reason);
        SupersededMark.Write(folder, group, reason, log);
        consensus.Fail(reason);
    }
}
