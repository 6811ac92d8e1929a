using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Administration;

/// <summary>
/// Takes the steps of a change of members while this node leads: see <see cref="Membership"/>. The plan
/// is in the log, so any leader completes a change that another has begun. Not thread-safe.
/// </summary>
internal class Reconfigurer(NodeId self, LeaderRole leader, GroupSettings settings)
{
    private Membership? _applied;
    private MemberMonitor? _monitor;
    private long _proposed;

    /// <summary>Whether this node would found a group alone if it lost its disk. Its group must not grow, or there could be two.</summary>
    public bool IsSoleFounder { get; set; }

    /// <summary>The maps that lose a copy with a founder.</summary>
    public FounderMaps Maps { get; set; } = FounderMaps.None;

    /// <summary>Decides the changes that no operator asks for.</summary>
    public Autopilot Autopilot { get; set; } = new(Roster.OfFixedIds(self, settings.ElectionTimeout), settings);

    /// <summary>The newest membership that this node knows. While it serves as the leader, there is no newer one.</summary>
    public Membership Membership => _applied?.Revision > leader.Membership.Revision ? _applied : leader.Membership;

    /// <summary>Whether steps remain.</summary>
    public bool IsBusy => Membership.IsChanging || Membership.With(MemberRole.Leaving).Any();

    /// <summary>Whether the last entry that this leader has proposed is applied. Each entry builds on the one before.</summary>
    protected virtual bool MayPropose => Membership.Revision >= _proposed && !leader.IsLeaving;

    private LogIndex NextIndex => leader.Proposer.Last + (leader.Proposer.Pending.Count + 1);

    /// <summary>Takes a message of the learner, or an answer of another node.</summary>
    public void Receive(TimeSpan now, RoleAddress from, IMessage message)
    {
        if (message is MembershipApplied { Membership: var applied } && applied.Revision > (_applied?.Revision ?? 0))
            _applied = applied;
        else if (leader.IsServing)
            Monitor(now).Receive(now, from, message);
    }

