using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// P6: every chosen command was proposed: by a client, or by a leader (such as the expiry or idleness of a session that was opened).
/// </summary>
internal sealed class ChosenWasProposed(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<ulong> _asked = [];
    private readonly HashSet<RequestId> _commands = [];
    private readonly HashSet<FencingToken> _keptBack = [];

    public override string Id => "P6";

    public override void Sent(ClientProcess from, IMessage message) => Asked(message);

    public override void SentByAttacker(IMessage message) => Asked(message);

    public override void Chosen(LockStep step)
    {
        var isKnown = step.Command switch
        {
            ExpireSession expire => WasOpened(expire.Session, step.Index),
            ReportSessionIdle note => WasOpened(note.Session, step.Index),
            EndDelay end => _keptBack.Contains(end.Token),
            InstallStateMachine install => IsRegistered(install.Name) && install.Kind == install.Name,
            CheckMachine check => IsRegistered(check.Name) && World.Schedule.Now >= Cluster.Plan.ThirdFormatFrom,
            SessionRequest { Body: RefuseCommand } refused => _commands.Contains(new RequestId(refused.Session, refused.Sequence)),
            _ => _asked.Contains(Watch.Chosen.Contents.Of(step.Command)),
        };
        _keptBack.UnionWith(step.Losses.Select(l => l.Token));
        if (!isKnown)
            throw Broken($"nobody asked for {step.Command}");
    }

    /// <summary>A leader proposes a command either as an operator's or as an ordinary client's.</summary>
    private void Asked(IMessage message)
    {
        if (message is not ClientCommands { Commands: var commands })
            return;
        _commands.UnionWith(commands.OfType<SessionRequest>().Where(r => r.Body is ApplyCommand)
            .Select(r => new RequestId(r.Session, r.Sequence)));
        _asked.UnionWith(commands.Select(Watch.Chosen.Contents.Of));
        _asked.UnionWith(commands.Select(c => Watch.Chosen.Contents.Of(c.AskedBy(isOperators: false))));
    }

    private bool IsRegistered(string name) => Cluster.Plan.Machines is not null && name is (Chain.Name or MapRequests.Name);

    private bool WasOpened(SessionId session, LogIndex before) =>
        session.Value < before.Value && Watch.Chosen[new LogIndex(session.Value)] is OpenSession;
}

/// <summary>P7: every learned entry was chosen, and so was every entry that a node reports as chosen.</summary>
internal sealed class LearnedWasChosen(Watch watch) : LogChecker(watch)
{
    public override string Id => "P7";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        var committed = message switch
        {
            Commit commit => commit.Committed,
            Accept accept => accept.Committed,
            Promise promise => promise.Committed,
            Fetched fetched => fetched.Committed,
            Chosen chosen => chosen.Previous + chosen.Entries.Count,
            _ => LogIndex.Zero,
        };
        if (committed > Watch.Chosen.Last)
            throw Broken($"{from.Node.Id} calls {committed} chosen; a quorum's disks say {Watch.Chosen.Last}");
    }

    public override void Delivered(RoleHost role, LogIndex index, Command command)
    {
        if (index > Watch.Chosen.Last || !Watch.Chosen.Contents.AreSame(Watch.Chosen[index], command))
            throw Broken($"{role.Node.Id} learns {command} at {index}, which was not chosen there");
    }
}

/// <summary>
/// M2: at the same index every replica has the same history and the same state as the reference, whether it got there by a snapshot or by
/// the log.
/// </summary>
internal sealed class ReplicasAgree(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<RoleHost, LogIndex> _checked = [];

    public override string Id => "M2";

    public override void Recovered(RoleHost role) => _checked.Remove(role);

    public override void Stepped(RoleHost role)
    {
        if (role.Core is not ReplicaRole learner || (_checked.TryGetValue(role, out var last) && last == learner.Applied))
            return;
        _checked[role] = learner.Applied;
        if (learner.Applied > Watch.Chosen.Last)
            throw Broken($"{role.Node.Id} has applied {learner.Applied}; chosen is {Watch.Chosen.Last}");
        if (learner.Log != Watch.Locks.FingerprintAt(learner.Applied))
            throw Broken($"{role.Node.Id} has another past at {learner.Applied}");
        if (TableComparison.Difference(learner.Table, Watch.Locks, learner.Applied) is { } found)
            throw Broken($"{role.Node.Id} at {learner.Applied} has {found}");
    }
}

