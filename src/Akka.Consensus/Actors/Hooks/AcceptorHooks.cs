using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>The hooks of an acceptor: records how far the log is chosen and who the members are, and logs this node's part.</summary>
internal sealed class AcceptorHooks(Acceptor acceptor, Consensus consensus, ILoggingAdapter log) : RoleHooks
{
    private readonly AdmissionWatch _admission = new(consensus.Settings, log);

    public override void Started() => Publish();

    public override void AfterStep()
    {
        consensus.View.Committed = acceptor.Committed.Value;
        if (!ReferenceEquals(consensus.Peers.Identity.Membership, acceptor.Membership))
            Publish();
    }

    public override void Ticked(TimeSpan now)
    {
        if (consensus.Settings.Name.Length == 0)
            _admission.Watch(acceptor.Admission, now);
    }

    private void Publish()
    {
        var (before, after, self) = (consensus.Peers.Identity.Membership, acceptor.Membership, consensus.Settings.NodeId);
        consensus.Peers.Identity.Membership = after;
        if (after.Configuration != before.Configuration)
            log.Info("the voters of configuration {0} are {1}", after.Configuration, string.Join(", ", after.Voters));
        var maps = consensus.Settings.FounderMaps;
        if (maps.HoldersAmong(before.Voters.Except(after.Voters), before) is [_, ..] holders)
            log.Warning("a founder is removed: {0}", maps.DescribeLoss(holders));
        if (consensus.Settings.Name.Length > 0 && after.IsKnown && after.Find(self) is null)
            GiveUpId();
        else if (after.Retired.Contains(self))
            log.Warning("{0} was removed from the group, and may be stopped. Its id cannot be used again", self);
        else if (after.Find(self)?.Role == MemberRole.Learner && before.Find(self)?.Role != MemberRole.Learner)
            log.Info("this node is a learner: it keeps a copy of the log, and does not vote");
    }

    /// <summary>The id is a part of the cluster's roles, so a new one needs a new ActorSystem.</summary>
    private void GiveUpId()
    {
        NodeIdentity.MarkRemoved(consensus.Settings.DataDirectory, consensus.Settings.NodeId);
        var reason = $"{consensus.Settings.NodeId} was removed from the group. Restart this process, and it joins again under a new id";
        log.Warning("{0}", reason);
        consensus.Fail(reason);
    }
}
