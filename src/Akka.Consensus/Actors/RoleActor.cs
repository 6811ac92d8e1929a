using Akka.Actor;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence;
using Akka.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors;

/// <summary>The actor of one role. Connects its <see cref="RoleDriver"/> to Akka's journal, messages and timers.</summary>
internal sealed class RoleActor : UntypedPersistentActor, IWithTimers, IRoleHost
{
    /// <summary>The actor's name below its supervisor.</summary>
    public const string Name = "role";

    private readonly IRole _core;
    private readonly RoleHooks _hooks;
    private readonly RoleDriver _driver;
    private readonly Consensus _consensus;
    private readonly Router _router;
    private readonly RoleAddress _self;
    private readonly Backlog _backlog;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly JournalSweeper _sweeper;
    private readonly RoleJournal _journal;
    private readonly LogLimit _refusals = new();

    // Null on a borrowed seat, because the metrics describe the process's own node.
    private readonly RoleMeter? _meter;
    private Pace _pace;

    /// <param name="role">The role.</param>
    /// <param name="begin">Creates the core.</param>
    /// <param name="consensus">The process's own node.</param>
    /// <param name="router">The router of the role's node.</param>
    /// <param name="journal">The journal of the role's node.</param>
    public RoleActor(Role role, Func<ILoggingAdapter, RoleIncarnation> begin, Consensus consensus, Router router, OpenJournal journal)
    {
        (_core, _hooks) = begin(_log);
        (_consensus, _router, _self) = (consensus, router, new RoleAddress(role, router.Node.Value));
        (var storedId, JournalPluginId, SnapshotPluginId) = PersistenceOf(consensus.Settings.Group, role);
        PersistenceId = journal.Prefix + storedId;
        _meter = router.Node == consensus.Settings.NodeId ? new RoleMeter(consensus.Settings, RolePaths.NameOf(role)) : null;
        _backlog = new Backlog(router.Node, consensus.Settings.MaxBacklog, Context.MailboxLength);
        _sweeper = new JournalSweeper(DeleteMessages);
        _driver = new RoleDriver(_self, _core, this, _backlog, _sweeper);
        var serializer = (SerializerWithStringManifest)Context.System.Serialization.FindSerializerForType(typeof(IEvent));
        _journal = new RoleJournal(storedId, journal.Store, serializer, _log);
    }

    public override string PersistenceId { get; }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The persistence id of a role, and its plugins.</summary>
    public static (string Id, string Journal, string Snapshots) PersistenceOf(string group, Role role) =>
        ($"{group}-{RolePaths.NameOf(role)}",
        "akka.consensus.journal", role == Role.Learner ? "akka.consensus.snapshot-store" : "akka.persistence.no-snapshot-store");

    /// <summary>The persistence ids of all roles of a node.</summary>
    public static List<string> PersistenceIds(string group) =>
        [.. Enum.GetValues<Role>().Except([Role.Client, Role.Participant]).Select(role => PersistenceOf(group, role).Id)];

    /// <remarks>The backlog bounds the stash. Without a capacity, Akka would merge the whole configuration to find one.</remarks>
    public static Props PropsOf(Role role, Func<ILoggingAdapter, RoleIncarnation> begin, Consensus consensus, Router router,
        OpenJournal journal) => Props.Create(() => new RoleActor(role, begin, consensus, router, journal))
            .WithDeploy(Deploy.Local).WithDispatcher(DispatcherOf(role)).WithStashCapacity(int.MaxValue);

    void IRoleHost.Append(IEvent change)
    {
        var (row, begun) = (_journal.Add(change), RoleMeter.BeginWrite());
        PersistAsync(row, _ =>
        {
            _meter?.Written(begun);
            _driver.Written(LastSequenceNr, change);
        });
    }

    void IRoleHost.Save(Snapshot snapshot) => SaveSnapshot(snapshot);

    void IRoleHost.ScheduleDeletion(Action delete)
    {
        if (_consensus.Setup.DeleteDelay is { } delay)
            Timers.StartSingleTimer(key: delete, new DeletionDue(delete), delay);
        else
            delete();
    }

    void IRoleHost.Send(RoleAddress to, IMessage message)
    {
        _meter?.Sending(message);
        if (!_hooks.TrySend(to, message))
            _router.Send(_self, Self, to, message);
    }

    void IRoleHost.Tell(IOutcome outcome) => throw new InvariantException($"the {_self.Role} has no application to tell {outcome}");

    void IRoleHost.Run(Job job) => JobEnded.Run(job, Self);

