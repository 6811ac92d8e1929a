using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Serialization;
using Xunit;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Tests.Actors;

/// <summary>What a node knows of the voters' membership, in a cluster of one.</summary>
public sealed class PeersSpec : IAsyncLifetime
{
    private static readonly NodeId Self = new("node-1");
    private static readonly NodeId Other = new("node-2");
    private static readonly Core.RoleAddress Receiver = Core.RoleAddress.Acceptor(Self);
    private static readonly NodeAddress Elsewhere = new("akka.tcp", "consensus", "127.0.0.1", 1);

    private readonly ActorSystem _system = ActorSystem.Create("consensus", TestBed.BaseConfig("akka.consensus.members = [node-1, node-2]"));

    public async Task InitializeAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        var cluster = Cluster.Cluster.Get(_system);
        await cluster.JoinAsync(cluster.SelfAddress, patience.Token);
        while (!cluster.State.SeenBy.Contains(cluster.SelfAddress))
            await Task.Delay(20, patience.Token);
    }

    public Task DisposeAsync() => _system.Terminate();

    [Fact(DisplayName = "A voter should count as a cluster member only when gossip shows that it has seen its own admission")]
    public void A_voter_should_count_as_let_in_when_it_knows_so_itself()
    {
        var peers = Peers();
        peers.Add(Self, Cluster.Cluster.Get(_system).SelfAddress);
        peers.Add(Other, Elsewhere);
        Assert.False(IsMember(peers, Self));

        peers.SetMembership(Self, isMember: true);
        peers.SetMembership(Other, isMember: true);

        Assert.True(IsMember(peers, Self));
        Assert.False(IsMember(peers, Other));
    }

    [Fact(DisplayName = "A voter that has seen its admission should count as a member until it is removed, regardless of later gossip")]
    public void A_voter_that_was_let_in_should_count_so_until_it_is_out()
    {
        var peers = Peers();
        peers.Add(Self, Cluster.Cluster.Get(_system).SelfAddress);
        peers.SetMembership(Self, isMember: true);
        Assert.True(IsMember(peers, Self));

        peers.Add(Self, Elsewhere);
        peers.SetMembership(Self, isMember: true);
        Assert.True(IsMember(peers, Self));

        peers.SetMembership(Self, isMember: false);
        Assert.False(IsMember(peers, Self));
        peers.SetMembership(Self, isMember: true);
        Assert.False(IsMember(peers, Self));
    }

    [Fact(DisplayName = "A voter's role should be accepted only from the voter's address in the cluster membership")]
    public void A_role_of_a_voter_should_speak_only_from_where_the_voter_is()
    {
        var peers = Peers();
        peers.Add(Other, Elsewhere);

        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere.WithPort(2)));
        Assert.Equal(Elsewhere, peers.Find(Other));
    }

    [Fact(DisplayName = "A voter restarted on another port should be accepted once membership lists it, or it is removed and silent")]
    public void A_voter_that_was_started_again_at_another_port_should_be_believed_there()
    {
        var peers = Peers("akka.consensus { election-timeout = 1m }");
        peers.Add(Other, Elsewhere);
        peers.Add(Other, Elsewhere.WithPort(2));
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere.WithPort(2)));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere));

        peers.Remove(Other, Elsewhere);
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere.WithPort(3)));

        peers.Remove(Other, Elsewhere.WithPort(2));
        Assert.Equal(Elsewhere.WithPort(2), peers.Find(Other));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere.WithPort(3)));

        peers = Peers("akka.consensus { heartbeat-interval = 1ms, election-timeout = 10ms }");
        peers.Add(Other, Elsewhere.WithPort(2));
        peers.Remove(Other, Elsewhere.WithPort(2));
        Thread.Sleep(TimeSpan.FromMilliseconds(60)); // five election timeouts of silence
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere.WithPort(3)));
    }

    [Fact(DisplayName = "A voter's address should be taken from its first message, until it is gone there and the membership moves it")]
    public void While_no_cluster_tells_where_a_voter_is_its_first_word_should()
    {
        var peers = Peers();
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere));
        Assert.Equal(Elsewhere, peers.Find(Other));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere.WithPort(3)));

        peers.Add(Other, Elsewhere.WithPort(2));
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere));

        peers.Disconnected(Elsewhere);
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere.WithPort(2)));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere));
    }

    [Fact(DisplayName = "A remote sender should not be accepted as a role of this node, as a non-voter or as a client")]
    public void Nobody_outside_should_speak_as_a_role_of_this_node()
    {
        var peers = Peers("akka.consensus.node-id = node-1");

        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, Core.RoleAddress.Acceptor(Self)));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Cluster.Cluster.Get(_system).SelfAddress, Core.RoleAddress.Acceptor(Self)));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, Core.RoleAddress.Acceptor(new NodeId("node-7"))));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, Core.RoleAddress.Client(new ClientId("c"))));
        Assert.Equal(Origin.OwnNode,
            peers.Senders.OriginOf(new Packet(Core.RoleAddress.Acceptor(Self), new Heartbeat()).Local(), ActorRefs.Nobody, Receiver));
    }

    [Fact(DisplayName = "A participant should be accepted only under its own actor path, and from the address of a cluster member")]
    public void A_participant_should_speak_only_as_the_actor_that_it_is()
    {
        var peers = Peers();
        var name = new Core.RoleAddress(Role.Participant, Elsewhere + "/system/it");
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, name));

        peers.Add(Other, Elsewhere);

        Assert.Equal(Origin.ItsParticipant, OriginOf(peers, Elsewhere, name));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere.WithPort(2), name));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, name with { Name = Elsewhere + "/user/other" }));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, name with { Name = "no path" }));
    }

    [Fact(DisplayName = "With a key, only a message sealed for its receiver should be accepted as a member's, from any address")]
    public void With_a_key_only_what_was_sealed_should_come_from_a_member()
    {
        var peers = Peers("akka.consensus.group-key = \"a text that only members know\"");
        peers.Add(Other, Elsewhere);
        var participant = new Core.RoleAddress(Role.Participant, Elsewhere + "/system/it");

        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, participant));
        Assert.Equal(Origin.Elsewhere, OriginOf(peers, Elsewhere, to: Core.RoleAddress.Acceptor(Other)));
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere, to: Receiver));
        Assert.Equal(Origin.ItsParticipant, OriginOf(peers, Elsewhere, participant, to: Receiver));
        peers.Disconnected(Elsewhere);
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere.WithPort(2), to: Receiver));
        Assert.Equal(Elsewhere.WithPort(2), peers.Find(Other));
    }

    [Fact(DisplayName = "A request that a voter forwards should not change the voter's address to the client's")]
    public void A_forwarded_request_should_not_move_the_voter()
    {
        var peers = Peers("akka.consensus.group-key = \"a text that only members know\"");
        peers.Add(Other, Elsewhere);
        var forwarded = new Packet(Core.RoleAddress.Proposer(Other), new StatusQuery(new ClientId("c"), 1)).Sealed(Receiver);

        peers.Senders.OriginOf(forwarded, ActorAt(Elsewhere.WithPort(2)), Receiver);

        Assert.Equal(Elsewhere, peers.Find(Other));
    }

    [Fact(DisplayName = "A client that replays a sealed response should not change the voter's address to its own")]
    public void A_replayed_answer_should_not_move_the_voter()
    {
        var peers = Peers("akka.consensus.group-key = \"a text that only members know\"");
        var client = Core.RoleAddress.Client(new ClientId("c"));
        peers.Add(Other, Elsewhere);

        var answer = Said(null).Sealed(client, Packet.FingerprintOf(Elsewhere));
        Assert.Equal(Origin.ItsVoter, peers.Senders.OriginOf(answer, ActorAt(Elsewhere.WithPort(2)), client));
        Assert.Equal(Elsewhere, peers.Find(Other));
    }

    [Fact(DisplayName = "With a key, clients should be given only an address at which the voter has sealed a message")]
    public void Clients_should_be_told_only_of_a_proven_address()
    {
        var (peers, impostor) = (Peers("akka.consensus.group-key = \"a text that only members know\""), Elsewhere.WithPort(2));
        var heartbeat = Said(null).Sealed(Receiver, Packet.FingerprintOf(Elsewhere));
        peers.Senders.OriginOf(heartbeat, ActorAt(Elsewhere), Receiver);

        peers.Add(Other, impostor);
        peers.Senders.OriginOf(heartbeat, ActorAt(impostor), Receiver);

        Assert.Equal($"{Elsewhere}", peers.Describe(new VoterStatus(Other, IsHeard: true, Location: null, IsMember: false)).Location);
    }

    [Fact(DisplayName = "Without a key, a node should refuse a message meant for the previous node at its address")]
    public void A_node_should_refuse_what_is_meant_for_its_predecessor()
    {
        var peers = Peers("akka.consensus.node-id = node-1");

        Assert.Equal(Origin.ItsVoter, OriginWhenFor(Self));
        Assert.Equal(Origin.Elsewhere, OriginWhenFor(new NodeId("node-0")));

        Origin OriginWhenFor(NodeId node) => peers.Senders.OriginOf(
            MessageCodec.ReadPacket(MessageCodec.Write(Said(null).For(Core.RoleAddress.Acceptor(node)))), ActorAt(Elsewhere), Receiver);
    }

    [Fact(DisplayName = "A node that has left the cluster and returns at another address should be refused without a warning")]
    public void A_successor_should_only_be_too_early()
    {
        var (peers, next) = (Peers("akka.consensus { node-id = node-1, election-timeout = 1m }"), Elsewhere.WithPort(2));
        peers.Add(Other, Elsewhere);
        Assert.False(peers.Senders.IsTooEarly(Said(null), ActorAt(next)));

        peers.Remove(Other, Elsewhere);

        Assert.Equal(Origin.Elsewhere, OriginOf(peers, next));
        Assert.True(peers.Senders.IsTooEarly(Said(null), ActorAt(next)));
        Assert.False(peers.Senders.IsTooEarly(new Packet(Core.RoleAddress.Proposer(Other), new Heartbeat()), ActorAt(next)));
        Assert.False(peers.Senders.IsTooEarly(Said(null), ActorAt(Elsewhere)));

        // A message in this node's own name, or while the former process still sends, is that of a copy.
        peers.Add(Self, Elsewhere);
        peers.Remove(Self, Elsewhere);
        Assert.False(peers.Senders.IsTooEarly(Said(Core.RoleAddress.Proposer(Self)), ActorAt(next)));
        Assert.Equal(Origin.ItsVoter, OriginOf(peers, Elsewhere));
        Assert.False(peers.Senders.IsTooEarly(Said(null), ActorAt(next)));
    }

    [Fact(DisplayName = "A closed connection should make the current voter suspect, not earlier nodes at its address")]
    public void A_closed_connection_should_name_the_present_voter()
    {
        var peers = Peers();
        foreach (var node in Enumerable.Range(0, 40).Select(i => new NodeId($"node-{i}")))
            peers.Add(node, Elsewhere);

        Assert.Equal(Other, peers.Disconnected(Elsewhere));
    }

    [Fact(DisplayName = "A removed node should also query voters that joined after its removal")]
    public void A_removed_node_should_ask_later_voters()
    {
        var (peers, later) = (Peers("akka.consensus.node-id = node-1"), new NodeId("node-5"));
        peers.Identity.Membership = peers.Identity.Membership with { Retired = [Self] };
        peers.Add(Other, Elsewhere);
        peers.Add(later, Elsewhere.WithPort(5));

        Assert.Contains(later, peers.Voters);
        Assert.Contains(5, new[] { peers.Any(Role.Proposer), peers.Any(Role.Proposer) }.Select(a => a!.Path.Address.Port));
    }

    private IActorRef ActorAt(NodeAddress address) =>
        ((ExtendedActorSystem)_system).Provider.ResolveActorRef(new RootActorPath(address) / "system" / "it");

    private Peers Peers(string config = "") => new((ExtendedActorSystem)_system,
        ConsensusSettings.Create(ConfigurationFactory.ParseString(config).WithFallback(_system.Settings.Config)
            .WithFallback(Consensus.DefaultConfig())))
    {
        Identity = { Membership = Core.Members.Membership.Founded([Other]) },
    };

    private static Packet Said(Core.RoleAddress? from) => new(from ?? Core.RoleAddress.Proposer(Other), new Heartbeat())
    {
        Stamp = Core.Members.Stamp.Of(Core.Members.Membership.Founded([Other])),
    };

    /// <summary>Returns the origin of a message from an actor of another process, optionally sealed for a recipient.</summary>
    private Origin OriginOf(Peers peers, NodeAddress at, Core.RoleAddress? from = null, Core.RoleAddress? to = null) =>
        peers.Senders.OriginOf(
        to is { } receiver ? Said(from).Sealed(receiver, Packet.FingerprintOf(at)) : Said(from), ActorAt(at), Receiver);

    private static bool IsMember(Peers peers, NodeId node) =>
        peers.Describe(new VoterStatus(node, IsHeard: true, Location: null, IsMember: false)).IsMember;
}
