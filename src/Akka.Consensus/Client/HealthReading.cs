using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;

namespace Akka.Consensus.Client;

/// <summary>Reads health from the answers of nodes, also from those of earlier releases, and puts it into words.</summary>
internal static class HealthReading
{
    /// <summary>The health of a voter.</summary>
    public static MemberHealth HealthOf(this StatusAnswer status, VoterStatus voter) =>
        voter.Health ?? HealthMonitor.WithoutVerdict(voter.IsHeard, hasOlderLeader: status.IsLeaderHeard);

    /// <summary>The health of the node that answered.</summary>
    public static MemberHealth OwnHealth(this StatusAnswer status) => status.Health
        ?? (status.Voters.FirstOrDefault(v => v.Node == status.Node) is { IsHeard: true } own
            ? status.HealthOf(own)
            : MemberHealth.NotAdmitted);

    /// <summary>The health of a member.</summary>
    public static MemberHealth HealthOf(MemberProgress member) =>
        member.Health ?? HealthMonitor.WithoutVerdict(member.IsHeard, hasOlderLeader: true);

    /// <summary>How many more voters may fail.</summary>
    public static int ToleratedFailures(this StatusAnswer status) =>
        HealthMonitor.ToleratedFailures([.. status.Voters.Select(status.HealthOf)]);

    /// <summary>A clause that says how many more voters may fail.</summary>
    public static string Tolerance(int failures) => failures switch
    {
        0 => "the group bears no further failure",
        1 => "the group bears 1 more failure",
        _ => $"the group bears {failures} more failures",
    };

    /// <summary>A clause that says why a node that answers is not healthy, and what to do.</summary>
    public static string Fault(MemberHealth health) => health switch
    {
        MemberHealth.NotAdmitted => "it answers, and does not vote: its log says for whom it waits, or why it may not",
        MemberHealth.NotVoting => "it answers, and does not vote: it is still catching up, or its journal fails and its log says why",
        MemberHealth.NotApplying => "it answers, and does not apply the log: it is still catching up, or its log says what it lacks",
        MemberHealth.Silent => "the leader does not hear it: check that the leader can connect to its address",
        _ => "no leader has confirmed that it takes part; if that lasts, the nodes' logs say why",
    };
}
