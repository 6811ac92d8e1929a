using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Checks;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The production cores without real randomness: journals are numbered 1, 2 and so on.</summary>
internal sealed class TraceCores : LogCores
{
    private long _lastJournal;

    /// <summary>A log cluster that is checked by the simulation's oracles.</summary>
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

            // Some clients outside the trace open sessions and get no answer.
            Attackers = 1,
        };
        var cluster = new LogCluster(world, plan, new TraceCores(), nodes);

        // Unlike in a simulation, each client has its own time to live, and a disk is rolled back together with its mark.
        cluster.Watch.Add(LogChecks.All(cluster.Watch).Where(c => c.Id is not ("L5" or "amnesia")));
        return cluster;
    }

    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        base.NewAcceptor(self, quorum, settings, ++_lastJournal);

    public override Backoff NewBackoff(ClientSettings settings, ulong seed) => new(settings, seed: 1);
}
