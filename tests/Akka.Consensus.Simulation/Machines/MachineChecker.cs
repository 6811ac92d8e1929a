using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Akka.Consensus.Simulation.Kit;
using Google.Protobuf;
using IMessage = Akka.Consensus.Core.IMessage;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>
/// Checks that nothing is silently wrong. A2: every answer and every saved state of the map is the reference's, and no skip takes back a
/// result that was sent. A3: no copy is flagged without differing. A4: a flagged copy computes no answer. In a calm run also A5 to A8: a
/// version waits for every voter, the lag and the sizes stay bounded, and a restarted node is not ready before it has caught up.
/// A9: a state that was computed without its locale never replaces the commands.
/// </summary>
internal sealed class MachineChecker : Observer
{
    // The commands that the applications have open when the leader begins to refuse, and those until the next report.
    private const long BacklogSlack = 48 * 1024;

    private readonly World _world;
    private readonly Deployment _deployment;
    private readonly GroupSettings _settings;
    private readonly MachineProbes _probes;
    private readonly Dictionary<(ClientId Client, long Id), Value> _questions = [];
    private readonly Dictionary<RequestId, Answer> _sent = [];
    private readonly HashSet<LogIndex> _skipped = [];
    private readonly Dictionary<RoleHost, LogIndex> _owed = [];
    private readonly Dictionary<RoleHost, TimeSpan> _lags = [];
    private HashSet<NodeId> _learners = [];
    private LogIndex _queriedUpTo;
    private (RoleHost Role, string Name)? _flagged;

    public MachineChecker(Group group, Deployment deployment, GroupSettings settings, TableLimits limits)
    {
        (_world, _deployment, _settings) = (group.World, deployment, settings);
        (_probes, History) = (new MachineProbes(_world), new MapHistory(limits));
        group.Observers.AddRange([this, _probes]);
    }

    public MapHistory History { get; }

    /// <summary>False for the nodes of another group.</summary>
    public Func<Node, bool> IsChecked { get; init; } = _ => true;

    /// <summary>A restored group continues a part of the log. Results after that part are lost, as the manual says.</summary>
    public void Restart(AcceptorCheckpoint log)
    {
        History.TruncateAfter(log.Start);
        _sent.Clear();
        _skipped.Clear();
        _owed.Clear();
        _queriedUpTo = LogIndex.Zero;
        foreach (var entry in log.Entries)
            Chosen(entry);
    }

