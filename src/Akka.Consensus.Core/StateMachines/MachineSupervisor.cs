using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Watches the application's state machines from the proposer of a node. Every node compares its digests with those of the voters. The
/// leader also admits commands, and proposes checks, versions and what operators ask for. Not thread-safe.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="settings">The limits.</param>
/// <param name="locale">This process's <see cref="MachineTerms.Locale"/>.</param>
internal class MachineSupervisor(NodeId self, GroupSettings settings, string locale) : ILeaderWatch
{
    // In election timeouts: how long a report counts, a check waits for a slow voter, and a failed save or hand-over rests.
    private const int TimeoutsToStale = 3;
    private const int TimeoutsToCheck = 120;
    private const int TimeoutsToRetry = 10;
    private const int TimeoutsToHandOver = 2;

    // Saving a state takes at most about one part in so many of a voter's time, unless its commands pile up.
    private const int RestAfterSave = 50;

    private readonly SortedDictionary<string, Watch> _machines = new(StringComparer.Ordinal);
    private LogIndex _applied;
    private TimeSpan _handedOverAt = TimeSpan.MinValue;

    // The last applied entry when this leader began to serve. It has admitted every later command itself.
    private LogIndex? _ledFrom;

    private sealed class Watch
    {
        public SortedDictionary<NodeId, (MachineReport Report, TimeSpan At)> Reports { get; } = [];

        /// <summary>How many commands were admitted since this node's last report.</summary>
        public int Admitted { get; set; }

        /// <summary>When this leader last proposed an entry for it, and the last check before that.</summary>
        public (TimeSpan At, LogIndex LastCheck)? Proposed { get; set; }

        /// <summary>The check that all running voters have finished, and since when.</summary>
        public (LogIndex Check, TimeSpan At) Settled { get; set; }

        /// <summary>Since when this node has not answered for it; null if it does.</summary>
        public TimeSpan? StoppedAt { get; set; }

        /// <summary>The last request of an operator that this leader has proposed.</summary>
        public long Request { get; set; }
    }

    /// <summary>The membership that is durable on this node.</summary>
    public Membership Membership { get; set; } = Membership.Unknown;

    /// <summary>Whether every member understands the entries of format 3.</summary>
    protected virtual bool HasThirdFormat => Membership.Level >= Versions.Third;

    /// <inheritdoc/>
    public void Observe(TimeSpan now, Applied applied)
    {
        _applied = LogIndex.Max(_applied, applied.UpTo);
        if (_machines.Count == 0)
            return;
        var named = applied.Watched.OfType<InstalledStateMachine>();
        var gone = applied.IsWhole ? _machines.Keys.Except(named.Select(m => m.Name)) : named.Where(m => m.IsForgotten).Select(m => m.Name);
        foreach (var name in gone.ToList())
            _machines.Remove(name);
    }

    /// <inheritdoc/>
    public void Elected(TimeSpan now)
    {
        _ledFrom = null;
        foreach (var watch in _machines.Values)
            (watch.Proposed, watch.Request) = (null, 0);
    }

    /// <summary>Takes reports, and tells this node's learner what follows from them.</summary>
    public void Receive(TimeSpan now, NodeId from, MachineReports received, Effects effects)
    {
        foreach (var report in received.Reports.Where(r => r.Node == from && (from == self || Membership.IsVoter(from))))
        {
            // Only this node's learner adds a name, so that the number is limited.
            if (!_machines.TryGetValue(report.Name, out var watch) && from == self)
                _machines.Add(report.Name, watch = new Watch());
            if (watch is null)
                continue;
            watch.Reports[from] = (report, now);
            if (from == self)
                (watch.Admitted, watch.StoppedAt) = (0, report.IsServing ? null : watch.StoppedAt ?? now);
            if (Recent(now, watch) is { Own: { Digest: { } digest } own } reports && Judge(reports) is { } verdict
                && (verdict != own.Condition || own.IsSuspect != (verdict == StateMachineCondition.Differs)))
                effects.Send(RoleAddress.Learner(self), new MachineVerdict(report.Name, own.Checked, digest, verdict));
        }
    }

    /// <summary>The command to propose: a client's own, or its refusal.</summary>
    public Command Admit(TimeSpan now, Command command)
    {
        if (command is not SessionRequest { Body: ApplyCommand apply } request || !HasThirdFormat)
            return command;

        // Before its first check, the learners would call the state machine themselves.
        if ((_machines.GetValueOrDefault(apply.StateMachine) ?? _machines.GetValueOrDefault(MachineAddress.Parse(apply.StateMachine).Name))
            is not { } watch)
            return request with { Body = new RefuseCommand(Refusal.NotInstalled) };
        if (FindRefusal(now, watch, watch.Reports[self].Report, isOldest: request.Sequence - request.Acknowledged == 1) is { } refusal)
            return request with { Body = new RefuseCommand(refusal) };
        watch.Admitted++;
        return command;
    }

