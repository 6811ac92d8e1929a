using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Together;

/// <summary>Branches that runs should cover.</summary>
internal enum TogetherProbe
{
    NodeThatForgotWasKeptFromVoting,
    NodeOfANewGroupWasKeptFromVoting,
    CommittedUnderLocks,
    AbortedUnderLocks,
    LocksWereRefused,
    AbortedWhileLocksWereAcquired,
    LocksCameAfterTheAbort,
    LocksWereLostInDoubt,
    RecoveredInDoubtWithoutItsLocks,
    LocksOfTwoGroupsWereHeld,
}

/// <summary>Watches the parts of a run for the branches that <see cref="TogetherProbe"/> names.</summary>
internal sealed class TogetherProbes(World world, LockingParticipants participants) : Observer
{
    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is VotingStatus { IsAdmitted: false } && to.Role != Role.Proposer)
        {
            world.Probes.Hit(from.Node.HasForgotten
                ? TogetherProbe.NodeThatForgotWasKeptFromVoting : TogetherProbe.NodeOfANewGroupWasKeptFromVoting);
        }
    }

    public override void Recovered(RoleHost role)
    {
        if (participants.All.Any(p => p.Role == role) && ((ParticipantRole)role.Core!).Branches.Any(b => b.IsInDoubt))
            world.Probes.Hit(TogetherProbe.RecoveredInDoubtWithoutItsLocks);
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is Prepared { Transaction.Id: var id }
            && participants.All.Where(p => p.Owners.ContainsKey(id)).Select(p => p.Log).Distinct().Count() > 1)
            world.Probes.Hit(TogetherProbe.LocksOfTwoGroupsWereHeld);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is FinishBranch finish && participants.All.FirstOrDefault(p => p.Role == role)?.Holds(finish.Transaction.Id) == true)
            world.Probes.Hit(finish.Decision == Decision.Commit ? TogetherProbe.CommittedUnderLocks : TogetherProbe.AbortedUnderLocks);
    }
}
