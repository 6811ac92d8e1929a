using Akka.Actor;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Event;
using Akka.Persistence;
using Akka.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors;

/// <summary>The actor of one role. Passes messages to the role's core, and carries out the resulting effects in order.</summary>
internal sealed class RoleActor : UntypedPersistentActor, IWithTimers
{
    /// <summary>The actor's name below its supervisor.</summary>
    public const string Name = "role";

    private readonly IRole _core;
    private readonly RoleHooks _hooks;
    private readonly Consensus _consensus;
    private readonly Router _router;
    private readonly RoleAddress _self;
    private readonly Effects _effects = new();
    private readonly Backlog _backlog;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SnapshotWriter _snapshots;
    private readonly JournalSweeper _sweeper;
    private readonly WriteOrder<Effect> _writes;
    private readonly RoleJournal _journal;
    private readonly RoleMeter _meter;
    private readonly LogLimit _refusals = new();
    private readonly TimeSpan _slowTickInterval;
    private readonly List<IEvent> _postponed = [];
    private Pace _pace;

    public RoleActor(Role role, Func<ILoggingAdapter, RoleIncarnation> begin, Consensus consensus, Router router)
    {
        (_core, _hooks) = begin(_log);
        _consensus = consensus;
        _router = router;
        _self = new RoleAddress(role, consensus.Settings.NodeId.Value);
        _backlog = new Backlog(consensus.Settings.NodeId, consensus.Settings.MaxBacklog, Context.MailboxLength);
        (PersistenceId, JournalPluginId, SnapshotPluginId) = PersistenceOf(consensus.Settings.Group, role);
        _meter = new RoleMeter(consensus.Settings, RolePaths.NameOf(role));
        _slowTickInterval = consensus.Settings.Limits.ElectionTimeout / 4;
        _snapshots = new SnapshotWriter(SaveSnapshot);
        _sweeper = new JournalSweeper(DeleteMessages);
        _writes = new WriteOrder<Effect>(SendDeferred);
        var serializer = (SerializerWithStringManifest)Context.System.Serialization.FindSerializerForType(typeof(IEvent));
        _journal = new RoleJournal(PersistenceId, JournalExtension.Get(Context.System).Store.Rows, serializer, _log);
    }

