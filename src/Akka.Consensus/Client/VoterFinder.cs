using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Client;

/// <summary>The actor that runs the <see cref="VoterSearch"/> and the <see cref="Connections"/> of an ActorSystem.</summary>
internal sealed class VoterFinder : UntypedActor, IWithTimers
{
    private readonly string _path = Context.Self.Path.ToStringWithoutAddress();
    private readonly OutsideTransport _transport;
    private readonly VoterSearch _search;

    // Null once a node has responded, or the log has said why none does.
    private TimeSpan? _warnAt = Clock.Now + Consensus.Get(Context.System).Settings.RequestTimeout;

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

    protected override void PostStop() => _transport.Connections?.Close();

    protected override void OnReceive(object message)
    {
        if (message is Packet packet)
        {
            _transport.Bypass?.Hear(Sender.Path.Address, _path);
            _search.Receive(packet, Sender.Path.Address);
        }
        else if (message is ToNode(var node, var question))
        {
            _transport.Send(node, question, Sender);
        }
        else if (message is Tick)
        {
            _transport.Connections?.Tick(_transport.Nodes.All);
            _transport.Bypass?.Tick(_path);
            _search.Tick();
            WarnIfNeverReached();
        }
    }

    /// <summary>A call can only report that no quorum has responded.</summary>
    private void WarnIfNeverReached()
    {
        if (_warnAt is null || (Clock.Now < _warnAt && !_transport.Nodes.IsAnyReachable))
            return;
        _warnAt = null;
        if (_transport.Problem is { } problem)
            Context.System.ConsensusLog().Warning("This client has not reached a voter yet, and keeps trying. {0}", problem);
    }
}

/// <summary>Asks the <see cref="VoterFinder"/> to send a message to one node. The answer goes to the sender of this message.</summary>
internal sealed record ToNode(Address Node, Packet Packet) : INoSerializationVerificationNeeded;
