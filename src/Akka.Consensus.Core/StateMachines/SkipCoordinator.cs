using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>An operator's skip whose hold is proposed.</summary>
/// <param name="Hold">The hold.</param>
/// <param name="Request">The operator's request.</param>
/// <param name="BegunAt">When the hold was proposed.</param>
internal sealed record PendingSkip(HoldCommand Hold, long Request, TimeSpan BegunAt);

/// <summary>Skips a command for an operator, on the leader, but only if no member has completed it and none ever will.</summary>
/// <remarks>
/// A report that a member is stuck is out of date when it arrives, because the call may return at any moment. So the leader first proposes
/// a hold, which stops every lane. It proposes the skip when each member has confirmed that hold, and otherwise lets the lanes resume.
/// Only the ballot that proposed a hold may follow it with a skip, so no <see cref="ResumeMachine"/> can come between the two.
/// <para>Each process also enrolls in the log when it starts. With all confirmations, nobody has completed the command, and nobody
/// will:</para>
/// <list type="bullet">
/// <item>A running node confirms only a command after its last completed one. A call that returns during the hold counts only if the lane
/// resumes.</item>
/// <item>A node's earlier process knew only entries before the present process enrolled. The node confirms such a command only if its file
/// <c>applying-*</c> shows that the command was not completed.</item>
/// <item>A node's later process finds the hold in its snapshot, which the node stores before it confirms. Without its journal, that process
/// waits for its enrollment, which follows the hold.</item>
/// <item>A removed node runs nothing after its removal. Only commands after the last change of nodes are confirmed.</item>
/// <item>A new node runs nothing before the entry that adds it, which follows the hold.</item>
/// </list>
/// <para>The file <c>applying-*</c> is written before a result leaves the node, but is not synced. So it counts only in the same boot of
/// the host, and with the registered journal. A confirmation names its hold, so it never counts for a later one. The proof assumes that a
/// snapshot is not lost while its journal survives. <c>MachineWitness</c> has the rules for each node.</para>
/// </remarks>
internal class SkipCoordinator(GroupSettings settings)
{
    // In election timeouts. A member stores a snapshot before it confirms.
    private const int TimeoutsToConfirm = 30;

    /// <summary>Proposes the hold for a request, or refuses the request.</summary>
    public IReply Begin(TimeSpan now, ManageMachine request, MachineTerm term, VoterReports reports, Membership membership,
        LogIndex applied, Func<Command, bool> propose)
    {
        if (FindObjection(request.Index, reports, membership) is { } objection)
            return new RequestRefused(request.Number, objection);
        if (term.Skip is { } pending)
        {
            if (pending.Hold.Index == request.Index)
                term.Skip = pending with { Request = request.Request };
        }
        else if (applied > term.LastRound)
        {
            // A new leader has applied all earlier holds, so no two holds in the log have the same round.
            var hold = new HoldCommand(request.Name, request.Index, Round: applied);
            if (propose(hold))
                (term.Skip, term.LastRound) = (new PendingSkip(hold, request.Request, now), applied);
        }

        return new MachineManaged(request.Number, IsDone: false);
    }

    /// <summary>Enrolls new processes, decides the pending skip, and ends a hold that no skip will follow.</summary>
    public void Proceed(TimeSpan now, MachineTerm term, VoterReports reports, Membership membership, Func<Command, bool> propose)
    {
        Enroll(now, term, reports, propose);
        if (term.Skip is { } pending)
            Decide(now, term, pending, reports, membership, propose);
        else if (reports.OfMembers.Any(r => r.IsHeld) && IsDue(now, term.HoldEndedAt) && propose(new ResumeMachine(reports.Own.Name)))
            term.HoldEndedAt = now;
    }

    /// <summary>The members that may have answered clients. Learners do so too.</summary>
    protected virtual IEnumerable<NodeId> WitnessesOf(Membership membership) => membership.Members.Select(m => m.Id);

