using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Sends to the participants of transactions. The application may stop a participant and start it again under its name, and then other
/// processes do not reach its path: see <see cref="Inlet"/>. So they send to a relay, the <see cref="TransactionsActor"/> of the
/// participant's process. Thread-safe.
/// </summary>
internal sealed class ParticipantRoutes(ExtendedActorSystem system, Gates gates, Func<IEnumerable<NodeAddress>> members)
{
    private const int MaxRelays = 1024;

    private static readonly TimeSpan HostTrustedFor = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (NodeAddress Process, TimeSpan Until)> _hosts = new();
    private readonly ConcurrentDictionary<string, (IActorRef Actor, TimeSpan Until)> _inquirers = new();

    /// <summary>The local entities that have voted. A decision goes to them directly, also while their shard stops them.</summary>
    public ConcurrentDictionary<string, IActorRef> Running { get; } = new();

    /// <summary>Records the process from which an entity or a singleton has sent a message.</summary>
    public void NoteHost(NodeAddress process, string participant)
    {
        if (!MovableParticipants.IsName(participant))
            return;
        if (_hosts.Count >= MaxRelays)
            _hosts.Clear();
        _hosts[MovableParticipants.RouteOf(participant)] = (process, Clock.Now + HostTrustedFor);
    }

    /// <summary>
    /// A shard holds back the messages for an entity that it is stopping, but the entity's messages may be waiting for a decision. So an
    /// entity that asks for one also gets it directly.
    /// </summary>
    public void NoteInquiry(Packet packet, IActorRef sender)
    {
        if (packet is not { Message: NeedDecision, From.Role: Core.Role.Participant } || !MovableParticipants.IsName(packet.From.Name))
            return;
        if (_inquirers.Count >= MaxRelays)
            _inquirers.Clear();
        _inquirers[packet.From.Name] = (sender, Clock.Now + HostTrustedFor);
    }

    /// <summary>Sends to a participant. The message is lost if the name is invalid, or its address is gated.</summary>
    public void Send(string participant, Packet packet, IActorRef sender)
    {
        if (MovableParticipants.IsName(participant))
        {
            SendToMovable(participant, packet, sender);
            return;
        }

        if (!ActorPath.TryParse(participant, out var path) || !gates.TryPass(path.Address))
            return;
        if (IsLocal(path))
            Resolve(path).Tell(packet, sender);
        else
            RelayAt(path.Address).Tell(packet with { RelayTo = participant }, sender);
    }

    /// <summary>Passes a message on to a participant or its shard region in this process, and to no other relay.</summary>
    public void Relay(string participant, Packet packet, IActorRef sender)
    {
        if (MovableParticipants.IsName(participant))
            _ = TryDeliver(participant, packet, sender);
        else if (ActorPath.TryParse(participant, out var path) && IsLocal(path))
            Resolve(path).Tell(packet, sender);
    }

    /// <summary>The relays of the members on which these participants may run.</summary>
    public IEnumerable<IActorRef> RelaysFor(IReadOnlyList<string> participants) => RelaysAt(members().Where(member =>
        participants.Any(name => MovableParticipants.IsName(name) || name.StartsWith($"{member}/", StringComparison.Ordinal))));

    /// <summary>The relays of those processes whose addresses are not gated.</summary>
    public IEnumerable<IActorRef> RelaysAt(IEnumerable<NodeAddress> processes) => processes.Where(gates.TryPass).Select(RelayAt);

    /// <summary>A voter may have no region for an entity. It uses a member that has just responded, or else all members.</summary>
    private void SendToMovable(string participant, Packet packet, IActorRef sender)
    {
        if (packet.Message is Decide or Unknown && _inquirers.TryGetValue(participant, out var inquirer) && Clock.Now < inquirer.Until)
            inquirer.Actor.Tell(packet, sender);
        if (!system.Settings.HasCluster || TryDeliver(participant, packet, sender))
            return;
        var isKnown = _hosts.TryGetValue(MovableParticipants.RouteOf(participant), out var host) && Clock.Now < host.Until;
        foreach (var relay in RelaysAt(isKnown ? [host.Process] : members()))
            relay.Tell(packet with { RelayTo = participant }, sender);
    }

    private bool TryDeliver(string name, Packet packet, IActorRef sender)
    {
        if (packet.Message is not Decide || !Running.TryGetValue(name, out var entity))
            return MovableParticipants.TryDeliver(system, name, packet, sender);
        entity.Tell(packet, sender);
        return true;
    }

    private IActorRef RelayAt(NodeAddress process) => Resolve(new RootActorPath(process) / "system" / TransactionsActor.Name);

    private bool IsLocal(ActorPath path) => path.Address.HasLocalScope || path.Address == system.Provider.DefaultAddress;

    // The provider caches what it resolves from a string, but not from a path.
    private IActorRef Resolve(ActorPath path) => system.Provider.ResolveActorRef(path);
}
