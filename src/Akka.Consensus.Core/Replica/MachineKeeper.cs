using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Replica;

/// <summary>
/// Drives the lanes of a replica: starts their jobs, passes their results on, and reports to the proposers. Not thread-safe.
/// </summary>
internal class MachineKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table)
{
    // The own proposer admits commands by these reports, so it gets them often.
    private static readonly TimeSpan LoadInterval = TimeSpan.FromMilliseconds(10);

    private readonly MachineRepair _repair = new(self, settings, learner, table);
    private readonly Dictionary<string, (MachineReport Report, TimeSpan At)> _told = new(StringComparer.Ordinal);
    private readonly HashSet<string> _caughtUp = new(StringComparer.Ordinal);
    private TimeSpan? _reportedAt;
    private LogIndex? _appliedAtTick;

    // Where the replay ended; null during it. The lanes wait for that: the replay may skip a command that would crash the process, and
    // makes most checks needless.
    private LogIndex? _replayedUpTo;

    /// <summary>Knows which commands this node may have completed.</summary>
    public MachineWitness Witness { get; init; } = new(self, learner, table);

    /// <summary>The replica's queries that wait for a change.</summary>
    public HeldQueries Held { get; } = new(settings);

    /// <summary>The last report of each state machine.</summary>
    public IEnumerable<MachineReport> Reports => _told.Values.Select(told => told.Report);

    /// <summary>Called with a report whose condition or problem is new.</summary>
    public Action<MachineReport>? Changed { get; set; }

    /// <summary>The name of a state machine whose state here is not the majority's; null if there is none.</summary>
    public string? FindDiffering() => table.Machines.Values.FirstOrDefault(m => m.Verdict == StateMachineCondition.Differs)?.Name;

    /// <summary>Whether a state machine's first save in format 3 is still to end, and nothing has gone wrong with it.</summary>
    public bool AwaitsFirstSave(TimeSpan now) =>
        table.Machines.Values.Any(m => m.Lane is { IsUnsaved: true, Saver.Failure: null } lane && lane.FindObstacle(now) is null);

    /// <summary>The index of the last step in the lane that answers a query; null if no lane does.</summary>
    public LogIndex? FindLastStep(Query query)
    {
        if (query is not StateMachineQuery asked || Find(MachineAddress.Parse(asked.StateMachine).Name)?.Lane is not { } lane)
            return null;
        return lane.Copy.Steps is [.., var last] ? last.Index : lane.Copy.Index;
    }

    /// <summary>The learner has applied entries, or passed on queries.</summary>
    public void Proceed(TimeSpan now, bool hasCaughtUp, Effects effects)
    {
        var endsReplay = hasCaughtUp && _replayedUpTo is null;
        if (endsReplay)
            _replayedUpTo = learner.Applied;
        var touched = table.TakeTouched();
        foreach (var machine in endsReplay ? [.. table.Machines.Values] : touched)
            Proceed(now, machine, effects);
    }

    /// <summary>Begins what is due, and repeats the reports.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        if (_appliedAtTick == learner.Applied)
            _replayedUpTo ??= learner.Applied;
        _appliedAtTick = learner.Applied;
        foreach (var gone in _told.Keys.Where(name => !table.Machines.ContainsKey(name)).ToList())
        {
            _told.Remove(gone);
            _caughtUp.Remove(gone);
        }

