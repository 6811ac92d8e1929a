using Akka.Actor;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors;

/// <summary>
/// Serves clients outside the cluster, and members that cannot reach the leader. Forwards a client's request to the role of this node that
/// answers it, and drops everything else. Transactions are not available through it. Runs as long as the voter, even if the node has not
/// joined the cluster.
/// </summary>
internal sealed class ClientGateway : UntypedActor, IWithTimers
{
    /// <summary>The actor's name below its group.</summary>
    public const string Name = "gateway";

    private readonly Router _router;
    private readonly RoleAddress _self;
    private readonly int _limit;
    private readonly LatencySampler _latency;
    private readonly Tunnels _tunnels;
    private readonly LogLimit _refusals = new();

    /// <param name="router">Finds this node's roles.</param>
    /// <param name="self">This node's id.</param>
    /// <param name="limit">The maximum number of messages in the mailbox. Further requests are refused.</param>
    /// <param name="latency">Answers requests for the latency report.</param>
    public ClientGateway(Router router, NodeId self, int limit, LatencySampler latency)
    {
        _router = router;
        _self = RoleAddress.Proposer(self);
        _limit = limit;
        _latency = latency;
        _tunnels = new Tunnels(Context, Router.MaxClients, router.IsAnswer);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, Tunnels.SweepInterval);

    protected override void OnReceive(object message)
    {
        if (message is Tick)
            _tunnels.Sweep();
        else if (message is GetLatencyReport && Context.MailboxLength() < _limit)
            Sender.Tell(_latency.Report());
        else if (message is Packet { Message: CoordinatorRequest } fromOutside)
            Context.LogRefusal(fromOutside, _refusals);
        else if (message is not Packet { Message: ClientMessage { IsSound: true } asked } packet)
            Unhandled(message);
        else if (Context.MailboxLength() >= _limit)
            Sender.Tell(new Packet(_self, new Overloaded(Taken: 0)).Local().For(RoleAddress.Client(asked.Client)).ForOutside());
        else if (_router.MayRelayFor(Sender))
            _router.Local(RoleFor(asked))?.Tell(message, _tunnels.To(Sender, packet.IsSealed));
    }

    private static Role RoleFor(ClientMessage asked) => asked switch
    {
        RegisterRequest => Role.RegisterLearner,
        FetchBackup => Role.Learner,
        ResolveTransaction => Role.Coordinator,
        ListVotes => Role.RegisterAcceptor,
        _ => Role.Proposer,
    };
}
