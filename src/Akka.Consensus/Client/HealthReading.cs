using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;

namespace Akka.Consensus.Client;

/// <summary>Reads health from the answers of nodes, and puts it into words.</summary>
internal static class HealthReading
{
    /// <summary>How many more voters may fail.</summary>
    public static int ToleratedFailures(this StatusAnswer status) =>
        HealthMonitor.ToleratedFailures([.. status.Voters.Select(voter => voter.Health)]);

    /// <summary>A clause that says how many more voters may fail.</summary>
    public static string Tolerance(int failures) => failures switch
    {
        0 => "the group cannot tolerate another failure",
        1 => "the group can tolerate 1 more failure",
        _ => $"the group can tolerate {failures} more failures",
    };

    /// <summary>The same as a sentence.</summary>
    public static string ToleranceSentence(int failures) => $"T{Tolerance(failures)[1..]}.";

    /// <summary>Sentences that say why a node that answers is not healthy, and what to do.</summary>
    public static string Fault(MemberHealth health) => health switch
    {
        MemberHealth.NotAdmitted => "The node is reachable, but is not admitted as a voter. See its log.",
        MemberHealth.NotVoting => "The node is reachable, but does not vote. It is still catching up, an unresponsive voter has yet to be "
            + "replaced, or its journal is failing. See its log.",
        MemberHealth.NotApplying => "The node is reachable, but does not apply new entries. If it is not just catching up, see its log.",
        MemberHealth.Silent => "The leader cannot reach the node. Check that the leader can connect to the node's address.",
        _ => "No leader has confirmed that the node participates. If this persists, see the nodes' logs.",
    };
}
