using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors.Seats;

/// <summary>
/// Passes messages to one core of a <see cref="BorrowedNode"/>, and carries out its effects in order. Only the node's thread may call it.
/// </summary>
internal sealed class BorrowedRole
{
    private readonly RoleAddress _self;
    private readonly IRole _core;
    private readonly string _persistenceId;
    private readonly BorrowedJournal _journal;
    private readonly Router _router;
    private readonly IActorRef _inlet;
    private readonly Action<Action> _post;
    private readonly Effects _effects = new();
    private readonly Backlog _backlog;
    private readonly WriteOrder<Effect> _writes;
    private readonly HashSet<IMessage> _reminders = [];

    /// <param name="self">The role.</param>
    /// <param name="core">Its core.</param>
    /// <param name="consensus">The process's own node.</param>
    /// <param name="journal">The borrowed seat's journal.</param>
    /// <param name="router">The borrowed node's router.</param>
    /// <param name="inlet">The sender of the role's messages, which shows other processes where it runs.</param>
    /// <param name="post">Runs an action on the node's thread.</param>
    public BorrowedRole(RoleAddress self, IRole core, Consensus consensus, BorrowedJournal journal, Router router, IActorRef inlet,
        Action<Action> post)
    {
        (_self, _core, _journal, _router, _inlet, _post) = (self, core, journal, router, inlet, post);
        _persistenceId = RoleActor.PersistenceOf(consensus.Settings.Group, self.Role).Id;
        _backlog = new Backlog(self.Node, consensus.Settings.MaxBacklog, () => CountQueued());
        _writes = new WriteOrder<Effect>(effect =>
        {
            _backlog.Done(effect.Message!);
            Send(effect);
        });
    }

    /// <summary>Returns how many actions wait for the node's thread.</summary>
    public Func<int> CountQueued { private get; init; } = () => 0;

    public void Recover() => _journal.Replay(_persistenceId, _core, hasSnapshot: _self.Role == Role.Learner);

    /// <param name="started">Runs before the first effects.</param>
    public void Start(Action started)
    {
        _core.Start(Clock.Now, _effects);
        started();
        Execute();
    }

    public void Receive(Packet packet, IActorRef sender)
    {
        if (!_router.Authorizes(packet, sender, _self) || _backlog.ShouldDrop(packet, isRecovering: false))
            return;
        _router.Learn(packet, sender);
        _core.Receive(Clock.Now, packet.From, packet.Message, _effects);
        Execute();
    }

    /// <summary>A reminder only saves time, so it waits for the tick.</summary>
    public void Tick()
    {
        var reminders = _reminders.ToList();
        _reminders.Clear();
        reminders.ForEach(Notify);
        if (!_backlog.IsJournalBehind && _core.Pace != Pace.Idle)
            _core.Tick(Clock.Now, _effects);
        Execute();
    }

    private void Notify(IMessage message)
    {
        _core.Receive(Clock.Now, _self, message, _effects);
        Execute();
    }

    private void Execute()
    {
        foreach (var effect in _effects.Items)
            Execute(effect);
        _effects.Clear();
    }

    private void Execute(Effect effect)
    {
        switch (effect)
        {
            case { Kind: EffectKind.Persist, Event: { } change }:
                _backlog.Defer();
                _writes.Begin();
                _journal.Append(_persistenceId, change, Written);
                break;
            case { Kind: EffectKind.Save, Snapshot: { } snapshot }:
                _journal.Save(_persistenceId, snapshot, isDurable => Notify(new SnapshotSaved(snapshot.Index, isDurable)));
                break;
            case { Kind: EffectKind.Offload, Message: Job job }:
                JobEnded.Run(job, ended => _post(() => Notify(ended.Result())));
                break;
            case { Kind: EffectKind.Remind, Message: Reminder reminder }:
                _reminders.Add(reminder.Message);
                break;
            case { Kind: EffectKind.Send }:
                Send(effect);
                break;
            case { Kind: EffectKind.SendWhenDurable }:
                if (_backlog.TryDefer(effect.Message!))
                    _writes.Run(effect);
                break;
            default:
                throw new InvariantException($"the {_self.Role} has no application, so it cannot {effect.Kind}");
        }
    }

    private void Written()
    {
        _backlog.Done();
        _writes.Written();
    }

    private void Send(Effect effect) => _router.Send(_self, _inlet, effect.To, effect.Message!);
}
