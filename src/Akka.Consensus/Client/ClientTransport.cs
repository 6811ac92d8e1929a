using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>Sends a client's messages to the voters.</summary>
internal interface IClientTransport
{
    /// <summary>
    /// Sends to a role of the given node, or of any node. A message that cannot be sent is dropped; the client resends it.
    /// </summary>
    void Send(RoleAddress target, Packet packet, IActorRef sender);

    /// <summary>Whether an answer comes from a voter, as far as can be determined.</summary>
    /// <param name="packet">The answer.</param>
    /// <param name="sender">Its sender, according to Akka.</param>
    /// <param name="self">The client that received it.</param>
    bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self);

    /// <summary>The connection to an address was closed. Messages for any node avoid it for a while.</summary>
    /// <returns>The voter at that address; null if none is known.</returns>
    NodeId? Disconnected(Address address) => null;

    /// <summary>The learner in this process, which answers its reads that need no leader; null if there is none.</summary>
    NodeId? LocalLearner => null;

    /// <summary>The epoch of the newest group that has answered. It rises with a restore or recovery.</summary>
    int Epoch => Stamp?.Epoch ?? 0;

    /// <summary>The stamp of that group; null if none has answered.</summary>
    Core.Members.Stamp? Stamp => null;
}

/// <summary>The transport between an ActorSystem and the voters, shared by all its clients.</summary>
internal sealed class ClientTransports : IExtension
{
    private ClientTransports(IClientTransport transport) => Transport = transport;

    public IClientTransport Transport { get; }

    /// <summary>Gets the transport of an ActorSystem.</summary>
    /// <exception cref="ConsensusConfigurationException">
    /// The ActorSystem is not a member of a cluster, and no contact points are configured.
    /// </exception>
    public static ClientTransports Get(ActorSystem system) => SystemExtension<ClientTransports>.Of(system, Create);

    private static ClientTransports Create(ExtendedActorSystem system)
    {
        var consensus = Consensus.Get(system);
        var settings = consensus.Settings;
        consensus.View.HasClient = true;
        if (!settings.IsOutside)
        {
            return system.Settings.HasCluster
                ? new ClientTransports(new MemberTransport(consensus.Peers, settings, text => system.ConsensusLog().Error("{0}", text)))
                : throw new ConsensusConfigurationException(
                    "This ActorSystem is not a member of a cluster. "
                    + "Set akka.consensus.client.contact-points to the addresses of some voters.");
        }

        var transport = new OutsideTransport(system, settings);
        transport.Finder = system.SystemActorOf(
            Props.Create(() => new VoterFinder(transport)).WithDispatcher("akka.consensus.dispatcher"), "consensus-contact");
        return new ClientTransports(transport);
    }
}
