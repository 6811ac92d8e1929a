using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// Liveness when the leader's learner stays down and a quorum is healthy: another node leads. A leader needs its learner to answer,
/// so this one would let every session expire although the clients are alive. Applies only if another node can lead.
/// </summary>
internal static class LearnerLoss
{
    public const string Successor = "a leader whose learner stays down is replaced within 7E";

    private const string Name = "lock of the mute";

    public static void Demand(LogCluster cluster, Recovery recovery, IReadOnlyList<Voter> healthy)
    {
        var leader = cluster.Voters.FirstOrDefault(recovery.IsLeader);
        if (leader is null
            || cluster.World.IsExcused(Excuse.NoOtherVoterCanLead, !healthy.Any(n => n != leader && Departure.MayLead(n))))
            return;
        leader.Learner.Crash();
        cluster.World.Trace.Note(leader.Learner.Name, "stays down");
        Recovery.RetryUntilGranted(cluster.AddClient(), Name, 1);
        recovery.Demand(Successor, 7 * Recovery.BySlowestClock(cluster.Plan.Patience, cluster.Plan.Faults.WidestDrift),
            () => cluster.Voters.Any(n => n != leader && recovery.IsLeader(n)));
    }
}
