using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Holds the state machines of the application beside a built-in one. They share its log and its sessions. Not thread-safe.
/// </summary>
/// <remarks>
/// From its first <see cref="CheckMachine"/> on, a state machine has a <see cref="MachineLane"/>. What this table answers then depends only
/// on the log, never on the application's code. Before that, as in format 2, the table calls that code itself: a replica that lacks it
/// applies nothing more (<see cref="CannotApplyException"/>), and one with a <see cref="ProcessFailure"/> restarts from its snapshot.
/// </remarks>
/// <param name="inner">The state machine for all other requests.</param>
/// <param name="registered">The state machines that this node can run.</param>
/// <param name="report">Called with the name of a state machine and the exception that it threw, on any thread.</param>
/// <param name="skipped">The log indexes of commands that count as failed on every replica; null for none.</param>
internal partial class StateMachineTable(IRequestStateMachine inner, IReadOnlyList<RegisteredStateMachine> registered,
    Action<string, Exception> report, IReadOnlySet<LogIndex>? skipped = null) : IRequestStateMachine
{
    private readonly SortedDictionary<string, InstalledMachine> _installed = new(StringComparer.Ordinal);
    private readonly List<IWatched> _changes = [];
    private readonly List<Notice> _notices = [];
    private readonly SortedSet<string> _touched = new(StringComparer.Ordinal);
    private PendingResults _results = new();

    // Whether the log has had a check. Then the snapshots have format 3.
    private bool _hasLanes;

    /// <summary>The state machine for all other requests.</summary>
    public IRequestStateMachine Inner => inner;

    /// <summary>The limits of the lanes.</summary>
    public GroupSettings Settings { get; init; } = new();

    /// <summary>The code of the maps; null if this table runs none but the registered ones.</summary>
    public MapCatalog? Maps { get; init; }

    /// <summary>A random positive number that identifies this table in all processes; 0 for one that is never enrolled.</summary>
    public long Instance { get; set; }

    /// <summary>The index of the first <see cref="EnrollInstance"/> with <see cref="Instance"/>; null before it.</summary>
    public LogIndex? EnrolledAt { get; private set; }

    /// <summary>The commands that this node's configuration lets count as failed.</summary>
    public IReadOnlySet<LogIndex>? Skipped => skipped;

    /// <summary>The installed state machines, by name.</summary>
    public IReadOnlyDictionary<string, InstalledMachine> Machines => _installed;

    /// <summary>See <see cref="MachineLoad.ResultBytes"/>.</summary>
    public long ResultBytes => _results.Bytes;

    /// <summary>Set by entries that a restart had better not replay. Whoever takes the snapshot resets it.</summary>
    public bool NeedsSnapshot { get; set; }

    public SessionLimits Limits => inner.Limits;

    public SessionUsage Usage => inner.Usage;

    public QueryLimits Queries => inner.Queries;

    public TimeSpan Now
    {
        set => inner.Now = value;
    }

    public Answer Apply(LogIndex index, RequestId id, Request request) => request switch
    {
        ApplyCommand apply => Apply(index, id, apply),
        OpenMap open => new NoSuchStateMachine(Open(open)),
        RefuseCommand refused => new NoSuchStateMachine(refused.Reason),
        _ => inner.Apply(index, id, request),
    };

    public void Apply(LogIndex index, Command command)
    {
        switch (command)
        {
            case InstallStateMachine install when !_installed.ContainsKey(install.Name):
                Install(NewMachine(install.Name, install.Kind));
                break;
            case EnrollInstance enrolled:
                if (enrolled.Instance == Instance)
                    EnrolledAt ??= index;
                _touched.UnionWith(_installed.Keys);
                break;
            case MachineCommand managed when _installed.TryGetValue(managed.Name, out var machine):
                Manage(index, machine, managed);
                break;
            case not (InstallStateMachine or MachineCommand):
                inner.Apply(index, command);
                break;
        }
    }

    /// <summary>Takes the result of a deferred command. It leaves with the next answers.</summary>
    public void Complete(RequestId id, Answer result)
    {
        if (_results.Fill(id, result))
            _notices.Add(new Notice(id, result));
    }

    /// <summary>The state machines that have got steps, queries or entries since the last call.</summary>
    public IReadOnlyList<InstalledMachine> TakeTouched()
    {
        if (_touched.Count == 0)
            return [];
        List<InstalledMachine> touched = [.. _touched.Select(name => _installed.GetValueOrDefault(name)).OfType<InstalledMachine>()];
        _touched.Clear();
        return touched;
    }

    public Answer? FindResult(RequestId id) => _results.Find(id);

    public void Acknowledged(SessionId session, long upTo) => _results.Remove(session, upTo);

    public void Opened(LogIndex index, SessionView session) => inner.Opened(index, session);

    public void Ended(LogIndex index, SessionView session, SessionEnd how, string? by)
    {
        inner.Ended(index, session, how, by);
        _results.Remove(session.Session, long.MaxValue);
        foreach (var machine in _installed.Values)
        {
            if (machine.Sessions.Remove(session.Session) && machine.Lane is { } lane)
                Add(machine, lane, new Step(StepKind.SessionEnd, index, lane.Terms, new RequestId(session.Session, 0), Step.NoCommand));
        }
    }

    public IReadOnlyList<Notice> TakeNotices()
    {
        if (_notices.Count == 0)
            return inner.TakeNotices();
        IReadOnlyList<Notice> notices = [.. inner.TakeNotices(), .. _notices];
        _notices.Clear();
        return notices;
    }

    public IEnumerable<Notice> Remind(SessionId session, IReadOnlyList<long> waiting) => inner.Remind(session, waiting);

    public int CountOf(SessionId session) => inner.CountOf(session);

    public string? NodeOf(SessionId session) => inner.NodeOf(session);

    public IReadOnlyList<ListedRequest> ExamplesOf(SessionId session) => inner.ExamplesOf(session);

    public void CaughtUpAt(TimeSpan now) => inner.CaughtUpAt(now);

    public ReplicaAnswer? Answer(TimeSpan now, LogIndex applied, Query query)
    {
        if (query is not StateMachineQuery asked)
            return inner.Answer(now, applied, query);
        if (Maps is { } maps && MachineAddress.Parse(asked.StateMachine).Name is var name && IsEmptyMap(name))
            return AnswerForEmptyMap(maps, name, asked);
        return Answer(now, applied, asked) is { } answer ? new StateMachineQueryAnswer(asked.Id, answer) : null;
    }

    public IEnumerable<IWatched> Watched() => inner.Watched().Concat(_installed.Keys.Select(n => new InstalledStateMachine(n)));

    public IEnumerable<IWatched> TakeChanges()
    {
        IReadOnlyList<IWatched> changes = [.. inner.TakeChanges(), .. _changes];
        _changes.Clear();
        return changes;
    }

    /// <summary>Whether a version is in effect under these terms.</summary>
    protected virtual bool IsInEffect(int version, MachineTerms terms) => version <= terms.Version;

    private InstalledMachine NewMachine(string name, string kind) =>
        new(name, kind, Maps?.Find(name, kind) ?? registered.FirstOrDefault(r => r.Name == name));

    private void Install(InstalledMachine machine)
    {
        _installed[machine.Name] = machine;
        _changes.Add(new InstalledStateMachine(machine.Name));
        _touched.Add(machine.Name);
    }

    private void Remove(InstalledMachine retired)
    {
        _installed.Remove(retired.Name);
        _changes.Add(new InstalledStateMachine(retired.Name) { IsForgotten = true });
    }

    private Refusal Open(OpenMap open)
    {
        var former = _installed.GetValueOrDefault(open.Name);
        if (former is { IsRetired: false })
            return Refusal.Busy;
        if (!open.MayCreate || !MapCatalog.IsMap(open.Name))
            return Refusal.NoMap;
        var others = _installed.Values.Where(m => m != former && MapCatalog.IsMap(m.Name)).ToLookup(m => m.IsRetired);
        if (others[false].Count() >= MapCatalog.MaxMaps)
            return Refusal.TooManyMaps;
        foreach (var retired in others[true].Skip(MapCatalog.MaxRetired))
            Remove(retired);

        // The operator's client may still repeat its request, which must not retire the successor too.
        var map = NewMachine(open.Name, former is null ? MapCatalog.FirstKind : MapCatalog.SuccessorKind);
        map.Handled = former?.Handled ?? 0;
        Install(map);
        return Refusal.Busy;
    }

    private bool IsEmptyMap(string name) => _installed.GetValueOrDefault(name) is null or { Lane: null, Inline: null }
        && MapCatalog.IsMap(name);

    /// <summary>A map that does not exist reads as an empty one. A watch of it waits, as for any other change.</summary>
    private StateMachineQueryAnswer AnswerForEmptyMap(MapCatalog maps, string name, StateMachineQuery asked)
    {
        if (maps.HasOtherStrategy(name))
            return new StateMachineQueryAnswer(asked.Id, new NoSuchStateMachine(Refusal.OtherStrategy));
        var terms = MachineTerms.None with { Version = maps.First.FirstVersion };
        var empty = new MachineRunner(maps.First with { Name = name }, report);
        empty.Start(terms, saved: null);
        var answer = empty.Query(terms, asked.Question);
        return new StateMachineQueryAnswer(asked.Id, answer) { NextQuestion = empty.FindNext(asked, answer)?.Question };
    }

    private MachineLane NewLane(InstalledMachine machine, MachineCopy copy) => machine.Registered is { } known
        ? new MachineLane(machine.Name, copy, () => new MachineRunner(known, report), known.Version, Settings)
        {
            MissingLocale = known.FindLocaleProblem(copy.Terms.Locale) is { } problem ? new MissingLocale(problem, Settings) : null,
        }
        : new MachineLane(machine.Name, copy, newRunner: null, version: 0, Settings);

    private MachineRunner StartInline(InstalledMachine machine, ReadOnlyMemory<byte>? saved)
    {
        var runner = new MachineRunner(machine.Registered ?? throw new CannotApplyException(machine.Lack), report);
        runner.Start(MachineTerms.None, saved);
        return runner;
    }

    /// <summary>Finds the state machine of a command or a query.</summary>
    /// <returns>Null if that is refused.</returns>
    private InstalledMachine? Find(string target, out Refusal refusal)
    {
        var address = _installed.ContainsKey(target) ? new MachineAddress(target, Version: 1) : MachineAddress.Parse(target);
        var machine = _installed.GetValueOrDefault(address.Name);

        // Before its first check the answer must be that of format 2.
        refusal = machine switch
        {
            { IsRetired: true } => Refusal.Retired,
            { Lane: not null } => Refusal.Version,
            _ => Refusal.NotInstalled,
        };
        return machine is { IsRetired: false } && IsInEffect(address.Version, machine.Lane?.Terms ?? MachineTerms.None) ? machine : null;
    }

    private Answer Apply(LogIndex index, RequestId id, ApplyCommand apply)
    {
        if (Find(apply.StateMachine, out var refusal) is not { } machine)
            return new NoSuchStateMachine(refusal);
        if (machine.Lane is not { } lane)
        {
            var runner = machine.Inline ??= StartInline(machine, saved: null);
            return skipped?.Contains(index) == true
                ? new CommandFailed()
                : runner.Apply(new CallContext(MachineTerms.None, index, id.Session), apply.Command);
        }

        // The leader refuses commands long before, but only for the sake of voters.
        var mayKeepAll = machine.Registered is null || lane.MissingLocale is not null;
        if (mayKeepAll && lane.Copy.Backlog > 4 * Settings.MachineBytes + Settings.MaxPendingBytes)
            throw new CannotApplyException(lane.MissingLocale?.Problem ?? machine.Lack);
        machine.Sessions.Add(id.Session);
        _results.Expect(id);
        Add(machine, lane, new Step(StepKind.Command, index, lane.Terms, id, apply.Command));
        return Deferred.Instance;
    }

    private Answer? Answer(TimeSpan now, LogIndex applied, StateMachineQuery asked)
    {
        if (Find(asked.StateMachine, out var refusal) is not { } machine)
            return new NoSuchStateMachine(refusal == Refusal.NotInstalled ? RefusalBeforeLane(asked) : refusal);
        if (machine.Lane is not { } lane)
            return AnswerInline(machine, asked);
        if (machine.ConditionAt(now).Condition > StateMachineCondition.Disputed)
            return new NoSuchStateMachine(Refusal.Stopped);
        _touched.Add(machine.Name);
        return lane.TryAdd(now, new LaneQuery(asked, applied, lane.Terms)) ? null : new NoSuchStateMachine(Refusal.Busy);
    }

    /// <summary>
    /// Only the leader answers a linearizable query. It installs the state machines that its node has registered, and gives them lanes.
    /// Another node that has the code says so, which tells a rollout from a wrong name.
    /// </summary>
    private Refusal RefusalBeforeLane(StateMachineQuery asked)
    {
        if (!registered.Any(known => known.IsNamedBy(asked.StateMachine)))
            return Refusal.NotInstalled;
        return asked.IsLinearizable ? Refusal.Busy : Refusal.Stopped;
    }

    private Answer AnswerInline(InstalledMachine machine, StateMachineQuery asked)
    {
        try
        {
            return (machine.Inline ?? StartInline(machine, saved: null)).Query(MachineTerms.None, asked.Question);
        }
        catch (CannotApplyException)
        {
            return machine.Registered is null ? new NoSuchStateMachine() : new CommandFailed();
        }
    }

    private void Add(InstalledMachine machine, MachineLane lane, Step step)
    {
        lane.Add(step);
        _touched.Add(machine.Name);
    }

    private void Manage(LogIndex index, InstalledMachine machine, MachineCommand command)
    {
        _touched.Add(machine.Name);
        machine.Handled = command.Request == 0 ? machine.Handled : command.Request;
        NeedsSnapshot |= command is not CheckMachine || machine.Inline is not null;
        switch (command, machine.Lane)
        {
            case (CheckMachine check, null) when !machine.IsRetired:
                machine.Lane = NewLane(machine, new MachineCopy(index, check.Terms, saved: null));
                if (machine.Inline is { } running)
                    machine.Lane.TakeOver(running);
                (machine.Inline, _hasLanes) = (null, true);
                break;
            case (CheckMachine { Terms: var terms }, { Terms: var before } lane):
                terms = before with { Version = Math.Max(before.Version, terms.Version), Limit = terms.Limit };
                lane.Add(new Step(StepKind.Check, index, terms, default, Step.NoCommand));
                break;
            case (HoldCommand hold, { } lane):
                lane.Copy.Hold(hold.Index);
                machine.Hold = (hold.Round, index);
                break;
            case (ResumeMachine, { } lane):
                lane.Copy.Resume();
                break;
            case (SkipCommand skip, { } lane):
                lane.Skip(skip.Index);
                break;
            case (RetireMachine, not null):
                (machine.IsRetired, machine.Lane, machine.Repair) = (true, null, null);
                machine.Sessions.Clear();
                break;
            case (ForgetMachine, _) when machine.IsRetired:
                Remove(machine);
                break;
            case (RepairMachine repair, { Saver: var saver }):
                machine.Repair = (repair.Source, index);
                if (saver.Checked == repair.Checked && saver.Digest == repair.Digest)
                    (machine.Repair, machine.Verdict) = (null, StateMachineCondition.Running);
                break;
        }
    }
}
