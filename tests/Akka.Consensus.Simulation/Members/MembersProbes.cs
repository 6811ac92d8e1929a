using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The branches that some run of a campaign must reach.</summary>
internal enum MembersProbe
{
    VoterWasAdded,
    VoterWasRemoved,
    VoterWasReplaced,
    AllVotersWereReplacedAtOnce,
    ChangeWasCancelled,
    SecondChangeWasRefused,
    WipedMemberWasRemoved,
    LaterLeaderAdoptedAStopSign,
    SnapshotCarriedAStopSign,
    VotesWereCopied,
    BackupWasRestored,
    SurvivorWasRecovered,
    LostVolumeWasHealed,
    VoterBecameALearner,
    FormerVoterVotedAgain,
    ClientsMetAnotherGroup,
    PledgeWasGivenUp,
    NewcomerWasToldOfItsRemoval,
    MajorityMovedToNewNames,
}

/// <summary>Counts the probes that the nodes and the log show.</summary>
internal sealed class MembersProbes(MembersCluster cluster) : Observer
{
    public void Changed(Membership before)
    {
        var after = cluster.Membership;
        var (added, removed) = (after.Voters.Except(before.Voters).Count(), before.Voters.Except(after.Voters).Count());
        Hit(MembersProbe.VoterWasAdded, added > removed);
        Hit(MembersProbe.VoterWasRemoved, added < removed);
        Hit(MembersProbe.VoterWasReplaced, added > 0 && removed > 0);
        Hit(MembersProbe.AllVotersWereReplacedAtOnce, removed == before.Voters.Length && removed > 1);
        Hit(MembersProbe.ChangeWasCancelled, !before.Target.IsEmpty && !after.IsChanging);
        Hit(MembersProbe.WipedMemberWasRemoved, after.Retired.Except(before.Retired).Any(id => cluster.NodeOf(id).HasForgotten));
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        Hit(MembersProbe.LaterLeaderAdoptedAStopSign,
            to.Address.Role == Role.Proposer && message is Fetched { Entries: [.., Reconfigure { IsStopSign: true }] });
        Hit(MembersProbe.SnapshotCarriedAStopSign, message is Snapshotted saved && to.Core is Core.MultiPaxos.Acceptor acceptor
            && saved.Index > acceptor.Last && saved.Membership?.Configuration > acceptor.Membership.Configuration);
    }

    public override void BecameDurable(RoleHost role, IEvent change) => Hit(MembersProbe.VotesWereCopied, change is VotesCopied);

    private void Hit(MembersProbe probe, bool isHit)
    {
        if (isHit)
            cluster.World.Probes.Hit(probe);
    }
}
