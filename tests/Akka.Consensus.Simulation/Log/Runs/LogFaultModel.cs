using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>The faults that a replicated log tolerates: the loss of all but a quorum of its voters, once they know each other.</summary>
/// <param name="cluster">The log.</param>
/// <param name="addClient">Replaces a client that has died: under the same name, or under a new one for null.</param>
internal sealed class LogFaultModel(LogCluster cluster, Action<ClientProcess?> addClient) : FaultModel(cluster.World)
{
    public LogCluster Cluster => cluster;

    public override IReadOnlyList<Node> Voters { get; } = [.. cluster.Voters.Select(v => v.Node)];

    public override int Quorum { get; } = Math.Max(cluster.Quorum.Phase1, cluster.Quorum.Phase2);

    public override bool IsFounded => cluster.IsFounded;

    public override Node? Leader => cluster.Voters.FirstOrDefault(v => v.ProposerCore is { IsEstablished: true })?.Node;

    public override long LongestClientPause { get; } = (long)(2 * cluster.Plan.Client.SessionTimeToLive.TotalMicroseconds);

    public override void Leave(Node node) => cluster.Voters[node.Number].Leave();

    public override void Crashed(Process client, Prng random) => addClient(random.Percent(40) ? (ClientProcess)client : null);

    public override void Resuming(Process client)
    {
        if (client is ClientProcess { IsPaused: true, Holds.Count: > 0, IsPastDeadline: true })
            World.Probes.Hit(LogProbe.ClientWokeUpPastItsDeadline);
    }
}