    /// <inheritdoc/>
    public void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose)
    {
        _ledFrom ??= _applied;
        foreach (var watch in HasThirdFormat ? _machines.Values : Enumerable.Empty<Watch>())
        {
            if (Recent(now, watch) is not { } reports
                || (watch.Proposed is var (at, before) && before == reports.Own.Load.LastCheck && now - at < electionTimeout)
                || FindDue(now, watch, reports) is not { } due)
                continue;
            if (!propose(due))
                return;
            watch.Proposed = (now, reports.Own.Load.LastCheck);
        }
    }

    /// <summary>A voter that answers for more state machines than this leader does; null if there is none, or it is too early.</summary>
    public NodeId? FindBetterLeader(TimeSpan now, Func<NodeId, bool> isAlive)
    {
        var timeout = settings.ElectionTimeout;
        if (now < _handedOverAt + TimeoutsToHandOver * timeout || !_machines.Values.Any(w => now - w.StoppedAt >= timeout))
            return null;
        var best = Membership.Voters.Where(isAlive).OrderBy(voter => CountStopped(now, voter)).FirstOrDefault(self);
        if (CountStopped(now, best) >= CountStopped(now, self))
            return null;
        _handedOverAt = now;
        return best;
    }

    /// <summary>For how many state machines with a lane a voter does not answer, or has not reported since this node stopped to.</summary>
    public int CountStopped(TimeSpan now, NodeId voter) =>
        _machines.Values.Count(w => w.Reports[self].Report.VersionInEffect > 0 && !(w.Reports.TryGetValue(voter, out var last)
            && last.Report.IsServing && IsRecent(now, last.At) && !(last.At <= w.StoppedAt)));

    /// <summary>Why a voter should not take over from this leader; null if it may.</summary>
    public string? FindObjection(TimeSpan now, NodeId voter) =>
        CountStopped(now, voter) > CountStopped(now, self)
        && Reports(now).FirstOrDefault(r => r.Node == voter && r is { IsServing: false, Problem.Length: > 0 }) is { } stopped
            ? $"{voter} would hand the leadership back: {stopped.Problem}"
            : null;

    /// <summary>Carries out an operator's request. Call this only while the node serves as the leader.</summary>
    public IReply Manage(TimeSpan now, ManageMachine request, Func<Command, bool> propose)
    {
        var (name, number) = (request.Name, request.Number);
        if (!HasThirdFormat)
            return new RequestRefused(number, "the group does not have format 3 yet: upgrade and start every member");
        if (!_machines.TryGetValue(name, out var watch) || Recent(now, watch) is not { } reports)
            return new RequestRefused(number, $"there is no state machine '{name}': `akka-consensus state-machines` lists them");
        var isRetired = reports.Own.Condition == StateMachineCondition.Retired;
        if (reports.Own.Load.Handled == request.Request || (isRetired && request.Action == MachineAction.Retire))
            return new MachineManaged(number, IsDone: true);
        if (watch.Request == request.Request || (reports.Own.VersionInEffect == 0 && !isRetired))
            return new MachineManaged(number, IsDone: false);
        var (command, refusal) = isRetired ? (null, $"the state machine '{name}' is retired") : Plan(request, reports);
        if (command is null)
            return new RequestRefused(number, refusal);
        if (propose(command with { Request = request.Request }))
            watch.Request = request.Request;
        return new MachineManaged(number, IsDone: false);
    }

    /// <summary>The recent reports that fit into a status: see <see cref="StatusAnswer.Machines"/>.</summary>
    public IReadOnlyList<MachineReport> Describe(TimeSpan now) =>
        Pieces.Of(Reports(now).OrderBy(r => (r.Problem.Length == 0, r.Node != self)).Select(r => r with { Load = default }), r => r.Size,
            maxItems: MachineReports.MaxReports).FirstOrDefault([]);

    /// <inheritdoc cref="VoterReports.Judge"/>
    protected virtual StateMachineCondition? Judge(VoterReports reports) => reports.Judge();

    /// <summary>Whether a command that waits this long is refused.</summary>
    protected virtual bool IsTooLate(TimeSpan lag) => lag > settings.ElectionTimeout / 2;

    /// <summary>The version that may take effect. A voter that does not report may have older code.</summary>
    protected virtual int VersionOf(VoterReports reports) => reports.All(_ => true) ? reports.OfVoters.Min(r => r.Version) : 0;

    private static (MachineCommand? Command, string Refusal) Plan(ManageMachine request, VoterReports reports)
    {
        var name = request.Name;
        if (request.Action == MachineAction.Retire)
            return (new RetireMachine(name), "");
        if (request.Action == MachineAction.Skip)
        {
            // Its client may have its result.
            return reports.OfVoters.FirstOrDefault(r => r.Condition <= StateMachineCondition.Failed
                && (r.StuckAt == LogIndex.Zero || r.StuckAt > request.Index)) is { } ahead
                ? (null, $"{ahead.Node} is not stuck at that command, and may have applied it: ask again when it is stuck too, or take its "
                    + $"state with `akka-consensus state-machines repair {name} --from {ahead.Node}`")
                : reports.OfVoters.Any(r => r.StuckAt == request.Index)
                    ? (new SkipCommand(name, request.Index), "")
                    : (null, $"no voter is stuck at log index {request.Index}: `akka-consensus state-machines` shows where one is");
        }

        var source = request.Source is { } node ? reports.OfVoters.FirstOrDefault(r => r.Node == node) : reports.FindMajority();
        return source is { Digest: { } digest }
            ? (new RepairMachine(name, source.Node, source.Checked, digest), "")
            : (null, request.Source is null
                ? $"no majority of the voters has reported the same state of '{name}': name the voter to trust with --from"
                : $"{request.Source} is not a voter that has saved '{name}': `akka-consensus state-machines` shows which are");
    }

    private bool IsRecent(TimeSpan now, TimeSpan at) => now - at < TimeoutsToStale * settings.ElectionTimeout;

    private IEnumerable<MachineReport> Reports(TimeSpan now) =>
        _machines.Values.SelectMany(w => w.Reports.Values).Where(r => IsRecent(now, r.At)).Select(r => r.Report);

    private VoterReports? Recent(TimeSpan now, Watch watch) => watch.Reports[self] is var (own, at) && IsRecent(now, at)
        ? new VoterReports(own, [.. watch.Reports.Values.Where(r => IsRecent(now, r.At) && Membership.IsVoter(r.Report.Node))
            .Select(r => r.Report)], Membership.Voters.Length)
        : null;

    private Refusal? FindRefusal(TimeSpan now, Watch watch, MachineReport own, bool isOldest)
    {
        if (!own.IsServing)
            return own.Condition == StateMachineCondition.Retired ? Refusal.Retired : Refusal.Stopped;
        if (own.VersionInEffect == 0)
            return Refusal.Busy;
        foreach (var (report, at) in watch.Reports.Values)
        {
            if (report.Backlog > settings.MachineBytes && IsRecent(now, at))
                return report.Condition == StateMachineCondition.Running ? Refusal.Busy : Refusal.Full;
        }

        // The oldest request of a session lets its client acknowledge the results that it has.
        var hasRoom = isOldest || own.Load.ResultBytes < settings.MachineBytes / 2;
        return IsTooLate(own.Load.Lag + watch.Admitted * own.Load.Cost) || !hasRoom ? Refusal.Busy : null;
    }

    private MachineCommand? FindDue(TimeSpan now, Watch watch, VoterReports reports)
    {
        var own = reports.Own;
        if (own.Condition == StateMachineCondition.Retired)
            return reports.All(r => r.Version == 0) ? new ForgetMachine(own.Name) : null;

        // Nobody can have its result. An older command may have been applied by other code, before a restart.
        if (own.StuckAt > _ledFrom && reports.All(r => r.StuckAt == own.StuckAt))
            return new SkipCommand(own.Name, own.StuckAt);
        var version = Math.Max(Math.Max(1, own.VersionInEffect), VersionOf(reports));
        if (version == own.VersionInEffect && !IsCheckDue(now, watch, reports))
            return null;

        // All state machines must fit into one snapshot.
        var others = _machines.Values.Where(w => w != watch).Sum(w => w.Reports[self].Report.Bytes);
        var limit = Math.Clamp(3 * settings.MachineBytes - others, 0, settings.MachineBytes);
        return new CheckMachine(own.Name, new MachineTerms(version, locale, limit));
    }

    /// <summary>The voters can compare only the same check, so the next one waits until they have all reported the last.</summary>
    private bool IsCheckDue(TimeSpan now, Watch watch, VoterReports reports)
    {
        var (own, timeout) = (reports.Own, settings.ElectionTimeout);
        var isFinished = reports.OfVoters.All(r => r.Checked >= own.Load.LastCheck || r.Condition > StateMachineCondition.Differs);
        if (watch.Settled.Check != own.Load.LastCheck)
        {
            watch.Proposed ??= (now, LogIndex.Zero);
            if (!isFinished && now - watch.Proposed.Value.At < TimeoutsToCheck * timeout)
                return false;
            watch.Settled = (own.Load.LastCheck, now);
        }

        var rested = now - watch.Settled.At - timeout;
        var backlog = reports.OfVoters.Where(r => r.Condition == StateMachineCondition.Running).Append(own).Max(r => r.Backlog);
        if (own.Load.HasChanged && own.IsServing && own.Digest is not null
            && backlog >= Math.Clamp(own.Bytes, settings.MachineBytes / 16, settings.MachineBytes / 2))
            return true;
        var saveTime = reports.OfVoters.Append(own).Max(r => r.SaveTime);
        return reports.OfVoters.Any(r => r.Condition == StateMachineCondition.NotSaved)
            ? rested >= saveTime + (own.Load.HasChanged ? TimeSpan.Zero : TimeoutsToRetry * timeout)
            : own.Load.HasChanged && rested >= RestAfterSave * saveTime;
    }
}