    /// <summary>Whether a member has promised that no result of the command has left it, or will.</summary>
    protected virtual bool Confirms(MachineReport report, HoldCommand hold) => report.ConfirmedRound == hold.Round;

    /// <summary>Why the members would not all confirm. Safety does not depend on this, but it spares the lanes a useless hold.</summary>
    protected virtual string? FindObjection(LogIndex command, VoterReports reports, Membership membership)
    {
        if (!reports.OfMembers.Any(r => r.StuckAt == command))
            return $"No member is stuck at log index {command}. Run `akka-consensus state-machines` to see where one is.";
        foreach (var member in WitnessesOf(membership))
        {
            if (ReportOf(member, reports) is not { } report)
                return $"{member} does not respond, and may have given a client the result of the command. Try again when it responds.";
            var mayBeAhead = report.StuckAt == LogIndex.Zero || report.StuckAt > command;
            if (report.Condition <= StateMachineCondition.Failed && mayBeAhead)
            {
                return $"{member} is not stuck at log index {command}, and may have applied the command. Try again when it is stuck too, "
                    + $"or copy its state with `akka-consensus state-machines repair {report.Name} --from {member}`.";
            }

            if (report.UnknownUpTo >= command)
            {
                return $"A client may have the result of the command at log index {command}, because the members have changed since "
                    + $"the command was sent, or because {member} has restarted and cannot rule that out. {Remedy(command)}";
            }
        }

        return null;
    }

    private static string Remedy(LogIndex command) =>
        "Deploy code that applies the command or throws an exception for it. To discard the command even if a client has its result, "
        + $"set akka.consensus.skip-commands = [{command}] on every member and restart them.";

    private static MachineReport? ReportOf(NodeId member, VoterReports reports) => reports.OfMembers.FirstOrDefault(r => r.Node == member);

    private bool IsDue(TimeSpan now, TimeSpan? proposedAt) => proposedAt is not { } at || now - at >= settings.ElectionTimeout;

    private void Enroll(TimeSpan now, MachineTerm term, VoterReports reports, Func<Command, bool> propose)
    {
        foreach (var enrolled in term.EnrolledAt.Where(last => IsDue(now, last.Value)).ToList())
            term.EnrolledAt.Remove(enrolled.Key);
        foreach (var report in reports.OfMembers.Where(r => r.NewInstance != 0 && !term.EnrolledAt.ContainsKey(r.Node)))
        {
            if (propose(new EnrollInstance(report.Name, report.NewInstance)))
                term.EnrolledAt.Add(report.Node, now);
        }
    }

    private void Decide(TimeSpan now, MachineTerm term, PendingSkip pending, VoterReports reports, Membership membership,
        Func<Command, bool> propose)
    {
        var hold = pending.Hold;
        Invariant.Require(hold.Round == term.LastRound, "a skip waits for a hold that is not the last one");
        var missing = WitnessesOf(membership).Where(m => ReportOf(m, reports) is not { } report || !Confirms(report, hold)).ToList();

        // The acceptor, which has told who the members are, may be behind this node's learner.
        if (missing.Count == 0 && reports.Own.Load.Revision == membership.Revision)
        {
            if (propose(new SkipCommand(hold.Name, hold.Index) { Request = pending.Request }))
                (term.Skip, term.Request, term.HoldEndedAt) = (null, pending.Request, now);
        }
        else if (FindObjection(hold.Index, reports, membership) is { } objection)
        {
            (term.Skip, term.Refused) = (null, (pending.Request, objection));
        }
        else if (now - pending.BegunAt >= TimeoutsToConfirm * settings.ElectionTimeout)
        {
            (term.Skip, term.Refused) = (null, (pending.Request, $"Not every member has confirmed that it has no result of the command at "
                + $"log index {hold.Index}. Check that {string.Join(", ", missing.Take(3))} can store snapshots, and try again."));
        }
    }
}
