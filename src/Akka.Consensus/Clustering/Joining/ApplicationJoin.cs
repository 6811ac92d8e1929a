using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>How an application with our downing provider comes to its Akka cluster. Used once.</summary>
internal sealed class ApplicationJoin(ExtendedActorSystem system, Cluster.Cluster cluster, bool areSeedsDeferred)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongStart = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongJoin = TimeSpan.FromMinutes(1);

    // Enough to meet running nodes.
    private static readonly TimeSpan ShortSearch = TimeSpan.FromSeconds(3);

    // Without a quorum no singleton can run, so a node of an existing group loses little by waiting for one.
    private TimeSpan LongSearch => 3 * cluster.Settings.SeedNodeTimeout;

    /// <summary>Returns when this node has joined or has stopped. Never throws.</summary>
    public async Task RunAsync()
    {
        try
        {
            await (OtherWayOfJoining(system.Settings.Config) is { } way ? WatchAsync(way) : JoinAsync()).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            if (!Watchdog.IsShuttingDown(system))
                system.ConsensusLog().Error("This node cannot join an Akka cluster. {0}", failure.Message);
        }
    }

    /// <summary>How the application joins its cluster; null if it leaves that to the log.</summary>
    private string? OtherWayOfJoining(Config config)
    {
        if (config.GetStringList("akka.cluster.seed-nodes", []).Count > 0 && !areSeedsDeferred)
            return "its seed nodes";
        if (config.GetStringList("akka.consensus.seed-nodes", []).Count > 0)
            return null;
        if (BootstrapSettings.AreIn(config))
            return "Cluster Bootstrap";
        if (NodeSetup.Of(config).PeerSource is not null || config.GetString("akka.consensus.environment", "") != "")
            return null;
        return config.GetBoolean("akka.consensus.development")
            ? "WithConsensusForDevelopment"
            : "the application's own call of Cluster.Join";
    }

    private async Task WatchAsync(string way)
    {
        system.ConsensusLog().Info("This node joins the Akka cluster through {0}.", way);
        if (system.Settings.Config.GetStringList("akka.consensus.seed-nodes", []).Count > 0)
        {
            system.ConsensusLog().Warning("Akka asks its seed nodes before the log is read, so the first one may form a second cluster. "
                + "Leave akka.cluster.seed-nodes empty, and list them only in akka.consensus.seed-nodes.");
        }

        await Task.Delay(LongJoin).ConfigureAwait(false);
        if (cluster is { IsTerminated: false, SelfMember.Status: Cluster.MemberStatus.Removed })
        {
            system.ConsensusLog().Warning("This node has not joined an Akka cluster through {0}. To let the log form the cluster, "
                + "set akka.consensus.peers, or akka.consensus.environment with contact points, and configure neither seed nodes nor "
                + "Cluster Bootstrap.", way);
        }
    }

    private async Task JoinAsync()
    {
        // The cluster starts before the ActorSystem is complete, and the application may prepare something before consensus starts.
        await ConsensusStart.Of(system).Ended.WaitAsync(LongStart).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var (consensus, joiner, log) = (Consensus.Get(system), new ClusterJoiner(system, askedByAkka: []), system.ConsensusLog());
        var settings = consensus.Settings;
        _ = Locks.Witness.SessionRecorder.Of(system);
        if (consensus.Peers.Identity.IsDrill)
            return;

        // A node cannot recognize another group before it has read its own from the journal.
        while (joiner.IsOutside && consensus is { IsVoter: true, Peers.Identity.Stamp: null, Failed.IsCompleted: false })
            await Task.Delay(Pause).ConfigureAwait(false);
        if (!consensus.IsVoter && !settings.PeerNames.IsEmpty)
            PeerSearch.Start(system, settings.PeerNames, consensus.Peers, isNeeded: () => joiner.IsOutside);
        MemberState.Of(system).JoinsThroughLog = settings.SeedNodes.IsEmpty;

        // Any other process may need the cluster to find the voters.
        if (settings.SeedNodes.IsEmpty && (consensus.IsVoter || settings.Environment.Length > 0))
            await JoinDelay.WaitAsync(system).ConfigureAwait(false);
        if (Watchdog.IsShuttingDown(system))
            return;
        if (!settings.SeedNodes.IsEmpty)
        {
            var readsLog = consensus.IsVoter || settings.Environment.Length > 0;
            log.Info("This node joins the Akka cluster through {0}its seed nodes.",
                readsLog ? "the log, or else " : settings.PeerNames.IsEmpty ? "" : "its peers, or else ");
            await JoinBeforeSeedsAsync(consensus, joiner).ConfigureAwait(false);
        }
        else if (settings.Environment.Length > 0)
        {
            log.Info("This node joins or forms the Akka cluster '{0}' through the log.", ClusterName.Of(system));
            await JoinEnvironmentAsync(joiner).ConfigureAwait(false);
        }
        else
        {
            log.Info("This node joins or forms the Akka cluster through {0} and the log.", settings.Setup.PeerSource);
            await new ClusterFormation(system, line => log.Info("{0}", line)).RunAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>A seed node may have formed a second cluster, and the first one forms another if the responses are slow.</summary>
    private async Task JoinBeforeSeedsAsync(Consensus consensus, ClusterJoiner joiner)
    {
        var (settings, peers, searching) = (consensus.Settings, consensus.Peers, Stopwatch.StartNew());
        var otherSeeds = settings.SeedNodes.Remove(cluster.SelfAddress);
        while (joiner.IsOutside)
        {
            joiner.Targets.Refresh(otherSeeds);
            var hasLog = (consensus.IsVoter && !Migration.KnowsNoGroup(consensus)) || settings.Environment.Length > 0;
            var registered = hasLog ? await joiner.FindRegisteredAsync(MayRun).ConfigureAwait(false) : null;
            var nodes = peers.Places.Union(peers.Discovery.Found.Addresses).Where(node => node != cluster.SelfAddress);
            if (registered is [_, ..])
            {
                joiner.Join(registered);
                searching.Restart();
            }
            else if (registered is null && searching.Elapsed < PatienceOf(consensus, hasLog))
            {
                // Voters with new addresses may find each other only in the seeds' cluster. So only forming one waits for the quorum.
                joiner.Join(hasLog ? nodes.Union(otherSeeds) : nodes);
            }
            else if (registered is [] && settings.SeedNodes.All(joiner.Targets.IsForeign))
            {
                await joiner.FormUnlessRegisteredAsync(Announce, findMayRun: null, CancellationToken.None).ConfigureAwait(false);
            }
            else
            {
                joiner.UseSeeds([.. settings.SeedNodes.Union(nodes)]);
            }

            await Task.Delay(Pause).ConfigureAwait(false);
        }

        // After a cold start, the locks of the former processes last for another time to live.
        bool MayRun(Registration member, Address address)
        {
            if (address == cluster.SelfAddress || (member.Node is { } node && HasMoved(node, address)))
                return false;
            joiner.Targets.Refresh([address]);
            return !joiner.Targets.IsOutside(address);
        }

        bool HasMoved(Core.NodeId node, Address from) => node == settings.NodeId || peers.Book.IsHeardElsewhere(Clock.Now, node, from);
    }

    /// <summary>Voters that know only this seed's address can elect it if it votes. Otherwise they need its cluster to meet.</summary>
    private TimeSpan PatienceOf(Consensus consensus, bool hasLog)
    {
        var settings = consensus.Settings;
        var votes = consensus.Peers.Identity.Membership.IsVoter(settings.NodeId);
        if (hasLog && (votes || settings.Setup.PeerSource is not null || settings.Environment.Length > 0))
            return LongSearch;
        return consensus.IsVoter || !settings.PeerNames.IsEmpty ? ShortSearch : TimeSpan.Zero;
    }

    private async Task JoinEnvironmentAsync(ClusterJoiner joiner)
    {
        while (joiner.IsOutside)
        {
            var registered = await joiner.FindRegisteredAsync().ConfigureAwait(false);
            joiner.Join(registered ?? []);
            if (registered is []
                && await joiner.FormUnlessRegisteredAsync(Announce, findMayRun: null, CancellationToken.None).ConfigureAwait(false))
                return;
            await Task.Delay(Pause).ConfigureAwait(false);
        }
    }

    private void Announce() => system.ConsensusLog().Info("The log knows no member, so this node forms the Akka cluster.");
}
