using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>Closes the connections whose messages Akka.Remote discards or never reads. Akka then connects again.</summary>
/// <remarks>
/// When two nodes connect to each other at the same time, Akka may end up not reading the connection to which the peer writes. Transport
/// heartbeats keep that connection open indefinitely. <see cref="ConnectionCheck"/> recognizes this state.
/// <para>
/// A wrong decision has the effect of a TCP reset: messages in flight are lost, and system messages are sent again. Akka's public
/// <c>Quarantine</c> is not used, because it discards the sequence numbers of system messages, and the peer would quarantine this node.
/// </para>
/// <para>Akka also leaves a connection without a reader if a restarted process is still in its handshake, or is just connecting, when the
/// cluster removes its predecessor.</para>
/// <para>A silent connection to an unreachable member is closed too, so that TCP's back-off does not prolong an outage.</para>
/// <para>This class would be needless if Akka closed unread connections, and kept a new endpoint registered when its predecessor
/// stops.</para>
/// </remarks>
/// <param name="peers">The addresses of members and possible voters; null when this process is about to exit.</param>
/// <param name="hasOurProvider">Whether the cluster uses our downing provider.</param>
internal sealed class ConnectionMonitor(Func<IEnumerable<Address>?> peers, bool hasOurProvider) : UntypedActor, IWithTimers
{
    private const string Tick = "tick";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // Akka's default for a silent connection. A shorter timeout applies to the transport's heartbeats, which a busy process still sends.
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromMinutes(2);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.System.ConsensusLog("peers");
    private Dictionary<ActorCell, ConnectionCheck> _checks = [];
    private List<(Address Peer, ActorCell Connection)> _abandoned = [];

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick, Tick, Interval);

    protected override void OnReceive(object message)
    {
        if (message is not Tick || peers()?.Concat(_cluster.Settings.SeedNodes).ToHashSet() is not { } nodes)
            return;
        var endpoints = AkkaEndpoints.Find(_system).Where(endpoint => nodes.Contains(endpoint.Peer)).ToList();
        _checks = endpoints.ToDictionary(e => e.Reader, e => _checks.GetValueOrDefault(e.Reader) ?? new ConnectionCheck(SilenceTicks()));
        endpoints.ForEach(Advance);
        CloseAbandoned();
    }

    /// <summary>
    /// When Akka.Cluster removes a member, it stops the writer for that address, but not a handshake that is in progress. If a new process
    /// completes that handshake, it writes to a connection that nobody will read. Also, the end of that writer unregisters its successor,
    /// and Akka may then leave the new process's own connection in its stash. That process is not a member yet, so this applies to
    /// every address. Closing loses nothing that Akka could still deliver.
    /// </summary>
    private void CloseAbandoned()
    {
        // Akka's actors change while they are inspected, so only a second finding counts.
        var before = _abandoned;
        _abandoned = [.. AkkaEndpoints.FindAbandoned(_system)];
        foreach (var (peer, connection) in _abandoned.Intersect(before))
        {
            _log.Info("Akka.Remote has left a connection to {0} without a reader. This node closes it.", peer);
            connection.Stop();
        }
    }

    private void Advance(Endpoint endpoint)
    {
        var (own, inbound) = (endpoint.Reader.CurrentEnvelopeId, endpoint.InboundReader?.CurrentEnvelopeId ?? 0);
        var (delivered, discarded) = AkkaEndpoints.IsDiscarding(endpoint.Reader) ? (inbound, own) : (inbound + own, 0);
        switch (_checks[endpoint.Reader].Advance(delivered, discarded, isSuspected: !_cluster.FailureDetector.IsAvailable(endpoint.Peer)))
        {
            case ConnectionCheck.Step.Probe:
                // Every ActorSystem responds to this, on Akka's internal dispatcher. Untrusted mode would drop a selection.
                _system.Provider.ResolveActorRef(new RootActorPath(endpoint.Peer) / "system").Tell(new Identify(0), Self);
                break;
            case ConnectionCheck.Step.Close:
                _log.Info("Akka.Remote delivers no message from the open connection to {0}. This node closes it and opens another.",
                    endpoint.Peer);
                AkkaEndpoints.Close(endpoint);
                break;
        }
    }

    private int SilenceTicks()
    {
        // Akka's resolver would down the member now. Ours may keep it, and TCP's back-off would then almost double the outage.
        if (hasOurProvider)
            return (int)Math.Ceiling(_system.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after") / Interval);

        // Akka's deadline is the pause plus one interval, and it checks the deadline once in each interval.
        var pause = Setting("transport-failure-detector.acceptable-heartbeat-pause");
        var silence = (pause > ShortestSilence ? pause : ShortestSilence) + 2 * Setting("transport-failure-detector.heartbeat-interval");
        return (int)Math.Ceiling((silence + Setting("retry-gate-closed-for")) / Interval);

        TimeSpan Setting(string key) => _system.Settings.Config.GetTimeSpan($"akka.remote.{key}", TimeSpan.Zero);
    }
}
