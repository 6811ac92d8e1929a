using System.Collections.Immutable;

namespace Akka.Consensus.Core.Members;

/// <summary>The voters of a group with seats. They follow the replicas down to one and back, and their number is always odd.</summary>
/// <remarks>
/// On disks, one voter would be the only copy of the state. With seats the database keeps the journal, so one voter costs only a longer
/// wait if it crashes. In return, a single replica can start again after all have stopped.
/// <para>If too many nodes stop gracefully to leave a quorum, the leader first makes one node the only voter. A crash never has that
/// effect.</para>
/// </remarks>
/// <param name="leader">This node. The policy is applied only while it leads.</param>
/// <param name="fewest">The configured number of voters, which is odd.</param>
/// <param name="most">The number to which the voters grow, two at a time, if there are enough nodes.</param>
internal class SeatVoterPolicy(NodeId leader, int fewest, int most) : VoterPolicy(fewest, most)
{
    public override ImmutableArray<NodeId>? Replace(List<Candidate> voters, List<Candidate> spares)
    {
        if (base.Replace(voters, spares) is { } next)
            return next;
        var staying = voters.FindAll(voter => voter.IsAvailable);

        // Only an announced stop shrinks the voters to one. After a crash, a majority is still running, or no change is possible.
        var stopping = voters.FindAll(voter => voter.Availability == Availability.Stopping);
        if (stopping.Count == 0 || staying.Count + spares.Count > 1)
            return null;

        // The sole voter must run until the change is complete.
        var last = staying.Concat(spares).FirstOrDefault() ?? stopping.MinBy(voter => (voter.StoppedEarlier, voter.Id != leader))!;
        return IfChanged(voters, [last]);
    }

    protected override int StepTowards(int wanted, int voters, int spares) =>
        wanted < voters ? voters - 2 : voters + Math.Min(wanted - voters, spares) / 2 * 2;
}
