using Akka.Consensus.Core.Leader;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Runs;

/// <summary>
/// The allowed effects of a failure detector in a healthy group. First every node repeatedly suspects every other one, and the leader must
/// stay. Then the leader dies, and another node must lead before an election timeout has passed.
/// </summary>
internal static class Suspicions
{
    public const string Harmless = "false suspicions depose no leader";
    public const string Successor = "a suspected leader that is dead is replaced within E/8 and five heartbeats";

    private const int Rounds = 20;
    private const int PauseRounds = 3;
    private const long Heartbeat = 100 * Schedule.Millisecond;

    public static void Demand(LogCluster cluster, Recovery recovery, IReadOnlyList<Voter> healthy)
    {
        var world = cluster.World;
        if (world.IsExcused(Excuse.PartitionIsPartial, world.Conditions.IsPartitioned)
            || world.IsExcused(Excuse.VoterMustRestart, healthy.Any(Departure.WillStop))
            || world.IsExcused(Excuse.VoterClockIsOutsideTheBound, healthy.Any(n => Math.Abs(n.Node.Clock.Drift) > world.Plan.Drift)))
            return;

        // The last change of leader must be known everywhere.
        var election = (long)cluster.Plan.Group.ElectionTimeout.TotalMicroseconds;
        world.PassUntil(world.Schedule.Now + election);
        if (healthy.FirstOrDefault(recovery.IsLeader) is not { } leader)
            return;
        var ballot = leader.ProposerCore!.Leader;
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var voter in healthy)
                SuspectEverywhere(healthy, voter);
            world.PassUntil(world.Schedule.Now + world.Random.Between(1, Heartbeat / 2));
        }

        // A leader that pauses for less than the grace period must stay too.
        for (var round = 0; round < PauseRounds; round++)
        {
            world.PassUntil(world.Schedule.Now + world.Random.Between(Heartbeat, 2 * Heartbeat));
            leader.Node.Pause();
            SuspectEverywhere(healthy.Where(n => n != leader), leader);
            world.PassUntil(world.Schedule.Now + election / 16);
            leader.Node.Resume();
        }

        world.PassUntil(world.Schedule.Now + Heartbeat);
        world.Liveness.Demand(Harmless, 0, () => healthy.All(n => !(n.ProposerCore?.Leader > ballot)));

        var others = healthy.Where(n => n != leader && n.AcceptorCore is { VotingPermission.IsAdmitted: true }).ToList();
        var areTooFew = others.Count < Math.Max(cluster.Quorum.Phase1, cluster.Quorum.Phase2);
        if (world.IsExcused(Excuse.NoOtherVoterCanLead, areTooFew || !others.Any(Departure.MayLead)))
            return;

        // A connection closes after its last message.
        leader.Node.Crash();
        world.Conditions.CutOff(leader.Number);
        SuspectEverywhere(others, leader);
        recovery.Demand(Successor, election / 8 + 5 * Heartbeat, () => others.Any(recovery.IsLeader));
    }

    private static void SuspectEverywhere(IEnumerable<Voter> voters, Voter suspected)
    {
        foreach (var voter in voters)
            voter.Proposer.Call<LeaderRole>((core, now, effects) => core.Suspect(now, suspected.Id, effects));
    }
}
