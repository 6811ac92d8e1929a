using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>P6: what is chosen was proposed: by a client, or as the end of a session that was open, or as its silence.</summary>
internal sealed class ChosenWasProposed(Watch watch) : LogChecker(watch)
{
    private readonly HashSet<ulong> _asked = [];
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
            InstallStateMachine install => Cluster.Plan.HasStateMachine && (install.Name, install.Kind) == (Chain.Name, Chain.Name),
            _ => _asked.Contains(Watch.Chosen.Contents.Of(step.Command)),
        };
        _keptBack.UnionWith(step.Losses.Select(l => l.Token));
        if (!isKnown)
            throw Broken($"nobody asked for {step.Command}");
    }

    /// <summary>A leader does as who asks is an operator, or as if he were none.</summary>
    private void Asked(IMessage message)
    {
        if (message is not ClientCommands { Commands: var commands })
            return;
        _asked.UnionWith(commands.Select(Watch.Chosen.Contents.Of));
        _asked.UnionWith(commands.Select(c => Watch.Chosen.Contents.Of(c.AskedBy(isOperators: false))));
    }

    private bool WasOpened(SessionId session, LogIndex before) =>
        session.Value < before.Value && Watch.Chosen[new LogIndex(session.Value)] is OpenSession;
}

/// <summary>P7: what is learned was chosen, and whatever is called chosen is.</summary>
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
/// M2: at the same index every replica has the same past, and shows what the reference had there, whether it came from a snapshot or from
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

/// <summary>M3: applied without gaps, never backwards.</summary>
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

    /// <summary>It starts from a snapshot: whether that is a true one, others check.</summary>
    private void Begin(RoleHost role)
    {
        if (role.Core is ReplicaRole learner)
            _applied[role] = learner.Applied;
    }
}

/// <summary>
/// M6: nothing acknowledged is lost while a quorum's disks survive: it was chosen when a client was told, and a phase-2 quorum has it ever
/// after, but for those whose disks did not survive, whoever has just restarted.
/// </summary>
internal sealed class AcknowledgedSurvives(Watch watch) : LogChecker(watch)
{
    public override string Id => "M6";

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
            var entry = Watch.Chosen[index];
            var at = (int)index.Value - 1;
            var keepers = Cluster.Voters.Select(v => Watch.Durable(v.Node).Log)
                .Count(l => l.Count > at && Watch.Chosen.Contents.AreSame(l[at], entry));
            if (keepers < Watch.Majority - Watch.Forgetful)
                throw Broken($"{index} was acknowledged, and only {keepers} disks have it");
        }
    }
}

/// <summary>M5: a leader has every chosen entry before it answers: it calls no session ended that is open.</summary>
internal sealed class EndsAreTrue(Watch watch) : LogChecker(watch)
{
    public override string Id => "M5";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is SessionEnded ended && Watch.Locks.Reference.IsOpen(ended.Session))
            throw Broken($"{from.Node.Id} tells {to} that session {ended.Session} has ended, which is open");
    }
}