    public override string PersistenceId { get; }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>The persistence id of a role, and its plugins.</summary>
    public static (string Id, string Journal, string Snapshots) PersistenceOf(string group, Role role) =>
        ($"{group}-{RolePaths.NameOf(role)}",
        "akka.consensus.journal", role == Role.Learner ? "akka.consensus.snapshot-store" : "akka.persistence.no-snapshot-store");

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not Packet packet)
            return base.AroundReceive(receive, message);

        // The acceptor sets the stamp on its own thread. A message that was refused just before that is no forgery.
        var identity = _consensus.Peers.Identity;
        var stamp = identity.Stamp;
        if (!_router.Authorizes(packet, Sender, _self))
        {
            if (identity.Refuses(packet))
                _hooks.Refused(packet, Sender);
            else if (identity.Stamp == stamp && !_router.RefusesCopy(packet, Sender, _log) && !IsForPredecessor(packet))
                Context.LogRefusal(packet, _refusals, _consensus.Peers.Senders);
            return true;
        }

        if (!_backlog.ShouldDrop(packet, IsRecovering))
            return base.AroundReceive(receive, message);
        _meter.Dropped();
        if (packet.Message is ClientMessage refused)
            Refuse(refused);
        return true;
    }

    protected override void OnRecover(object message)
    {
        switch (message)
        {
            case SnapshotOffer offer:
                _core.Recover((IEvent)offer.Snapshot);
                break;
            case RecoveryCompleted:
                Start();
                break;
            default:
                var stored = _journal.Read(message, LastSequenceNr);
                _sweeper.Recovered(LastSequenceNr, stored is ICheckpoint);
                if (stored is not null)
                    _core.Recover(stored);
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
            Execute();
            SetTick();
            _hooks.AfterStep();
        }
        catch (Exception impossible) when (IsFatal(impossible))
        {
            GiveUp(impossible);
        }
        catch (Exception broken)
        {
            // Stop instead of restarting at once: the supervisor restarts the actor after a back-off.
            _log.Error(broken, "The {0} failed and is restarting: {1}", _self.Role, broken.Message);
            _effects.Clear();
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
        if (IsFatal(reason))
            GiveUp(reason);
        else if (_journal.AsFatalFailure(reason) is { } refusal)
            GiveUp(refusal);
        else
            base.OnRecoveryFailure(reason, message);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _meter.WriteFailed();
        if (_self.Role == Role.Acceptor)
            _router.Send(_self, Self, RoleAddress.Proposer(_self.Node), new WriteFailed(2 * _consensus.Settings.MaxBackoff));
        if (_journal.AsFatalFailure(cause) is { } refusal)
            GiveUp(refusal);
        else
            _log.Error("The {0} could not write to its journal and is restarting: {1}", _self.Role, cause.Message);
    }

    /// <summary>By default Akka only logs a rejected event, and the role would continue with a gap in its journal.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        _meter.WriteFailed();
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    /// <summary>Akka does not treat an exception thrown here as a recovery failure, so it is caught.</summary>
    private void Start()
    {
        try
        {
            _journal.Complete(LastSequenceNr);
            _sweeper.Start();
            _core.Start(Clock.Now, _effects);
            _hooks.Started();
            Execute();
            SetTick();
        }
        catch (Exception impossible) when (IsFatal(impossible) || impossible is JournalException)
        {
            GiveUp(impossible);
        }
    }

    private void Handle(object message)
    {
        var now = Clock.Now;
        switch (message)
        {
            case Packet packet:
                _router.Learn(packet, Sender);
                _core.Receive(now, packet.From, packet.Message, _effects);
                break;
            case Tick:
                _pace = Pace.Idle;
                PersistPostponed();
                if (!_backlog.IsJournalBehind)
                    _core.Tick(now, _effects);
                _hooks.Ticked(now);
                break;
            case TransactionHandOver when _core is Core.AtomicCommit.ITransactionHolder holder:
                Sender.Tell(holder.TryLeave(now));
                break;
            case JobEnded ended:
                _core.Receive(now, _self, ended.Result(), _effects);
                break;
            case SaveSnapshotSuccess:
                Saved(now, isDurable: true);
                break;
            case SaveSnapshotFailure failure:
                _log.Warning(
                    "The {0} could not store a snapshot, so the previous one stays in use: {1}", _self.Role, failure.Cause.Message);
                Saved(now, isDurable: false);
                break;
            case SweepDue due:
                _sweeper.SweepUpTo(due.UpTo);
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
                if (!_hooks.Receive(now, message, Sender, _effects))
                    Unhandled(message);
                break;
        }
    }

    /// <summary>A node that is back with an empty folder gets its predecessor's messages until it has replaced it.</summary>
    private bool IsForPredecessor(Packet packet) =>
        (packet.ToNode ?? packet.To?.Node) is { } meant && NodeName.AreNamesakes(meant, _self.Node);

    private void Refuse(ClientMessage asked) =>
        Sender.Tell(new Packet(_self, new Overloaded(Taken: 0)) { Stamp = _consensus.Peers.Identity.StampForClients }.Local()
            .For(RoleAddress.Client(asked.Client)));

    /// <summary>An idle role gets no ticks, so an idle node uses almost no CPU.</summary>
    private void SetTick()
    {
        var pace = _postponed.Count > 0 ? Pace.Busy : _core.Pace;
        if (pace <= _pace)
            return;
        _pace = pace;
        var delay = pace == Pace.Slow ? Beat.Until(_slowTickInterval) : _consensus.Settings.HeartbeatInterval;
        Timers.StartSingleTimer(Tick.Instance, Tick.Instance, delay);
    }

    private void Execute()
    {
        foreach (var effect in _effects.Items)
            Execute(effect);
        _effects.Clear();
    }

    private void Execute(Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist when effect.Event is ICleanup:
                _postponed.Add(effect.Event);
                break;
            case EffectKind.Persist:
                PersistPostponed();
                Persist(effect.Event!);
                break;
            case EffectKind.Save:
                _snapshots.Save(effect.Snapshot!);
                break;
            case EffectKind.Offload:
                JobEnded.Run((Job)effect.Message!, Self);
                break;
            case EffectKind.Remind when effect.Message is Reminder reminder:
                Timers.StartSingleTimer(reminder.Message, new JobEnded(() => reminder.Message), reminder.Delay);
                break;
            case EffectKind.Send:
                Send(effect);
                break;
            case EffectKind.SendWhenDurable:
                PersistPostponed();
                if (_backlog.TryDefer(effect.Message!))
                    _writes.Run(effect);
                break;
            default:
                throw new InvariantException($"the {_self.Role} has no application, so it cannot {effect.Kind}");
        }
    }

    private void PersistPostponed()
    {
        foreach (var cleanup in _postponed)
            Persist(cleanup);
        _postponed.Clear();
    }

    private void Persist(IEvent change)
    {
        var row = _journal.Add(change, out var durable);

        // This writes a file too, and an actor that runs inline must not wait for the disk.
        row.OnDurable = durable;
        var begun = RoleMeter.BeginWrite();
        _backlog.Defer();
        _writes.Begin();
        PersistAsync(row, _ =>
        {
            _backlog.Done();
            _meter.Written(begun);
            if (change is ICheckpoint)
                Sweep(upTo: LastSequenceNr - 1);
            _writes.Written();
        });
    }

    private void Sweep(long upTo)
    {
        if (_consensus.Setup.DeleteDelay is { } delay)
            Timers.StartSingleTimer(key: upTo, new SweepDue(upTo), delay);
        else
            _sweeper.SweepUpTo(upTo);
    }

    private void Saved(TimeSpan now, bool isDurable) =>
        _core.Receive(now, _self, new SnapshotSaved(_snapshots.Finish(), isDurable), _effects);

    private void SendDeferred(Effect effect)
    {
        _backlog.Done(effect.Message!);
        Send(effect);
    }

    private void Send(Effect effect)
    {
        _meter.Sending(effect.Message!);
        _router.Send(_self, Self, effect.To, effect.Message!);
    }

    /// <summary>Whether a core has found that this node must not vote. A restart would find the same.</summary>
    private static bool IsFatal(Exception failure) => failure is InvariantException or ForeignJournalException or AmnesiaException;

    private void GiveUp(Exception reason)
    {
        if (reason is JournalCorruptException or AmnesiaException)
            reason = _consensus.Setup.MarkDamaged(reason);
        _log.Error(reason is JournalException ? null : reason, "The {0} has stopped permanently. {1}", _self.Role, reason.Message);
        _consensus.Fail($"The {RolePaths.NameOf(_self.Role)} has stopped permanently. {reason.Message}");
        Context.Stop(Self);
    }

    private sealed record SweepDue(long UpTo) : INoSerializationVerificationNeeded;
}