    /// <summary>Proposes the next step, if one is due. Call this only while the node serves as the leader.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        Monitor(now).Tick(now, Membership, effects);
        if (MayPropose && (NextStep(now) ?? TrySteer(now, effects)) is { } next)
            Propose(next, effects);
    }

    /// <summary>Begins a change if that is possible now. Call this only while the node serves as the leader.</summary>
    /// <returns>Why the change is refused; null if it is begun, or may be when it is asked for again.</returns>
    public string? Begin(TimeSpan now, MembershipChange change, Effects effects)
    {
        var (monitor, present) = (Monitor(now), Membership);
        if (change.Voters.Where(id => present.Target.Contains(id) && monitor.StaysFull(now, id)).ToList() is [var full, ..])
        {
            return $"{full} cannot catch up or vote, because it cannot store snapshots and its log is full. See that node's log. "
                + $"Repair its disk to let the change continue, or remove {full} to cancel the change.";
        }

        if (change.IsBegun(present) || !MayPropose)
            return null;
        if ((FindRefusal(change) ?? Maps.FindRefusal(change, present)) is { } refusal)
            return refusal;
        if (IsSoleFounder && !change.Voters.IsEmpty)
            return $"{self} would bootstrap a second group if it lost its disk. "
                + "Restart it with `node --join` (akka.consensus.join = on) first.";

        // A node that is too old for the level refuses the probe, so it is silent. Its report may be from before the level was raised.
        var missing = change.NewTo(present)
            .Where(id => monitor.ReportOf(now, id) is not { IsMember: false } report || report.Version < present.Level).ToList();
        if (missing.FindAll(id => !monitor.Probe(now, id, effects)) is [var silent, ..])
        {
            return $"The new node {silent} does not respond. Start it first, with an empty data directory and `node --join` "
                + "(akka.consensus.join = on). "
                + $"If it is running, see its log, and check that it supports the group's format {present.Level}.";
        }

        if (missing.Count > 0)
            return null;

        var next = change.Begin(present, NextIndex, id => monitor.ReportOf(now, id)!.Journal);
        if (present.Target.IsEmpty && FindSilentVoters(now, next) is { } unheard)
            return monitor.HasLedFor(now, settings.ElectionTimeout) ? unheard : null;

        // Only a change that waits for a learner is recorded before its stop-sign, because only such a change can be cancelled.
        if (TryMakeStopSign(now, next) is { } sealedAtOnce)
            Propose(sealedAtOnce, effects);
        else if (next.Target.IsEmpty || !next.Target.All(present.IsVoter))
            Propose(next, effects);
        return null;
    }

    /// <summary>What to tell a node that has greeted this one.</summary>
    public Advice Advise(TimeSpan now, Greeting greeting)
    {
        if (!Autopilot.ManagesMembers || greeting.Hello is { IsMember: true, IsStopping: false })
            return Advice.None;
        var monitor = leader.IsServing ? Monitor(now) : null;
        if (greeting.Hello.IsStopping)
            return monitor is not null && MayPropose ? Autopilot.AdviseStop(now, greeting.Node, Membership, monitor) : Advice.Wait;
        return monitor is null ? Advice.None : Autopilot.AdviseNewcomer(now, greeting, Membership, monitor);
    }

    /// <summary>The members, and how far each is.</summary>
    public MembersAnswer Describe(TimeSpan now, long number) =>
        new(number, Membership, self, leader.Proposer.Committed,
            [.. Membership.Members.Select(m => Monitor(now).ProgressOf(now, m) with { Release = Monitor(now).ReleaseOf(now, m) })])
        {
            Maps = Maps,
        };

    /// <summary>Why the membership does not allow a change; null if it does.</summary>
    protected virtual string? FindRefusal(MembershipChange change) => change.FindRefusal(Membership);

    /// <summary>Whether so many voters have the log and the registers that every quorum includes one of them.</summary>
    protected virtual bool IsHandedOver(int ready) => ready > Membership.Voters.Length / 2;

    private MemberMonitor Monitor(TimeSpan now)
    {
        if (_monitor?.Ballot != leader.Proposer.Ballot)
            (_monitor, _proposed) = (new MemberMonitor(leader, settings, now), 0);
        return _monitor;
    }

    private Membership? NextStep(TimeSpan now)
    {
        var present = Membership;
        if (present.Level < Versions.Current && AreAllUpgraded(now))
            return present.RaiseTo(Versions.Current);
        if (present.Level < Versions.Oldest)
            return present.RaiseTo(Versions.Oldest);
        if (present.Former.IsEmpty)
            return TryMakeStopSign(now, present) ?? TryRetire(now);
        var ready = present.With(MemberRole.Voter).Count(m => Monitor(now).IsReady(m, Role.RegisterAcceptor));
        return IsHandedOver(ready) && !Autopilot.AwaitsTransactions(now, present, Monitor(now)) ? present with { Former = [] } : null;
    }

    /// <summary>The next configuration, if all its new voters have caught up, and a majority of all its voters.</summary>
    private Membership? TryMakeStopSign(TimeSpan now, Membership planned, MemberRole dropped = MemberRole.Leaving)
    {
        var voters = planned.Members.Where(m => planned.Target.Contains(m.Id)).ToList();
        var ready = voters.FindAll(m => Monitor(now).IsCaughtUp(now, m));
        if (ready.Count <= voters.Count / 2 || voters.Except(ready).Any(m => m.Role != MemberRole.Voter))
            return null;
        var firstLeader = ready.MaxBy(m => (m.Id == self, m.Role == MemberRole.Voter, !Autopilot.IsOnProbation(now, m.Id)))!;
        return planned.Seal(NextIndex, firstLeader.Id, dropped);
    }

    /// <summary>A leaving member stays while it runs and a transaction may need it.</summary>
    private Membership? TryRetire(TimeSpan now)
    {
        var monitor = Monitor(now);
        var isNeeded = Membership.Members.Any(m => m.Role != MemberRole.Learner && !monitor.IsStopped(now, m) && !monitor.HasHandedOver(m));
        var done = Membership.With(MemberRole.Leaving).Where(m => !isNeeded || monitor.IsStopped(now, m)).Select(m => m.Id).ToList();
        return done.Count == 0 ? null : Membership.Retire(done);
    }

    /// <summary>The next step of the <see cref="Autopilot"/>. <see cref="Maps"/> do not prevent it: the locks need their voters.</summary>
    private Membership? TrySteer(TimeSpan now, Effects effects)
    {
        var (monitor, present) = (Monitor(now), Membership);
        if (present.IsChanging)
            return null;

        // No lock is granted and no read is answered behind a stop-sign, so none is proposed while the votes for it would not arrive.
        var voting = present.Voters.Where(voter => leader.Proposer.ProgressOf(voter) is { IsAlive: true });
        if (VoterPolicy.KeepsQuorum(present.Voters.Length, voting) && Autopilot.Plan(now, present, monitor) is { } plan
            && TryMakeStopSign(now, present with { Target = plan.Voters }, plan.Dropped) is { } next)
            return next;
        if (!Autopilot.ManagesMembers)
            return null;
        if (Autopilot.Departed(now, present, monitor) is [_, ..] departed)
            return present.Retire(departed);
        var newcomers = Autopilot.Newcomers(now, present, monitor).Where(id =>
            monitor.Probe(now, id, effects) && monitor.ReportOf(now, id) is { IsMember: false } report && report.Version >= present.Level);
        var change = new MembershipChange([], [.. newcomers.Take(Membership.MaxMembers - present.Members.Length)], []);
        return change.IsEmpty || FindRefusal(change) is not null
            ? null
            : change.Begin(present, NextIndex, id => monitor.ReportOf(now, id)!.Journal);
    }

    /// <summary>
    /// Whether every node is known to support this build's format. Learners and leaving members read the log too. A node that stands by
    /// reads none, but the raise would keep it from ever replacing a voter.
    /// </summary>
    /// <remarks>
    /// A leader with seats that awaits the format grants no lock meanwhile, so it gives up on silent members. It has met no older
    /// node, and whichever replica starts next takes their seats.
    /// </remarks>
    private bool AreAllUpgraded(TimeSpan now)
    {
        var (monitor, times) = (Monitor(now), new VoterTimes(settings.ElectionTimeout));
        var patience = Membership.HasSeats && leader.AwaitsFormat ? times.FormatPatience : TimeSpan.MaxValue;
        return Membership.Members.All(m => monitor.VersionOf(now, m) >= Versions.Current || monitor.SilenceOf(now, m) >= patience)
            && !Autopilot.ExpectsOlderNewcomer(now, Membership, monitor);
    }

    private string? FindSilentVoters(TimeSpan now, Membership next)
    {
        var silent = next.Target.Where(id => !Monitor(now).ProgressOf(now, next.Find(id)!).IsHeard).ToList();
        if (silent.FindAll(id => !next.IsVoter(id)) is [var learner, ..])
            return $"The learner {learner} does not respond. Start it, or remove it if it has lost its journal.";
        return silent.Count > 0 && 2 * silent.Count >= next.Target.Length
            ? $"The group would lose its quorum, because {string.Join(", ", silent)} of its {next.Target.Length} voters cannot be reached. "
              + "Start, replace or remove the unreachable voters first."
            : null;
    }

    /// <summary>Every entry records the founders' journals, of which later members know nothing.</summary>
    private void Propose(Membership next, Effects effects)
    {
        next = next with
        {
            Revision = Membership.Revision + 1,
            Index = NextIndex,
            Members = [.. next.Members.Select(m => m with { Journal = m.Journal ?? leader.Proposer.Journals.Find(m.Id)?.Incarnation })],
        };
        next = next.WithLineage();
        var isStopSign = next.Configuration != Membership.Configuration;
        Invariant.Require(isStopSign != next.Voters.SequenceEqual(Membership.Voters), "R1: the voters change exactly at a stop-sign");
        Invariant.Require(!next.Voters.IsEmpty, "R4: a configuration has a voter");
        Invariant.Require(next.Level >= Membership.Level, "the format of a group is never lowered");
        Invariant.Require((next.Group, next.Epoch) == (Membership.Group, Membership.Epoch), "R7: only a restore begins another group");
        if (leader.Requests.Propose(new Reconfigure(next, isStopSign)))
            _proposed = next.Revision;
        leader.Proposer.Flush(effects);
    }
}
