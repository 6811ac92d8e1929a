using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>The actor that runs the <see cref="LockClientShell"/> of an ActorSystem.</summary>
internal sealed class LockClientActor : UntypedActor, IWithTimers, ILockClientHost
{
    private readonly IActorRef _self = Context.Self;
    private readonly LogLimit _refusals = new();
    private readonly IClientTransport _transport;
    private readonly TimeSpan _tickInterval;
    private readonly LockClientShell _shell;
    private bool _isRestarting;
    private bool _isSleeping;

    public LockClientActor(ShellFactory create, IClientTransport transport, TimeSpan tickInterval)
    {
        (_transport, _tickInterval) = (transport, tickInterval);
        _shell = create(this);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public ILoggingAdapter Log { get; } = Context.GetLogger();

    public NodeId? LocalLearner => _transport.LocalLearner;

    public void Post(object message) => _self.Tell(message);

    public void Send(RoleAddress target, Packet packet) => _transport.Send(target, packet, _self);

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self,
        _transport is OutsideTransport { Connections: not null } ? typeof(AssociationEnded) : typeof(Remote.DisassociatedEvent));

    protected override void PreRestart(Exception reason, object message)
    {
        _isRestarting = true;
        base.PreRestart(reason, message);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _shell.Stop(_isRestarting);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Packet { Message: Unreadable } packet:
                Context.LogRefusal(packet, _refusals);
                break;
            case Packet packet when !_transport.IsAuthentic(packet, Sender, _shell.Address):
                break; // the sender only claims to be a voter
            case Remote.DisassociatedEvent closed:
                Disconnected(closed.RemoteAddress);
                break;
            case AssociationEnded ended:
                Disconnected(ended.Node);
                break;
            default:
                if (!_shell.Receive(message))
                    Unhandled(message);
                break;
        }

        ScheduleTick(quietFor: message is Tick ? _shell.QuietFor : TimeSpan.Zero);
    }

    /// <summary>An idle client needs no timer. One that only holds locks, like each cluster member, sleeps between keep-alives.</summary>
    private void ScheduleTick(TimeSpan quietFor)
    {
        var wasSleeping = _isSleeping;
        _isSleeping = quietFor > _tickInterval;
        if (_shell.IsIdle)
            Timers.Cancel(Tick.Instance);
        else if (_isSleeping)
            Timers.StartSingleTimer(Tick.Instance, Tick.Instance, quietFor);
        else if (wasSleeping || !Timers.IsTimerActive(Tick.Instance))
            Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, _tickInterval);
    }

    private void Disconnected(Address address)
    {
        if (_transport.Disconnected(address) is { } voter)
            _shell.Receive(new VoterDisconnected(voter));
    }
}
