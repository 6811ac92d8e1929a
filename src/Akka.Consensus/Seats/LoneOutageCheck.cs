using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Seats;

/// <summary>
/// Stops a node whose hold on its seat has lapsed while other nodes have the database. It would stay a healthy member of the Akka cluster,
/// so its singletons and shards would neither get their leases nor move. If all nodes lack the database, they wait for it instead.
/// </summary>
/// <remarks>A node responds only while its own hold is valid. Stopping is always safe, because the group takes it for a crash.</remarks>
internal sealed class LoneOutageCheck(ExtendedActorSystem system, Consensus consensus, KeeperThread seat)
{
    private const int MaxAsked = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Returns when the node has stopped, for any reason.</summary>
    public async Task RunAsync()
    {
        await consensus.JournalOpened.ConfigureAwait(false);
        TimeSpan? aloneSince = null;
        while (!consensus.Failed.IsCompleted && !Watchdog.IsShuttingDown(system))
        {
            // A process without a client has no lease that could be stuck, and votes again when the database returns.
            var blocksClients = !seat.Hold.IsConfirmed && consensus.View.HasClient;
            aloneSince = blocksClients && await DoesAnyRespondAsync().ConfigureAwait(false) ? aloneSince ?? Clock.Now : null;

            // After an outage for all, the others may have the database back a little earlier.
            if (Clock.Now - aloneSince >= 2 * consensus.Settings.Seats.Times.Patience && !seat.Hold.IsConfirmed)
            {
                seat.Lose(new JournalException("This process did not reach the database for akka.consensus.seats.takeover-wait, "
                    + $"although other replicas do. Check its connection, and restart it. {seat.Problem}"));
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }

    private async Task<bool> DoesAnyRespondAsync()
    {
        var peers = consensus.Peers;
        var others = peers.Members.Except(peers.MembersWithoutNode).Except(peers.Unreachable)
            .Where(address => address != system.Provider.DefaultAddress).Shuffle().Take(MaxAsked);
        return (await Task.WhenAll(others.Select(DoesRespondAsync)).ConfigureAwait(false)).Contains(true);
    }

    /// <summary>It bypasses the <see cref="Routes"/>, which send nothing without a hold.</summary>
    private async Task<bool> DoesRespondAsync(NodeAddress node)
    {
        var (client, secret) = ClientName.New();
        var query = new Packet(RoleAddress.Client(client), new StatusQuery(client, 1) { Secret = secret });
        var gateway = system.Provider.ResolveActorRef(ActorPath.Parse(node + RolePaths.GatewayOf(consensus.Settings.Group)));
        try
        {
            return (await gateway.Ask<Packet>(query, 2 * Interval).ConfigureAwait(false)).Message is StatusAnswer;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }
}