        if (table.Machines.Count > 0 && !Witness.MayRun)
            effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());
        _repair.Tick(now, effects);
        foreach (var machine in table.Machines.Values)
            Proceed(now, machine, effects);
        if (now - _reportedAt < settings.ElectionTimeout)
            return;
        _reportedAt = now;
        Send([.. table.Machines.Values.Select(machine => Report(now, machine))], isForAll: true, effects);
    }

    /// <summary>Handles a message.</summary>
    public void Receive(TimeSpan now, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Batch batch when Find(batch.Name) is { Lane: { } lane } machine:
                lane.Receive(now, batch);
                Proceed(now, machine, effects);
                break;
            case SaveEnded ended when Find(ended.Name) is { Lane: { } lane } machine:
                lane.Receive(now, ended, mayCompact: machine.Repair is null, isInDoubt: machine.Verdict != StateMachineCondition.Running);
                Proceed(now, machine, effects);
                break;
            case MachineVerdict verdict when Find(verdict.Name) is { Lane: { Saver: var saver } lane } machine
                && (saver.Checked, saver.Digest) == (verdict.Checked, verdict.Digest):
                // Otherwise it would answer again after a restart, until the digests are compared anew.
                table.NeedsSnapshot |= verdict.Condition == StateMachineCondition.Differs && machine.Verdict != verdict.Condition;
                machine.Verdict = verdict.Condition;
                if (verdict.IsConfirmed && machine.Repair is null)
                    lane.Confirm();
                Proceed(now, machine, effects);
                break;
            case SnapshotChunk chunk:
                _repair.Receive(now, chunk, effects);
                break;
        }
    }

    /// <summary>Whether clients may see what a state machine has answered.</summary>
    protected virtual bool MayAnswer(InstalledMachine machine) =>
        machine.Verdict != StateMachineCondition.Differs && machine.Lane?.MissingLocale is not { UsesSubstitute: true };

    /// <summary>The other nodes that get this node's reports. A learner answers clients too, so it is compared and listed.</summary>
    protected virtual IEnumerable<NodeId> FindRecipients() =>
        (learner.Membership?.Members.Select(m => m.Id) ?? []).Union(learner.Voters).Where(member => member != self);

    /// <summary>
    /// Whether a lane has applied what was chosen before this process started. From format 4 on, the enrollment marks that index exactly.
    /// The end of the replay is earlier if this node has missed entries.
    /// </summary>
    protected virtual bool HasCaughtUp(MachineLane lane)
    {
        var start = learner.Membership is { Level: >= Versions.Fourth } ? table.EnrolledAt : _replayedUpTo;
        return _replayedUpTo is not null && (lane.Copy.IsUnused || (start is { } index && lane.HasReached(index)));
    }

    private void Reply(LaneQuery asked, Sessions.Answer answer, Effects effects, Query? next = null) =>
        Held.Answer(asked.Query, new StateMachineQueryAnswer(asked.Query.Id, answer) { Applied = asked.At }, next, effects);

    private InstalledMachine? Find(string name) => table.Machines.GetValueOrDefault(name);

    private void Answer(InstalledMachine machine, Batch batch, Effects effects)
    {
        Invariant.Require(machine.Lane is { Copy.Held: null }, "a result leaves a state machine that is held");
        var mayAnswer = MayAnswer(machine);
        foreach (var (request, result) in batch.Results.Where(_ => mayAnswer))
            table.Complete(request, result);
        foreach (var (query, answer, next) in batch.Answers)
            Reply(query, mayAnswer ? answer : new NoSuchStateMachine(Refusal.Stopped), effects, mayAnswer ? next : null);
    }

    private void Proceed(TimeSpan now, InstalledMachine machine, Effects effects)
    {
        var mayRun = Witness.MayRun;
        if (machine.Lane is { } lane && _replayedUpTo is not null && mayRun)
        {
            if (lane.TakeEnded(now) is { } batch)
            {
                Witness.Observe(batch, lane.Completed);
                Answer(machine, batch, effects);
            }

            lane.Proceed(now, table.Skipped, effects, table.EnrolledAt);

            // Waiting must not let the commands pile up until they are refused.
            var turn = lane.Copy.Backlog > settings.MachineBytes / 4 * 3 ? 0 : Math.Max(0, learner.Voters.IndexOf(self));
            lane.Saver.Proceed(now, turn, (lane.Copy.Saved?.Length ?? 0) + lane.Copy.Backlog, effects);
        }

        var report = Report(now, machine);
        foreach (var query in report.IsServing && mayRun ? [] : machine.Lane?.TakeQueries() ?? [])
            Reply(query, new NoSuchStateMachine(Refusal.Stopped), effects);
        Tell(now, report, effects);
        if (table.NeedsSnapshot && !table.Machines.Values.Any(m => m.Lane is { IsUnsaved: true }))
            table.NeedsSnapshot = !learner.TrySave(effects);
    }

    private MachineReport Report(TimeSpan now, InstalledMachine machine)
    {
        var report = Witness.Attest(machine, machine.Report(now, self, table.ResultBytes));
        if (machine.Lane is not { } lane || _caughtUp.Contains(machine.Name))
            return report;

        // Waiting does not help a state machine that is broken, and must not keep a rollout from fixing it. A repair starts it again.
        if (!report.IsServing || !HasCaughtUp(lane))
            return report with { IsCatchingUp = report.IsServing };
        _caughtUp.Add(machine.Name);
        return report;
    }

    private void Tell(TimeSpan now, MachineReport report, Effects effects)
    {
        var (before, at) = _told.GetValueOrDefault(report.Name);

        // The leader refuses commands while any voter keeps too many, so it must hear of that at once.
        var isNews = before is null || report with { Load = before.Load, Backlog = before.Backlog } != before
            || CommandAdmission.KeepsTooMany(report, settings) != CommandAdmission.KeepsTooMany(before, settings);
        if (!isNews && (report == before || (now - at < LoadInterval && report.Load.Handled == before!.Load.Handled)))
            return;
        _told[report.Name] = (report, now);
        var logged = before ?? new MachineReport(self, report.Name, StateMachineCondition.Running);
        if ((report.Condition, report.Problem, report.Warning) != (logged.Condition, logged.Problem, logged.Warning))
            Changed?.Invoke(report);
        Send([report], isNews, effects);
    }

    private void Send(List<MachineReport> reports, bool isForAll, Effects effects)
    {
        if (reports.Count > 0)
            effects.Send(RoleAddress.Proposer(self), new MachineReports(reports));
        if (!isForAll)
            return;

        // Before its first check, the other voters may be of format 2.
        var shared = reports.Where(r => r.VersionInEffect > 0 || r.Condition == StateMachineCondition.Retired)
            .Select(r => r with { Load = default, Warning = "" });
        foreach (var piece in Pieces.Of(shared, r => r.Size, maxItems: MachineReports.MaxReports))
        {
            foreach (var member in FindRecipients())
                effects.Send(RoleAddress.Proposer(member), new MachineReports(piece));
        }
    }
}
