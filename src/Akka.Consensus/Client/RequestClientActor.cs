using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Client;

/// <summary>The actor that runs a <see cref="RequestClientShell"/>.</summary>
internal sealed class RequestClientActor : UntypedActor, IWithTimers
{
    private readonly LogLimit _refusals = new();
    private readonly IClientTransport _transport;
    private readonly TimeSpan _tickInterval;
    private readonly RequestClientShell _shell;
    private bool _isRestarting;

    public RequestClientActor(ConsensusSettings settings, IClientTransport transport, CallLimit limit)
    {
        (_transport, _tickInterval) = (transport, settings.ClientTick);
        _shell = new RequestClientShell(settings.Client, ClientRuntime.Real, limit, Context.GetLogger(),
            (to, packet) => transport.Send(to, packet, Self));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreRestart(Exception reason, object message)
    {
        _isRestarting = true;
        base.PreRestart(reason, message);
    }

    protected override void PostStop() => _shell.Stop(_isRestarting);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Packet { Message: Unreadable } packet:
                Context.LogRefusal(packet, _refusals);
                break;
            case Packet packet when !_transport.IsAuthentic(packet, Sender, _shell.Address):
                break; // the sender only claims to be a voter
            default:
                if (!_shell.Receive(message))
                    Unhandled(message);
                break;
        }

        // Do not restart a running timer: frequent requests would postpone the tick indefinitely.
        if (!_shell.IsIdle && !Timers.IsTimerActive(Tick.Instance))
            Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, _tickInterval);
        else if (_shell.IsIdle && message is Tick)
            Timers.Cancel(Tick.Instance);
    }
}
