using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>
/// Ends a node with a name that the group has removed. Its id is a part of the cluster's roles, so a new one needs a new ActorSystem. The
/// next start sets its journal aside, which may have the only copy of a decision. So the transactions are handed over first.
/// </summary>
internal sealed class Retirement(ActorSystem system, Consensus consensus, IActorRef group, ILoggingAdapter log)
{
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(30);

    private int _isBegun;

    private bool IsRunning => !consensus.Failed.IsCompleted && !Watchdog.IsShuttingDown(system);

    /// <summary>Does nothing if it was called before. Thread-safe.</summary>
    public void Begin()
    {
        if (Interlocked.Exchange(ref _isBegun, 1) == 0)
            _ = Task.Run(RunAsync);
    }

    private async Task RunAsync()
    {
        if (!await HandOverAsync(Role.CommitAcceptor).ConfigureAwait(false) || !await HandOverAsync(Role.Coordinator).ConfigureAwait(false))
            return;
        var reason = $"{consensus.Settings.NodeId} was removed from the group. Restart this process to rejoin under a new id.";
        try
        {
            consensus.Setup.MarkRemoved();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            reason += $" First repair its data directory: {failure.Message}";
        }

        log.Warning("{0}", reason);
        consensus.Fail(reason);
    }

    private async Task<bool> HandOverAsync(Role role)
    {
        while (true)
        {
            var end = Clock.Now + WarningInterval;
            if (await new TransactionHandOver(role).RunAsync(group, () => IsRunning && Clock.Now < end).ConfigureAwait(false))
                return true;
            if (!IsRunning)
                return false;
            log.Warning("{0} was removed from the group, but has unfinished transactions. It keeps running until it has reached their "
                + "participants, or a voter.", consensus.Settings.NodeId);
        }
    }
}