    void IRoleHost.Remind(Reminder reminder) =>
        Timers.StartSingleTimer(reminder.Message, new JobEnded(() => reminder.Message), reminder.Delay);

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not Packet packet)
            return base.AroundReceive(receive, message);

        // The acceptor sets the stamp on its own thread. A message that was refused just before that is no forgery.
        var identity = _router.Identity;
        var stamp = identity.Stamp;
        if (!_router.Authorizes(packet, Sender, _self))
        {
            if (identity.Refuses(packet))
                _hooks.Refused(packet, Sender);
            else if (identity.Stamp == stamp && !_router.RefusesCopy(packet, Sender, _log) && !IsForPredecessor(packet))
                Context.LogRefusal(packet, _refusals, _router.Senders);
            return true;
        }

        if (!_backlog.ShouldDrop(packet.From, packet.Message, IsRecovering))
            return base.AroundReceive(receive, message);
        _meter?.Dropped();
        if (packet.Message is ClientMessage refused)
            Refuse(refused);
        return true;
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer offer:
                _driver.Recover((Snapshot)offer.Snapshot);
                break;
            case RecoveryCompleted:
                Start();
                break;
            default:
                _driver.Recover(LastSequenceNr, _journal.Read(message, LastSequenceNr));
                break;
        }
    }

    protected override void OnCommand(object message)
    {
        try
        {
            Handle(message);

            // Only now: the core's step may take long, and other actors must not wait behind it.
            using var scope = new InlineScope();
            _driver.Execute();
            SetTick();
            _hooks.AfterStep();
        }
        catch (Exception impossible) when (RoleDriver.IsFatal(impossible))
        {
            GiveUp(impossible);
        }
        catch (Exception broken)
        {
            // Stop instead of restarting at once: the supervisor restarts the actor after a back-off.
            if (!_hooks.TryAbandonNode(broken))
                _log.Error(broken, "The {0} failed and is restarting: {1}", _self.Role, broken.Message);
            Context.Stop(Self);
        }
    }

    protected override void PreStart()
    {
        _router.Add(_self.Role, Self);
        base.PreStart();
    }

    protected override void PostStop()
    {
        _router.Remove(_self.Role, Self);
        _hooks.Stopped();
        base.PostStop();
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        if (RoleDriver.IsFatal(reason))
            GiveUp(reason);
        else if (_journal.AsFatalFailure(reason) is { } refusal)
            GiveUp(refusal);
        else if (!_hooks.TryAbandonNode(reason))
            base.OnRecoveryFailure(reason, message);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _meter?.WriteFailed();
        if (_journal.AsFatalFailure(cause) is { } refusal)
            GiveUp(refusal);
        else if (!_hooks.TryAbandonNode(cause))
            _log.Error("The {0} could not write to its journal and is restarting: {1}", _self.Role, cause.Message);
    }

    /// <summary>By default Akka only logs a rejected event, and the role would continue with a gap in its journal.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        _meter?.WriteFailed();
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    /// <summary>Akka does not treat an exception thrown here as a recovery failure, so it is caught.</summary>
    private void Start()
    {
        try
        {
            _journal.Complete(LastSequenceNr);
            _driver.Start(Clock.Now);
            _hooks.Started();
            _driver.Execute();
            SetTick();
        }
        catch (Exception impossible) when (RoleDriver.IsFatal(impossible) || impossible is JournalException)
        {
            GiveUp(impossible);
        }
    }

    private void Handle(object message)
    {
        var now = Clock.Now;
        switch (message)
        {
            case Packet { Message: not Core.AtomicCommit.Frame } packet:
                _router.Learn(packet, Sender);
                _driver.Receive(now, packet.From, packet.Message);
                break;
            case Tick:
                _pace = Pace.Idle;
                _driver.Tick(now);
                _hooks.Ticked(now);
                break;
            case TransactionHandOver when _core is Core.AtomicCommit.ITransactionHolder holder:
                Sender.Tell(holder.TryLeave(now));
                break;
            case JobEnded ended:
                _driver.Receive(now, _self, ended.Result());
                break;
            case SaveSnapshotSuccess:
                _driver.Saved(now, isDurable: true);
                break;
            case SaveSnapshotFailure failure:
                _log.Warning(
                    "The {0} could not store a snapshot, so the previous one stays in use: {1}", _self.Role, failure.Cause.Message);
                _driver.Saved(now, isDurable: false);
                break;
            case DeletionDue due:
                due.Delete();
                break;
            case DeleteMessagesSuccess:
                _sweeper.Swept();
                break;
            case DeleteMessagesFailure failure:
                _log.Warning("The {0} could not delete old rows from its journal, and will retry later: {1}", _self.Role,
                    failure.Cause.Message);
                _sweeper.Failed();
                break;
            default:
                if (!_hooks.Receive(now, message, Sender, _driver.Effects))
                    Unhandled(message);
                break;
        }
    }

    /// <summary>A node that is back with an empty folder gets its predecessor's messages until it has replaced it.</summary>
    private bool IsForPredecessor(Packet packet) =>
        (packet.ToNode ?? packet.To?.Node) is { } meant && NodeName.AreNamesakes(meant, _self.Node);

    private void Refuse(ClientMessage asked) =>
        Sender.Tell(new Packet(_self, new Overloaded(Taken: 0)) { Stamp = _router.Identity.StampForClients }.Local()
            .For(RoleAddress.Client(asked.Client)));

    /// <summary>An idle role gets no ticks, so an idle node uses almost no CPU.</summary>
    private void SetTick()
    {
        var pace = _driver.Pace;
        if (pace <= _pace)
            return;
        _pace = pace;
        var delay = pace == Pace.Slow ? Beat.Until(_consensus.Settings.Limits.ElectionTimeout / 4) : _consensus.Settings.HeartbeatInterval;
        Timers.StartSingleTimer(Tick.Instance, Tick.Instance, delay);
    }

    private static string DispatcherOf(Role role) => role switch
    {
        Role.Proposer or Role.Acceptor => "akka.consensus.dispatcher",
        Role.Coordinator or Role.CommitAcceptor => "akka.consensus.transaction-dispatcher",
        _ => "akka.consensus.state-dispatcher",
    };

    private void GiveUp(Exception reason)
    {
        Context.Stop(Self);

        // A broken invariant is a fault of this process's code, and any other reason concerns only the node's journal.
        if (reason is not InvariantException && _hooks.TryAbandonNode(reason))
            return;
        if (reason is JournalCorruptException or AmnesiaException)
            reason = _consensus.Setup.MarkDamaged(reason);
        _log.Error(reason is JournalException ? null : reason, "The {0} has stopped permanently. {1}", _self.Role, reason.Message);
        _consensus.Fail($"The {RolePaths.NameOf(_self.Role)} has stopped permanently. {reason.Message}");
    }

    private sealed record DeletionDue(Action Delete) : INoSerializationVerificationNeeded;
}
