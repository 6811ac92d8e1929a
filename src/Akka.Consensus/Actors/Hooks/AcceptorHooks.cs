using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>The hooks of an acceptor: records how far the log is chosen and who the members are, and logs this node's part.</summary>
internal sealed class AcceptorHooks(Acceptor acceptor, Consensus consensus, Action retire, ILoggingAdapter log) : RoleHooks
{
    // The first voters do not start at the same moment.
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(3);

    private readonly Episode _unadmitted = new();
    private bool _isSuperseded;
    private bool _isRemoved;
    private bool _hasWarnedOfBootstrap;

    /// <summary>A node that publishes no membership has no stamp, and so exchanges no message with other nodes.</summary>
    public override void Started()
    {
        consensus.Peers.Identity.WasRestoredHere = RestoredMark.Exists(consensus.Settings.DataDirectory, acceptor.Membership.Group);
        if (SupersededMark.Read(consensus.Settings.DataDirectory, acceptor.Membership.Group) is not { } reason)
        {
            Publish();
            return;
        }

        _isSuperseded = true;
        log.Error("{0}", reason);
        consensus.Fail(reason);
    }

    public override void AfterStep()
    {
        consensus.View.Committed = acceptor.Committed.Value;
        var hasChanged = !ReferenceEquals(consensus.Peers.Identity.Membership, acceptor.Membership)
            || (!acceptor.Membership.IsKnown && acceptor.IsRemoved != _isRemoved);
        if (hasChanged && !_isSuperseded)
            Publish();
    }

    public override void Ticked(TimeSpan now)
    {
        if (!consensus.Setup.ManagesMembers && !_isRemoved)
            WatchAdmission(acceptor.VotingPermission, now);
    }

    /// <summary>Logs why a node with a new journal does not vote.</summary>
    private void WatchAdmission(VotingPermission admission, TimeSpan now)
    {
        var (settings, id) = (consensus.Settings, consensus.Settings.NodeId);
        if (admission.IsAdmitted && _unadmitted.IsReported)
            log.Info(settings.Join ? "This node was added to the group."
                : "Every voter has recorded this node's journal. This node now votes.");
        var (reason, patience) = admission switch
        {
            { IsAdmitted: true } => (null, TimeSpan.Zero),
            { MismatchReportedBy: { } by } => ($"{id} does not vote, because the journal in {settings.DataDirectory} is not the one that "
                + $"{by} has on record for this voter. If the original journal still exists, stop this node and restore it. Otherwise "
                + $"start a node with --join, a new id and an empty data directory, then run `akka-consensus members replace {id} "
                + "--with ID`.", TimeSpan.Zero),
            _ when !admission.Missing.Any() =>
                ($"This node is waiting to be added to the group. Run `akka-consensus members add {id}`.", TimeSpan.Zero),
            _ => ("A new group starts after each of its voters has been started once. Still waiting for: "
                + $"{string.Join(", ", admission.Missing)}.", StartPatience),
        };
        if (!_unadmitted.IsDue(now, reason, patience))
            return;
        if (admission.MismatchReportedBy is null)
            log.Info("{0}", reason);
        else
            log.Error("{0}", reason);
    }

    private void Publish()
    {
        var (before, after, self) = (consensus.Peers.Identity.Membership, acceptor.Membership, consensus.Settings.NodeId);
        consensus.Peers.Identity.Membership = after;
        consensus.Setup.StatusChanged();
        if (after.Configuration != before.Configuration)
            log.Info("The voters of configuration {0} are {1}.", after.Configuration, string.Join(", ", after.Voters));
        var maps = consensus.Settings.FounderMaps;
        if (maps.HoldersAmong(before.Voters.Except(after.Voters), before) is [_, ..] holders)
            log.Warning("One of the initial voters is being removed. {0}", maps.DescribeLoss(holders));
        WarnOfBootstrap(after);
        _isRemoved = acceptor.IsRemoved;
        if (_isRemoved && consensus.Setup.ManagesMembers)
            retire();
        else if (_isRemoved)
            log.Warning("{0} was removed from the group and can be stopped. Its id cannot be reused.", self);
        else if (after.Find(self)?.Role == MemberRole.Learner && before.Find(self)?.Role != MemberRole.Learner)
            log.Info("This node is a learner. It keeps a copy of the log, but does not vote.");
    }

    private void WarnOfBootstrap(Membership membership)
    {
        if (_hasWarnedOfBootstrap || consensus.Setup.FindBootstrapRisk(membership) is not { } risk)
            return;
        _hasWarnedOfBootstrap = true;
        log.Warning("{0}", risk);
    }
}
