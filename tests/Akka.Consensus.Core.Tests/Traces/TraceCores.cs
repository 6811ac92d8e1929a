using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Checks;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The product's own cores, without what is drawn at random in earnest: journals have the numbers 1, 2 and so on.</summary>
internal sealed class TraceCores : LogCores
{
    private long _lastJournal;

    /// <summary>A log whose rules are judged as in any simulation.</summary>
    public static LogCluster NewCluster(World world, IReadOnlyList<Node> nodes, GroupSettings settings, bool isNew)
    {
        var plan = new LogPlan
        {
            Faults = world.Plan,
            Nodes = nodes.Count,
            Clients = 0,
            Locks = 0,
            Group = settings,
            IsNewGroup = isNew,
            Client = new ClientSettings(),
            Limits = TableLimits.Standard,
            ThinkMax = 0,
            HoldMax = 0,
            BurstMax = 0,

            // Some open sessions that nobody answers.
            Strangers = 1,
        };
        var cluster = new LogCluster(world, plan, new TraceCores(), nodes);

        // Here each client has a time to live of its own, and a whole disk is set back with its mark, as no simulation does it.
        cluster.Watch.Add(LogChecks.All(cluster.Watch).Where(c => c.Id is not ("L5" or "amnesia")));
        return cluster;
    }

    /// <inheritdoc/>
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        base.NewAcceptor(self, quorum, settings, ++_lastJournal);

    /// <inheritdoc/>
    public override Backoff NewBackoff(ClientSettings settings, ulong seed) => new(settings, seed: 1);
}
