using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Event;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Reports a singleton that has stopped while its manager keeps the lease: in the log, in a metric, and with a lock that operators can
/// read. Akka does not start such a singleton again. The stop may be intended, so this restarts nothing.
/// </summary>
/// <remarks>
/// A manager also lacks its singleton just after a grant, and in a hand-over before the release. Its state tells these cases apart:
/// it creates the singleton in the message with which it enters <c>Oldest</c>, and stops it only in or after one with which it leaves.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The report is cancelled when it ends. Its source has no timer and no handle.")]
internal sealed class SingletonWatcher(LeaseOwner manager) : UntypedActor
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly SessionClient _client = Context.System.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;
    private readonly string _path = manager.Actor.Path.ToStringWithoutAddress();

    // Only the answer to the last question counts. The manager sends each change of its state ahead of a later answer.
    private int _unanswered;

    // Whether the singleton was missing before the last question, and the manager has reported no change since.
    private bool _isSuspected;

    // Null unless the singleton is reported as stopped.
    private CancellationTokenSource? _report;

    /// <returns><c>Nobody</c> if the ActorSystem is terminating.</returns>
    public static IActorRef Start(ExtendedActorSystem system, LeaseOwner manager)
    {
        var props = Props.Create<SingletonWatcher>(manager).WithDeploy(Deploy.Local).WithDispatcher("akka.actor.internal-dispatcher");
        try
        {
            return system.SystemActorOf(props, $"consensus-singleton-{manager.Actor.Path.Uid}");
        }
        catch (InvalidOperationException)
        {
            return ActorRefs.Nobody;
        }
    }

    protected override void PreStart()
    {
        Context.Watch(manager.Actor);
        SetGauge(hasStopped: false);
    }

    protected override void PostStop()
    {
        EndReport();
        SingletonInstruments.Remove(Self);

        // The manager watches its subscribers, and would warn of an unhandled Terminated.
        if (!manager.HasStopped)
            manager.Actor.Tell(new FSMBase.UnsubscribeTransitionCallBack(Self));
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Terminated terminated when terminated.ActorRef.Equals(manager.Actor):
                Context.Stop(Self);
                break;
            case Granted or Terminated or FSMBase.Transition<ClusterSingletonState>:
                AskForState(isSuspected: false);
                break;
            case FSMBase.CurrentState<ClusterSingletonState> current when --_unanswered == 0:
                Check(current.State);
                break;
        }
    }

    /// <summary>Each subscription is answered with the state. A repeated one has no other effect.</summary>
    private void AskForState(bool isSuspected)
    {
        _isSuspected = isSuspected;
        _unanswered++;
        manager.Actor.Tell(new FSMBase.SubscribeTransitionCallBack(Self));
    }

    private void Check(ClusterSingletonState state)
    {
        var singleton = manager.Singleton;
        if (singleton is not null)
            Context.Watch(singleton);

        // In a shutdown, an application may stop its singleton before the manager does.
        var isShuttingDown = CoordinatedShutdown.Get(_system).ShutdownReason is not null;
        var shouldRun = state == ClusterSingletonState.Oldest && manager.IsHolding && !isShuttingDown;
        if (singleton is not null || !shouldRun)
            EndReport();
        else if (_isSuspected)
            BeginReport();
        else
            AskForState(isSuspected: true);         // a hand-over may have begun since the manager has answered
    }

    private void BeginReport()
    {
        if (_report is not null)
            return;
        _report = new CancellationTokenSource();
        SetGauge(hasStopped: true);
        _system.ConsensusLog().Warning("The singleton {0} has stopped, and Akka does not start it again while this member holds its "
            + "lease. Unless the stop was intended, restart this process. Akka stops a persistent actor after a failed write or recovery, "
            + "so wrap such a singleton in a BackoffSupervisor with Backoff.OnStop.", _path);
        _ = PublishAsync(_report.Token);
    }

    private void EndReport()
    {
        _report?.Cancel();
        _report = null;
        SetGauge(hasStopped: false);
    }

    private void SetGauge(bool hasStopped) => SingletonInstruments.Set(Self, _client.Settings.Group, _path, hasStopped);

    /// <summary>The lock is in the session of the lease, so both end when the process crashes.</summary>
    private async Task PublishAsync(CancellationToken ended)
    {
        var member = ClusterName.OfMember(ClusterName.Of(_system), Cluster.Cluster.Get(_system).SelfUniqueAddress);
        var request = new Acquire(SafeName.OfReserved(ClusterLocks.StoppedSingleton(member, _path)), Waits: true);
        while (!ended.IsCancellationRequested)
        {
            await ReservedLock.HoldAsync(_client, request, value: null, granted: _ => { }, ended).ConfigureAwait(false);
            await Task.Delay(RetryInterval, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>The manager has been granted its lease. It may have restarted before, and forgotten its subscribers.</summary>
    public sealed record Granted : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
