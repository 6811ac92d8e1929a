using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;

namespace Akka.Consensus.Administration;

/// <summary>Delays the shutdown of a node until its <see cref="StopGuard"/> allows it. Not thread-safe.</summary>
internal sealed class SafeStop
{
    /// <summary>The shared lock whose holders, in the order of their grants, are the queue of stopping nodes.</summary>
    public const string Queue = "akka.consensus.stopping";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly ActorSystem _system;
    private readonly Consensus _consensus;
    private readonly ReplicatedLocks _locks;
    private readonly OperatorClient _operator;
    private readonly ILoggingAdapter _log;
    private readonly HashSet<string> _logged = [];
    private LockHandle? _place;

    private SafeStop(ExtendedActorSystem system)
    {
        (_system, _consensus, _log) = (system, Consensus.Get(system), system.ConsensusLog("quorum"));
        _operator = new OperatorClient(Requests.Get(system), Settings.RequestTimeout);

        // The application's session is closed while the node still votes. This one lasts until the node has stopped.
        _locks = new ReplicatedLocks(SessionClient.Start(system, ClientTransports.Get(system).Transport, "consensus-safe-stop"));
    }

    private ConsensusSettings Settings => _consensus.Settings;

    /// <summary>Waits until the node can be stopped, or until SIGINT. Call it once, and shut down afterwards.</summary>
    /// <param name="system">The node's ActorSystem.</param>
    /// <param name="limit">The longest wait. With zero, the node only hands its vote to a learner.</param>
    /// <param name="cancellation">The host's shutdown timeout.</param>
    public static async Task WaitAsync(ActorSystem system, TimeSpan limit, CancellationToken cancellation)
    {
        if (!TakesPart(system))
            return;
        var (consensus, log) = (Consensus.Get(system), system.ConsensusLog("quorum"));

        // Not disposed of, because a signal may arrive late. Kubernetes cannot shorten a termination, so operators need this.
        var interrupted = new CancellationTokenSource();
        using var signal = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => interrupted.Cancel());
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, interrupted.Token);
        end.CancelAfter(limit > TimeSpan.Zero ? limit : Timeout.InfiniteTimeSpan);
        try
        {
            await ShutdownHandOver.HandOverVoteAsync(consensus, TimeSpan.MaxValue, end.Token).ConfigureAwait(false);
            if (consensus.View.StopAdvice == Advice.Released)
                log.Info("This node stops now. This node does not vote.");
            else if (limit > TimeSpan.Zero && TakesPart(system))
                await new SafeStop((ExtendedActorSystem)system).RunAsync(end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            var cause = interrupted.IsCancellationRequested ? "SIGINT has ended the wait"
                : cancellation.IsCancellationRequested ? "HostOptions.ShutdownTimeout has expired"
                : "The stop timeout has expired";
            log.Warning("{0}. This node stops now, although the group may lose its quorum.", cause);
        }
        catch (ObjectDisposedException)
        {
            // The ActorSystem has terminated meanwhile.
        }
    }

    private static bool TakesPart(ActorSystem system) => CoordinatedShutdown.Get(system).ShutdownReason is null
        && Consensus.Get(system) is { IsVoter: true, Failed.IsCompleted: false, Peers.Identity.Membership.IsKnown: true };

    private static bool IsTransient(Exception failure) =>
        failure is TimeoutException or ConsensusOverloadedException or OutcomeUnknownException;

    private async Task RunAsync(CancellationToken end)
    {
        // Long enough for an election, and for the place of a node that has restarted to expire.
        var patience = new[] { new VoterTimes(Settings.Limits.ElectionTimeout).Swap, 3 * Settings.Client.SessionTimeToLive }.Max();
        var guard = new StopGuard(Settings.NodeId, patience);
        while (TakesPart(_system))
        {
            var view = await TryLookAsync(end).ConfigureAwait(false);
            var verdict = guard.Decide(Clock.Now, view, isLearner: _consensus.Peers.OwnLearner is not null);
            if (verdict.MayStop)
            {
                _log.Info("This node stops now. {0}", verdict.Reason);
                return;
            }

            WarnOnce($"This node delays its shutdown. {verdict.Reason} To stop it anyway, send it SIGINT.");
            await Task.Delay(PollInterval, end).ConfigureAwait(false);
        }
    }

    private async Task<StopView?> TryLookAsync(CancellationToken end)
    {
        try
        {
            if (_place is null or { State: LockState.Lost })
            {
                _place = await _locks.Get(Queue, new LockOptions { Mode = LockMode.Shared, Value = Settings.NodeId.Value })
                    .AcquireAsync(Settings.RequestTimeout, end).ConfigureAwait(false);
            }

            var queue = (await _locks.DescribeAsync(Queue, cancellationToken: end).ConfigureAwait(false)).Holders;
            if (queue.Count == 0)
                return null; // the place was lost just now
            var group = await _operator.ListAsync(end).ConfigureAwait(false);
            var statuses = await Task.WhenAll(group.Progress.Where(p => p.IsHeard && group.Membership.IsVoter(p.Id))
                .Select(p => TryGetStatusAsync(p.Id, end))).ConfigureAwait(false);
            var links = statuses.OfType<StatusAnswer>().SelectMany(s => s.Voters.Where(v => v.IsHeard).Select(v => (s.Node, To: v.Node)));
            return new StopView(group.Membership, group.Progress.ToDictionary(p => p.Id, p => p.Health),
                links.ToLookup(link => link.Node, link => link.To), [.. queue.Select(place => new NodeId(place.Value ?? place.Client))],
                IsFirst: queue[0].Request == _place.Request);
        }
        catch (Exception failure) when (IsTransient(failure))
        {
            return null;
        }
    }

    private async Task<StatusAnswer?> TryGetStatusAsync(NodeId voter, CancellationToken end)
    {
        try
        {
            return await _locks.Client.StatusAsync(Settings.Limits.ElectionTimeout, end, voter).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsTransient(failure))
        {
            return null;
        }
    }

    private void WarnOnce(string message)
    {
        if (_logged.Add(message))
            _log.Warning("{0}", message);
    }
}
