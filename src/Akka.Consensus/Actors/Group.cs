using Akka.Actor;
using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Pattern;

namespace Akka.Consensus.Actors;

/// <summary>One voter of a group. Supervises the voter's roles, and restarts each after a back-off when it stops.</summary>
internal sealed class Group : UntypedActor
{
    private readonly Consensus _consensus;
    private readonly Router _router;
    private readonly VoterCores _cores;
    private readonly Retirement _retirement;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    // The children that must keep running, each with the action that starts it again.
    private readonly Dictionary<IActorRef, Action> _children = [];

    public Group(Consensus consensus, Router router)
    {
        _consensus = consensus;
        _router = router;
        _retirement = new Retirement(Context.System, consensus, Self, _log);
        var settings = consensus.Settings;
        var quorum = settings.StartsOutside ? Quorum.None : Quorum.Majority(settings.Members);
        _cores = VoterCores.OfProcess(settings.NodeId, quorum, consensus);
        var active = ActiveTransactions.Get(Context.System);
        foreach (var role in VoterCores.Roles)
        {
            Supervise(role, role switch
            {
                Role.Acceptor => NewAcceptor,
                Role.Proposer => NewProposer,
                Role.Learner => NewLearner,
                Role.Coordinator => _ => NewCoordinator(active),
                _ => _ => new RoleIncarnation(_cores.New(role), new RoleHooks()),
            });
        }

        OpenGateway();
    }

    /// <summary>The actor's name. The name of the group itself belongs to an <see cref="Inlet"/>.</summary>
    public static string NameOf(string group) => $"{group}-roles";

    private RoleIncarnation NewAcceptor(ILoggingAdapter log)
    {
        var acceptor = _cores.NewAcceptor();
        return new RoleIncarnation(acceptor, new AcceptorHooks(acceptor, _consensus, _retirement.Begin, log));
    }

    private RoleIncarnation NewProposer(ILoggingAdapter log)
    {
        var (proposer, system) = (_cores.NewProposer(), Context.System);
        return new RoleIncarnation(proposer, new LeaderHooks(proposer, _consensus, _router, log,
            new QuorumLog(_consensus.Settings, system.ConsensusLog("quorum"), IsBeingRemovedAsync)));

        async Task<bool> IsBeingRemovedAsync(QuorumView view) => !DowningCheck.HasOurProvider(system)
            && !view.Unreachable.Any(_consensus.Peers.IsUp)
            && await PlainMembers.FindAsync(system, 2 * _consensus.Settings.Limits.ElectionTimeout).ConfigureAwait(false) is [_, ..];
    }

    private RoleIncarnation NewCoordinator(ActiveTransactions active)
    {
        var coordinator = _cores.NewCoordinator();
        return new RoleIncarnation(coordinator, new CoordinatorHooks(coordinator, _consensus.Settings.NodeId, active,
            new FaultFinder(_consensus), () => _router.Local(Role.Coordinator))
        {
            Frames = new CoordinatorFrames(coordinator, _router, _consensus.Peers.Participants, _consensus.Settings.Commit),
        });
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Suspected or Downed:
                _router.Local(Role.Proposer)?.Tell(message);
                break;
            case HandOverLeadership:
                _router.Local(Role.Proposer)?.Forward(message);
                break;
            case TransactionHandOver handOver:
                _router.Local(handOver.Role)?.Forward(message);
                break;
            case NodeAnnouncement greeting:
                Announce(greeting);
                break;
            case Terminated gone when _children.Remove(gone.ActorRef, out var startAgain):
                if (Watchdog.IsShuttingDown(Context.System) || _consensus.Failed.IsCompleted)
                    break;
                _log.Error("The actor {0} was stopped unexpectedly and is being restarted. Check what stopped it.",
                    gone.ActorRef.Path.ToStringWithoutAddress());
                startAgain();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>
    /// Sends a heartbeat from this node's proposer. The answer goes to the proposer and shows the other voter's address. Does nothing while
    /// the proposer is down, because other nodes would not accept the sender.
    /// </summary>
    private void Announce(NodeAnnouncement greeting)
    {
        if (_router.Local(Role.Proposer) is not { } proposer || _consensus.Peers.Identity is not { Stamp: { } stamp } identity)
            return;
        var from = Core.RoleAddress.Proposer(_consensus.Settings.NodeId);
        var heartbeat = new Packet(from, new Heartbeat(identity.Membership.Configuration)) { Stamp = stamp };
        _consensus.Peers.Routes.At(greeting.Seed, Role.Proposer).Tell(
            heartbeat.Local().For(new Core.RoleAddress(Role.Proposer, "")), proposer);
    }

    private RoleIncarnation NewLearner(ILoggingAdapter log)
    {
        var applications = Context.System.ConsensusLog(nameof(IReplicatedStateMachine));
        var (learner, keeper, locks) = _cores.NewLearner(
            (name, thrown) => applications.Error(thrown, "The state machine '{0}' failed: {1}", name, thrown.Message),
            report => ReplicaHooks.Log(report, log));
        return new RoleIncarnation(learner, new ReplicaHooks(learner, keeper, locks.History, _consensus.View, log));
    }

    /// <summary>Each incarnation of the actor gets a new core: any state that is not in the journal ends with the old one.</summary>
    private void Supervise(Role role, Func<ILoggingAdapter, RoleIncarnation> begin)
    {
        var consensus = _consensus;
        var child = RoleActor.PropsOf(role, begin, consensus, _router, JournalExtension.Get(Context.System).Own);

        // With a full disk a role does not fail at its start, but when it has to vote. So it counts as recovered only after running for
        // longer than the maximum back-off.
        var options = Backoff.OnStop(child, RoleActor.Name, consensus.Settings.MinBackoff, consensus.Settings.MaxBackoff, 0.2,
            maxNrOfRetries: -1)
            .WithAutoReset(consensus.Settings.MaxBackoff);
        var supervisor = Context.ActorOf(
            BackoffSupervisor.Props(options).WithDeploy(Deploy.Local).WithDispatcher("akka.consensus.dispatcher"), RolePaths.NameOf(role));
        _children.Add(Context.Watch(supervisor), () => Supervise(role, begin));
    }

    /// <summary>Starts the actor that serves clients outside the cluster.</summary>
    private void OpenGateway()
    {
        var settings = _consensus.Settings;
        var router = _router;
        var latency = _consensus.View.Latency;
        var props = Props.Create(() => new ClientGateway(router, settings.NodeId, settings.MaxBacklog, latency)).WithDeploy(Deploy.Local);
        var gateway = Context.ActorOf(props.WithDispatcher("akka.consensus.dispatcher"), ClientGateway.Name);
        _router.Gateway = gateway;
        _children.Add(Context.Watch(gateway), OpenGateway);
    }
}
