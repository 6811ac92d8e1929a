using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// Watches the application's state machines from the proposer of a node. Every member collects reports, and compares its digests with those
/// of the voters. On the leader, the parts of this class also decide what enters the log. Not thread-safe.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="settings">The limits.</param>
/// <param name="locale">This process's <see cref="MachineTerms.Locale"/>.</param>
internal class MachineSupervisor(NodeId self, GroupSettings settings, string locale) : ILeaderWatch
{
    private readonly SortedDictionary<string, WatchedMachine> _machines = new(StringComparer.Ordinal);
    private readonly MachineHandOver _handOver = new(self, settings);
    private LogIndex _applied;

    /// <summary>The membership that is durable on this node.</summary>
    public Membership Membership { get; set; } = Membership.Unknown;

    /// <summary>The state machines of this node. As the leader, it installs those that the log lacks.</summary>
    public IReadOnlyList<RegisteredStateMachine> Registered { get; set; } = [];

    /// <inheritdoc cref="StateMachineTable.Maps"/>
    public MapCatalog? Maps { get; set; }

    /// <summary>Admits or refuses commands.</summary>
    public CommandAdmission Admission { get; init; } = new(settings);

    /// <summary>Plans checks and versions.</summary>
    public CheckPlanner Checks { get; init; } = new(settings, locale);

    /// <summary>Skips commands.</summary>
    public SkipCoordinator Skips { get; init; } = new(settings);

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

    public void Elected(TimeSpan now)
    {
        foreach (var machine in _machines.Values)
            machine.Term = new MachineTerm();
    }

    /// <summary>Takes reports, and tells this node's learner what follows from them.</summary>
    public void Receive(TimeSpan now, NodeId from, MachineReports received, Effects effects)
    {
        if (from != self && Membership.Find(from) is null)
            return;
        foreach (var report in received.Reports.Where(r => r.Node == from))
        {
            // Only this node's learner adds a name, so that the number is limited.
            if (!_machines.TryGetValue(report.Name, out var machine) && from == self)
                _machines.Add(report.Name, machine = new WatchedMachine(self, settings));
            if (machine is null)
                continue;
            machine.Add(now, RetireAdvice.RemoveFrom(report));
            if (machine.Recent(now, Membership) is { Own: { Digest: { } digest } own } reports && Judge(reports) is { } verdict
                && (verdict != own.Condition || own.IsSuspect != (verdict == StateMachineCondition.Differs) || reports.IsConfirmed))
            {
                effects.Send(RoleAddress.Learner(self),
                    new MachineVerdict(report.Name, own.Checked, digest, verdict) { IsConfirmed = reports.IsConfirmed });
            }
        }
    }

    /// <summary>The command to propose: a client's own, its refusal, or an <see cref="OpenMap"/>.</summary>
    public virtual Command Admit(TimeSpan now, Command command)
    {
        if (command is not SessionRequest { Body: ApplyCommand apply } request)
            return command;

        var name = MachineAddress.Parse(apply.StateMachine).Name;
        var machine = _machines.GetValueOrDefault(apply.StateMachine) ?? _machines.GetValueOrDefault(name);
        var mayBeAbsent = machine is null or { Own.Condition: StateMachineCondition.Retired };
        if (mayBeAbsent && Maps is { } maps && MapCatalog.IsMap(name) && Membership.Level >= Versions.Seventh)
        {
            return request with
            {
                Body = maps.HasOtherStrategy(name)
                    ? new RefuseCommand(Refusal.OtherStrategy)
                    : new OpenMap(name, MayCreate: maps.ChangesEmptyMap(apply.Command)),
            };
        }

        // Before its first check, the learners would call the state machine themselves.
        var refusal = machine is not null
            ? Admission.Admit(now, machine, Membership, isOldest: request.Sequence - request.Acknowledged == 1)
            : Registered.Any(known => known.IsNamedBy(apply.StateMachine)) ? Refusal.Busy : Refusal.NotInstalled;
        return refusal is { } reason ? request with { Body = new RefuseCommand(reason) } : command;
    }

    public virtual void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose)
    {
        foreach (var machine in _machines.Values)
        {
            machine.KeepMembers(Membership);
            if (machine.Recent(now, Membership) is not { } reports)
                continue;
            Skips.Proceed(now, machine.Term, reports, Membership, propose);
            var otherBytes = _machines.Values.Where(other => other != machine).Sum(other => other.Own.Bytes);
            Checks.Proceed(now, machine, reports, otherBytes, propose);
        }
    }

    /// <inheritdoc cref="MachineHandOver.FindBetterLeader"/>
    public NodeId? FindBetterLeader(TimeSpan now, Func<NodeId, bool> isAlive) =>
        _handOver.FindBetterLeader(now, _machines.Values, Membership, isAlive);

    /// <inheritdoc cref="MachineHandOver.CountStopped"/>
    public int CountStopped(TimeSpan now, NodeId voter) => MachineHandOver.CountStopped(now, _machines.Values, voter);

    /// <inheritdoc cref="MachineHandOver.FindObjection"/>
    public string? FindObjection(TimeSpan now, NodeId voter) => _handOver.FindObjection(now, _machines.Values, voter);

    /// <summary>Carries out an operator's request. Call this only while the node serves as the leader.</summary>
    public IReply Manage(TimeSpan now, ManageMachine request, Func<Command, bool> propose)
    {
        var (name, number) = (request.Name, request.Number);
        if (!_machines.TryGetValue(name, out var machine) && !Registered.Any(known => known.Name == name))
            return new RequestRefused(number, $"There is no state machine '{name}'. Run `akka-consensus state-machines` to list them.");
        if (machine?.Recent(now, Membership) is not { } reports)
            return new MachineManaged(number, IsDone: false);
        return MachineRequests.FindProgress(request, machine.Term, reports.Own) ?? (request.Action == MachineAction.Skip
            ? Skips.Begin(now, request, machine.Term, reports, Membership, _applied, propose)
            : MachineRequests.Begin(request, machine.Term, reports, propose));
    }

    /// <summary>The recent reports that fit into a status: see <see cref="StatusAnswer.Machines"/>.</summary>
    public IReadOnlyList<MachineReport> Describe(TimeSpan now)
    {
        var reports = _machines.Values.Where(m => m.Own.Condition != StateMachineCondition.Retired || !MapCatalog.IsMap(m.Own.Name))
            .SelectMany(m => RetireAdvice.AddTo([.. m.RecentReports(now)], Membership))
            .OrderBy(r => (r.Problem.Length == 0, r.Node != self));
        return Pieces.Of(reports.Select(r => r with { Load = default }), r => r.Size, maxItems: MachineReports.MaxReports)
            .FirstOrDefault([]);
    }

    /// <inheritdoc cref="VoterReports.Judge"/>
    protected virtual StateMachineCondition? Judge(VoterReports reports) => reports.Judge();
}
