using System.Net;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Closes a connection to a node of the cluster if Akka.Remote drops everything that arrives on it. Akka then connects again.
/// </summary>
/// <remarks>
/// When two nodes connect to each other at the same time, Akka stops reading the outbound connection and never resumes. A peer that takes
/// this node for a new incarnation abandons its own connection, with or without closing it, and writes to the unread one. Transport
/// heartbeats keep that one open indefinitely. Akka does not expose this state. It can begin only when an inbound connection opens or
/// closes, or before this actor starts, so the connection is probed only then.
/// <para>
/// A wrong decision has the effect of a TCP reset: messages in flight are lost, and system messages are sent again. Akka's public
/// <c>Quarantine</c> is not used, because it discards the sequence numbers of system messages, and the peer would quarantine this node.
/// </para>
/// </remarks>
internal sealed class ConnectionMonitor(Peers peers) : UntypedActor, IWithTimers
{
    // Probes are counted, not timed, so that a pause of this process is not held against the peer.
    private const int MaxProbes = 6;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.System.ConsensusLog("peers");

    public ITimerScheduler Timers { get; set; } = null!;

    private IEnumerable<NodeAddress> Nodes => peers.Discovery.Candidates.Union(peers.Members).Union(_cluster.Settings.SeedNodes);

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<AssociationEvent>(Self);
        foreach (var node in Nodes)
            Schedule(new Check(node));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociationEvent { IsInbound: true, RemoteAddress: var node }:
                Schedule(new Check(node));
                break;
            case Check check when !peers.Routes.IsSilent && Nodes.Contains(check.Node):
                // Without a reader there is no connection, and the check ends.
                Context.ActorSelection(ReaderOf(check.Node)).Tell(new Identify(check), Self);
                break;
            case ActorIdentity { MessageId: Check check, Subject: IInternalActorRef reader }:
                ProbeOrClose(reader.Equals(check.Reader) ? check : new Check(check.Node, reader), reader);
                break;
            case ActorIdentity { Subject.Path.Address: var node }:
                Timers.Cancel(node);
                break;
        }
    }

    /// <summary>The path of Akka's reader of the connection to which this node writes. Its parent owns that connection.</summary>
    private static string ReaderOf(NodeAddress node) =>
        $"/system/endpointManager/reliableEndpointWriter-{WebUtility.UrlEncode(node.ToString())}-*/endpointWriter/endpointReader-*";

    private void Schedule(Check check) => Timers.StartSingleTimer(check.Node, check, Interval);

    private void ProbeOrClose(Check check, IInternalActorRef reader)
    {
        if (check.Probes >= MaxProbes && !IsReceivingFrom(check.Node))
        {
            _log.Info("The connection to {0} is open, but no messages arrive on it. This node closes it and connects again.", check.Node);
            reader.Parent.Stop();
            return;
        }

        // Every ActorSystem responds to this, whatever its version. Untrusted mode would drop a selection.
        var provider = ((ExtendedActorSystem)Context.System).Provider;
        provider.ResolveActorRef(new RootActorPath(check.Node) / "system").Tell(new Identify(check.Probes), Self);
        Schedule(check with { Probes = check.Probes + 1 });
    }

    /// <summary>On a congested connection the response waits in a queue, but other messages keep arriving.</summary>
    private bool IsReceivingFrom(NodeAddress node) => peers.Book.IsHeardAt(Clock.Now, node)
        || (_cluster.FailureDetector.IsMonitoring(node) && _cluster.FailureDetector.IsAvailable(node));

    /// <param name="Node">The peer.</param>
    /// <param name="Reader">Identifies the connection that is probed; null before the first probe.</param>
    /// <param name="Probes">How many probes are without a response.</param>
    private sealed record Check(NodeAddress Node, IActorRef? Reader = null, int Probes = 0) : INoSerializationVerificationNeeded;
}
