using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// Sends queries to one node, and never to another in its place, so an answer shows what that node knows and can reach. Not thread-safe.
/// </summary>
internal sealed class NodeGateway(ActorSystem system, NodeAddress node)
{
    private readonly OutsideTransport? _outside = node == ((ExtendedActorSystem)system).Provider.DefaultAddress
        ? null
        : ClientTransports.Get(system).Transport as OutsideTransport;

    private readonly (ClientId Name, ClientSecret Secret) _self = ClientName.New();
    private long _last;

    /// <inheritdoc cref="Connections.FindProblem"/>
    public string? Problem => _outside?.Connections?.FindProblem(node);

    private IActorRef Gateway => _outside?.GatewayOf(node) ?? ((ExtendedActorSystem)system).Provider.ResolveActorRef(
        ActorPath.Parse(node + RolePaths.GatewayOf(Consensus.Get(system).Settings.Group)));

    /// <summary>Asks where commands have spent their time while this node led.</summary>
    /// <exception cref="AskTimeoutException">The node did not answer in time.</exception>
    public Task<LatencyReport> GetLatencyAsync(TimeSpan patience, CancellationToken stop) =>
        Gateway.Ask<LatencyReport>(new GetLatencyReport(), patience, stop);

    /// <summary>Asks once what the node knows about the group.</summary>
    /// <returns>Null if no answer arrived in time.</returns>
    public Task<StatusAnswer?> TryGetStatusAsync(TimeSpan patience, CancellationToken stop) =>
        TryAskAsync<StatusAnswer>((client, id) => new StatusQuery(client, id), patience, stop);

    /// <summary>Sends a query once.</summary>
    /// <returns>Null if no such answer arrived in time. The message may have been lost, so the query can be repeated.</returns>
    public async Task<T?> TryAskAsync<T>(Func<ClientId, long, ClientMessage> question, TimeSpan patience, CancellationToken stop)
        where T : class, IQueryAnswer
    {
        var asked = new Packet(Core.RoleAddress.Client(_self.Name), question(_self.Name, ++_last) with { Secret = _self.Secret });
        try
        {
            var answer = await (_outside?.Finder.Ask<Packet>(new ToNode(node, asked), patience, stop)
                ?? Gateway.Ask<Packet>(asked, patience, stop)).ConfigureAwait(false);
            return answer.Message as T;
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