    /// <summary>Takes the next chosen entry.</summary>
    public void Chosen(Command entry)
    {
        var before = History.Present;
        History.Add(entry);
        if (entry is ExpireSession or CloseSession && History.Present.Position > before.Position)
            _world.Probes.Hit(MachineProbe.KeyEndedWithItsSession);
        if (entry is Reconfigure change)
            _learners = [.. change.Next.With(MemberRole.Learner).Select(m => m.Id)];
        if (entry is not SkipCommand skip || !_skipped.Add(skip.Index))
            return;
        if (skip.Index <= _queriedUpTo)
            _world.Violate("A2", $"{entry} changes the state at {_queriedUpTo}, from which a member has answered a query");
        foreach (var (request, sent) in _sent)
        {
            if (History.ResultOf(request) != sent)
                _world.Violate("A2", $"{entry} changes the result of {request}, which a member has sent");
        }
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        switch (IsChecked(to.Node) ? message : null)
        {
            case AnswerClient { Asked: StateMachineQuery query } when MachineAddress.Parse(query.StateMachine).Name == MapRequests.Name:
                _questions[(query.Client, query.Id)] = query.Question;
                break;
            case SnapshotChunk when _deployment.Tainted.Any(node => node.Id == from.Node):
                _deployment.Tainted.Add(to.Node);
                break;
            case Batch batch when MachineOf(to, batch.Name) is { Verdict: StateMachineCondition.Differs }:
                _flagged = (to, batch.Name);
                break;
            case SaveEnded { Name: MapRequests.Name, Saved: { } saved, Frozen.Index: var at }
                when !saved.Bytes.Join().Span.SequenceEqual(History.At(at).Save()) && !MayBeWrong(to):
                _world.Violate("A2", $"{to.Name} saves {SavedMap.Parser.ParseFrom(saved.Bytes.Join().Span)} at {at}, where the map is "
                    + $"{SavedMap.Parser.ParseFrom(History.At(at).Save())}");
                break;
        }
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Core is ReplicaRole && _queriedUpTo > LogIndex.Zero)
            _owed[role] = _queriedUpTo;
    }

    public override void Saving(RoleHost role, Snapshot snapshot)
    {
        if (_deployment.Plan.Trouble == Trouble.LacksLocale && IsChecked(role.Node)
            && MachineOf(role, MapRequests.Name)?.Lane?.Copy is { Saved: { } saved, Index: var at }
            && !saved.Join().Span.SequenceEqual(History.At(at).Save()))
            _world.Violate("A9", $"{role.Name} has replaced the commands up to {at} by a wrong state");
    }

    public override void Stepped(RoleHost role) => _flagged = null;

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        switch (IsChecked(from.Node) ? message : null)
        {
            case SessionAnswers answers:
                foreach (var answer in answers.Items)
                    Judge(from, new RequestId(answer.Session, answer.Sequence), answer.Answer);
                break;
            case StateMachineQueryAnswer { Answer: CommandResult result } answer
                when _questions.TryGetValue((new ClientId(to.Name), answer.Id), out var question):
                Judge(from, MapQuery.Parser.ParseFrom(question.Bytes.Span), answer.Applied, result);
                break;
            case MachineVerdict verdict:
                Judge(from, verdict);
                break;
            case MachineReports reports when to.Node == from.Node.Id:
                foreach (var report in reports.Reports)
                    Judge(from, report);
                break;
        }
    }

    private static InstalledMachine? MachineOf(RoleHost role, string name) =>
        (role.Core as ReplicaRole)?.Table.Machines.Machines.GetValueOrDefault(name);

    private static LeaderRole LeaderOf(RoleHost role) => (role.Core as AdministeredLeader)?.Leader ?? (LeaderRole)role.Core!;

    private bool IsSound(RoleHost role) => !_deployment.Tainted.Contains(role.Node);

    /// <summary>A4 ends this excuse for answers when the node is flagged.</summary>
    private bool MayBeWrong(RoleHost role) => _world.IsExcused(Excuse.StateDiffersUntilCompared, !IsSound(role));

    private void Judge(RoleHost from, RequestId request, Answer answer)
    {
        if (History.ResultOf(request) is not { } expected)
            return;
        RequireUnflagged(from);
        if (answer == expected && answer is CommandResult { Result: var result } && _sent.TryAdd(request, answer))
            _probes.Note(MapResult.Parser.ParseFrom(result.Bytes.Span));
        else if (answer != expected && !MayBeWrong(from))
            _world.Violate("A2", $"{from.Name} answers {request} with {Show(answer)}; expected {Show(expected)}");

        static object Show(Answer told) =>
            told is CommandResult { Result.Bytes: var bytes } ? MapResult.Parser.ParseFrom(bytes.Span) : told;
    }

    private void Judge(RoleHost from, MapQuery query, LogIndex at, CommandResult result)
    {
        RequireUnflagged(from);
        _queriedUpTo = LogIndex.Max(_queriedUpTo, at);
        var expected = History.At(at).Answer(query);
        _probes.Note(query, expected);
        var bytes = result.Result.Bytes.Span;
        if (!bytes.SequenceEqual(expected.ToByteArray()) && !MayBeWrong(from))
            _world.Violate("A2", $"{from.Name} answers {query} at {at} with {MapAnswer.Parser.ParseFrom(bytes)}; expected {expected}");
    }

    private void Judge(RoleHost from, MachineVerdict verdict)
    {
        if (verdict.Condition == StateMachineCondition.Running || !IsSound(from))
            return;
        var voters = LeaderOf(from).Membership.Voters;
        var wrong = _deployment.Tainted.Count(node => voters.Contains(node.Id));
        var needed = verdict.Condition == StateMachineCondition.Differs ? voters.Length / 2 + 1 : 1;
        var prevails = _deployment.Plan.Trouble == Trouble.LacksLocale && voters.Contains(from.Node.Id)
            && _deployment.TroubleOf(from.Node) == Trouble.None;
        if (!_world.IsExcused(Excuse.WrongVotersOutvoteACopy, wrong >= needed && !prevails))
            _world.Violate("A3", $"{from.Name} has the right state, {wrong} of {voters.Length} voters have not, and it finds {verdict}");
    }

    private void Judge(RoleHost from, MachineReport report)
    {
        if (report.Condition == StateMachineCondition.Differs && _learners.Contains(from.Node.Id))
            _world.Probes.Hit(OperatedMachineProbe.LearnerWasFoundToDiffer);
        if (!_deployment.Plan.IsCalm)
            return;
        RequireCaughtUp(from, report);
        if (report.Condition == StateMachineCondition.Outdated
            && !_world.IsExcused(Excuse.CodeWasRolledBack, _deployment.RolledBack.Contains(from.Node)))
            _world.Violate("A5", $"{from.Name} has never had a later version, and reports: {report.Problem}");

        // The commands that were open when the calls became slow were admitted before anybody could know.
        var isKnown = _world.Schedule.Now > _deployment.Plan.From + 2 * _deployment.Plan.Callers * _deployment.Plan.Cost;

        // A former leader may stay behind while its successor keeps all lanes busy. It admits nothing, so nobody waits for it.
        _lags[from] = report.Load.Lag;
        if (_deployment.Plan is { Trouble: Trouble.Slow, IsEverywhere: true } && isKnown
            && _lags.Values.Min() > 2 * _settings.ElectionTimeout)
            _world.Violate("A6", $"a command would wait for {_lags.Values.Min()} on every member");

        // A restarted member queues the log since its snapshot before the state machine runs. The log holds those commands anyway.
        var replayed = report.IsCatchingUp ? _settings.SnapshotBytes : 0;
        var keepsTooMany = report.Backlog > _settings.MachineBytes + BacklogSlack + replayed
            && !_world.IsExcused(Excuse.LearnerKeepsMoreCommands, _learners.Contains(from.Node.Id));
        if (report.Bytes > _settings.MachineBytes || keepsTooMany)
            _world.Violate("A7", $"{from.Name} keeps a state of {report.Bytes} bytes, and {report.Backlog} bytes of commands");
    }

    /// <summary>A node that is ready has a state that includes all that a query had seen before the node started.</summary>
    private void RequireCaughtUp(RoleHost from, MachineReport report)
    {
        var isReady = report is { Name: MapRequests.Name, IsServing: true, IsCatchingUp: false };
        if (!isReady || MachineOf(from, report.Name)?.Lane is not { Copy.IsUnused: false } lane || !_owed.Remove(from, out var owed))
            return;
        if (!lane.HasReached(owed))
            _world.Violate("A8", $"{from.Name} is ready, and has not applied the commands up to {owed}, from before its start");
    }

    private void RequireUnflagged(RoleHost from)
    {
        if (_flagged == (from, MapRequests.Name))
            _world.Violate("A4", $"{from.Name} answers from a copy that it knows to differ");
    }
}
