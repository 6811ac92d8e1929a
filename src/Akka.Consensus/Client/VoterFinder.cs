using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Client;

/// <summary>The actor that runs the <see cref="VoterSearch"/> and the <see cref="SpareConnections"/> of an ActorSystem.</summary>
internal sealed class VoterFinder : UntypedActor, IWithTimers
{
    private readonly OutsideTransport _transport;
    private readonly VoterSearch _search;

    public VoterFinder(OutsideTransport transport)
    {
        _transport = transport;
        _search = new VoterSearch(transport.Nodes, (node, question) => transport.Send(node, question, Self));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _search.Tick();
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, VoterSearch.TickInterval);
    }

    protected override void PostStop() => _transport.Spares?.Close();

    protected override void OnReceive(object message)
    {
        if (message is Packet packet)
        {
            _search.Receive(packet, Sender.Path.Address);
        }
        else if (message is Tick)
        {
            _transport.Spares?.Tick(_transport.Nodes.SilentFor(SpareConnections.Patience));
            _search.Tick();
        }
    }
}
