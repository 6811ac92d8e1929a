using System.Net;
using Akka.Actor;
using Akka.Consensus.Remoting;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Closes the connections to a node of the cluster that is running, but does not respond on them. Akka.Remote then connects again.
/// </summary>
/// <remarks>
/// When two nodes connect to each other at the same time, Akka may end up not reading the connection to which the peer writes. Transport
/// heartbeats keep that connection open indefinitely. Akka reports neither this state nor every step that leads to it, so it is detected
/// by its effect: see <see cref="ConnectionCheck"/>. Nothing is sent to a member whose cluster heartbeats work.
/// <para>
/// A wrong decision has the effect of a TCP reset: messages in flight are lost, and system messages are sent again. Akka's public
/// <c>Quarantine</c> is not used, because it discards the sequence numbers of system messages, and the peer would quarantine this node.
/// </para>
/// </remarks>
internal sealed class ConnectionMonitor(Peers peers) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(3);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.System.ConsensusLog("peers");
    private readonly Dictionary<NodeAddress, ConnectionCheck> _checks = [];

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, Interval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Tick when !peers.Routes.IsSilent:
                FindReaders();
                break;
            case ActorIdentity { MessageId: FindReader find, Subject: IInternalActorRef reader }:
                Advance(find.Node, reader);
                break;
            case ActorIdentity { MessageId: FindInbound, Subject: IInternalActorRef endpoint }:
                endpoint.Stop();
                break;
            case ActorIdentity { MessageId: int, Subject.Path.Address: var node }:
                _checks.GetValueOrDefault(node)?.OnResponse();
                break;
            case Handshake { Announced: { } announced } handshake when announced != handshake.Node:
                _checks.GetValueOrDefault(handshake.Node)?.OnOtherAddress();
                break;
            case Handshake handshake:
                _checks.GetValueOrDefault(handshake.Node)?.OnHandshake(hasSucceeded: handshake.Announced is not null);
                break;
        }
    }

    private static string NameOf(NodeAddress node) => WebUtility.UrlEncode(node.ToString());

    /// <summary>Akka has no API for its connections, so this finds their actors by name.</summary>
    private void Find(string endpoint, object purpose) =>
        Context.ActorSelection($"/system/endpointManager/{endpoint}").Tell(new Identify(purpose), Self);

    /// <summary>Only an open connection has a reader. A probe must not make Akka connect to a node that is down.</summary>
    private void FindReaders()
    {
        var detector = _cluster.FailureDetector;
        var nodes = peers.Discovery.Candidates.Concat(_cluster.Settings.SeedNodes).Concat(peers.Members.Where(detector.IsMonitoring))
            .Where(node => node != _cluster.SelfAddress).ToHashSet();
        foreach (var gone in _checks.Keys.Except(nodes).ToList())
            _checks.Remove(gone);
        foreach (var node in nodes)
        {
            // The detector reports a new member as available for some seconds, whether it responds or not.
            var isAvailable = detector.IsMonitoring(node) && detector.IsAvailable(node);
            if (!isAvailable || _checks.GetValueOrDefault(node) is { IsWaiting: true })
                Find($"reliableEndpointWriter-{NameOf(node)}-*/endpointWriter/endpointReader-*", new FindReader(node));
        }
    }

    private void Advance(NodeAddress node, IInternalActorRef reader)
    {
        if (!_checks.TryGetValue(node, out var check))
        {
            // Akka's deadline is the pause plus one interval, and it checks the deadline once in each interval.
            var silence = TicksOf("transport-failure-detector.acceptable-heartbeat-pause")
                + 2 * TicksOf("transport-failure-detector.heartbeat-interval");
            _checks[node] = check = new ConnectionCheck(Association.Suits(_system), TicksOf("retry-gate-closed-for"), silence);
        }

        switch (check.Advance(connection: reader))
        {
            case ConnectionCheck.Step.Probe:
                // Every ActorSystem responds to this, on Akka's internal dispatcher. Untrusted mode would drop a selection.
                _system.Provider.ResolveActorRef(new RootActorPath(node) / "system").Tell(new Identify(0), Self);
                break;
            case ConnectionCheck.Step.Handshake:
                HandshakeAsync(node).PipeTo(Self);
                break;
            case ConnectionCheck.Step.Close:
                _log.Info("The peer {0} does not respond on its open connection. This node closes the connection and opens another.", node);
                reader.Parent.Stop();
                Find($"endpointWriter-{NameOf(node)}-*", new FindInbound());
                break;
        }
    }

    private int TicksOf(string key) =>
        (int)Math.Ceiling(_system.Settings.Config.GetTimeSpan($"akka.remote.{key}", TimeSpan.Zero) / Interval);

    /// <summary>The separate connection has an address of its own, so it does not disturb Akka's.</summary>
    private async Task<Handshake> HandshakeAsync(NodeAddress node)
    {
        var association = new Association(node, TcpTransport.TlsOf(_system), post: _ => { }) { Prober = _cluster.SelfAddress };
        association.Start();
        await ((Task)association.Announced).WaitAsync(HandshakeTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = association.CloseAsync();
        return new Handshake(node, await association.Announced.ConfigureAwait(false));
    }

    /// <summary>Finds the reader of the connection to which this node writes. Its parent owns that connection.</summary>
    private sealed record FindReader(NodeAddress Node);

    /// <summary>Finds the owner of a second connection, from which this node only reads.</summary>
    private sealed record FindInbound;

    /// <summary>A handshake has ended. The peer has announced its own address, unless it has failed.</summary>
    private sealed record Handshake(NodeAddress Node, NodeAddress? Announced);

    private sealed class Tick
    {
        public static Tick Instance { get; } = new();
    }
}