/// <summary>M3: entries are applied without gaps, and never backwards.</summary>
internal sealed class AppliedWithoutGaps(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<RoleHost, LogIndex> _applied = [];

    public override string Id => "M3";

    public override void Recovered(RoleHost role) => Begin(role);

    public override void Stepped(RoleHost role)
    {
        if (role.Core is not ReplicaRole learner || learner.Applied == _applied.GetValueOrDefault(role))
            return;
        if (learner.Applied < _applied.GetValueOrDefault(role))
            throw Broken($"{role.Node.Id} goes back from {_applied[role]} to {learner.Applied}");
        World.Probes.Hit(LogProbe.SnapshotWasInstalled);
        Begin(role);
    }

    public override void Delivered(RoleHost role, LogIndex index, Command command)
    {
        var last = _applied.GetValueOrDefault(role);
        if (index != last.Next)
            throw Broken($"{role.Node.Id} applies {index} after {last}");
        _applied[role] = index;
    }

    /// <summary>The replica starts from a snapshot. Other checkers verify the snapshot.</summary>
    private void Begin(RoleHost role)
    {
        if (role.Core is ReplicaRole learner)
            _applied[role] = learner.Applied;
    }
}

/// <summary>
/// M6: no acknowledged entry is lost while the disks of a quorum survive. The entry was chosen when the client was answered. From then on,
/// after any restart, a phase-2 quorum stores it, less the nodes that lost their disks.
/// </summary>
internal sealed class AcknowledgedSurvives(Watch watch) : LogChecker(watch)
{
    private readonly List<(Node Node, DurableAcceptor Journal)> _lost = [];

    public override string Id => "M6";

    public override void Forgot(RoleHost role, DurableAcceptor former)
    {
        if (role.Address.Role == Role.Acceptor)
            _lost.Add((role.Node, former));
    }

    public override void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
        if (message is SessionOpened opened && opened.Session.Value > Watch.Chosen.Last.Value)
            throw Broken($"{to.Id} is told of session {opened.Session}; chosen is {Watch.Chosen.Last}");
        if (message is SessionAnswers answers && answers.Items.Any(a => Watch.Locks.AnsweredAt(a) is null))
            throw Broken($"{to.Id} is told {string.Join(", ", answers.Items)}, and not all of it is chosen");
    }

    public override void Recovered(RoleHost role)
    {
        if (role.Address.Role == Role.Acceptor)
            Finish();
    }

    public override void Finish()
    {
        for (var index = new LogIndex(1); index <= Watch.Acknowledged; index = index.Next)
        {
            var keepers = Cluster.Voters.Count(v => Has(Watch.Durable(v.Node), index));
            if (keepers < Watch.Majority && !World.IsExcused(Excuse.JournalWithTheEntryWasLost, CountEverKept(index) >= Watch.Majority))
                throw Broken($"{index} was acknowledged, and only {keepers} disks have it");
        }
    }

    private int CountEverKept(LogIndex index) =>
        Cluster.Voters.Count(v => Has(Watch.Durable(v.Node), index) || _lost.Exists(l => l.Node == v.Node && Has(l.Journal, index)));

    private bool Has(DurableAcceptor journal, LogIndex index) =>
        journal.Last >= index && Watch.Chosen.Contents.AreSame(journal.Log[(int)index.Value - 1], Watch.Chosen[index]);
}

/// <summary>M5: a leader has every chosen entry before it answers, so it never reports an open session as ended.</summary>
internal sealed class OpenSessionsAreNotReportedEnded(Watch watch) : LogChecker(watch)
{
    public override string Id => "M5";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is SessionEnded ended && Watch.Locks.Reference.IsOpen(ended.Session))
            throw Broken($"{from.Node.Id} tells {to} that session {ended.Session} has ended, which is open");
    }
}
