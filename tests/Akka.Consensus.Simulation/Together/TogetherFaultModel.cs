using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Applications;
using Akka.Consensus.Simulation.Log.Runs;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Simulation.Together;

/// <summary>The faults that all parts tolerate together: no more than the least tolerant part does.</summary>
/// <param name="logs">The logs, with their applications.</param>
/// <param name="transactions">The plan for transactions.</param>
internal sealed class TogetherFaultModel(IReadOnlyList<Workloads> logs, TransactionsPlan transactions) : FaultModel(logs[0].Cluster.World)
{
    private readonly List<LogFaultModel> _logs = [.. logs.Select(l => new LogFaultModel(l.Cluster, l.Add))];

    public override IReadOnlyList<Node> Voters => _logs[0].Voters;

    public override int Quorum { get; } = transactions.Protocol == CommitProtocol.PaxosCommit
        ? Math.Max(logs[0].Cluster.Watch.Majority, transactions.Nodes - transactions.Failures) : transactions.Nodes;

    public override bool IsFounded => _logs.TrueForAll(l => l.IsFounded);

    public override bool MayForget => IsFounded && transactions.MayForget;

    public override Node? Leader => _logs.Select(l => l.Leader).FirstOrDefault(l => l is not null);

    public override long LongestClientPause => _logs[0].LongestClientPause;

    public override void Leave(Node node)
    {
        if (Voters.Contains(node))
            _logs.ForEach(l => l.Leave(node));
    }

    public override void Crashed(Process client, Prng random)
    {
        if (World.Nodes.FirstOrDefault(n => n.EmbeddedClients.Contains(client)) is { } host)
            CrashHost(host, random);
        else if (client is ClientProcess { Cluster: var log })
            _logs.First(l => l.Cluster == log).Crashed(client, random);
        else
            base.Crashed(client, random);
    }

    public override void Resuming(Process client) => _logs[0].Resuming(client);

    /// <summary>A client that runs in a node's process crashes together with the node.</summary>
    private void CrashHost(Node host, Prng random)
    {
        host.Crash();
        World.Schedule.After(random.Between(Schedule.Millisecond, World.Plan.DownMax), () =>
        {
            if (!World.Faults.IsOver)
                host.Start();
        });
    }
}
