using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Hands over this node's vote, its leadership and its transactions before it leaves the cluster, so that the others do not depend on it.
/// </summary>
internal static class ShutdownHandOver
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Registers the handover with CoordinatedShutdown. Meanwhile the roles continue to vote: they stop only after the node has left the
    /// cluster.
    /// </summary>
    public static void BeforeShutdown(ActorSystem system, Consensus consensus, IActorRef guardian)
    {
        var shutdown = CoordinatedShutdown.Get(system);

        // The timeouts of the phases are the application's, so the wait is spread over two of them.
        foreach (var phase in new[] { CoordinatedShutdown.PhaseServiceRequestsDone, CoordinatedShutdown.PhaseServiceStop })
            Add(phase, "consensus-hand-over-vote", () => HandOverVoteAsync(consensus, shutdown.Timeout(phase) * 0.9, default));

        Add(CoordinatedShutdown.PhaseBeforeClusterShutdown, "consensus-hand-over", () => HandOverAsync(consensus, guardian));

        // If all replicas stop together, a session that stayed open would delay their next start until it has expired.
        Add(CoordinatedShutdown.PhaseBeforeClusterShutdown, "consensus-stop-last", async () =>
        {
            var end = Clock.Now + shutdown.Timeout(CoordinatedShutdown.PhaseBeforeClusterShutdown) * 0.9;
            while (Clock.Now < end && consensus.Setup.MustStopLast)
                await Task.Delay(PollInterval).ConfigureAwait(false);
        });

        // The entities have moved by now. The acceptor's transactions are handed over when the group replaces this voter.
        Add(CoordinatedShutdown.PhaseClusterLeave, "consensus-hand-over-transactions", async () =>
        {
            var end = Clock.Now + shutdown.Timeout(CoordinatedShutdown.PhaseClusterLeave) * 0.7;
            var isHandedOver = await RunAsync(Core.Role.Coordinator).ConfigureAwait(false);
            if (isHandedOver && !consensus.Peers.Identity.Membership.IsVoter(consensus.Settings.NodeId))
                await consensus.Setup.LeaveAsync(() => RunAsync(Core.Role.CommitAcceptor)).ConfigureAwait(false);

            Task<bool> RunAsync(Core.Role role) =>
                new TransactionHandOver(role).RunAsync(guardian, () => Clock.Now < end && !consensus.Failed.IsCompleted);
        });

        // A host runs the shutdown even if its ActorSystem has already terminated. Then no role would respond.
        void Add(string phase, string name, Func<Task> handOver) => shutdown.AddTask(phase, name, async () =>
        {
            if (!system.WhenTerminated.IsCompleted && consensus.JournalOpened.IsCompleted)
                await handOver().ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>Announces the stop, and waits until a learner has taken this node's vote, or none will.</summary>
    public static async Task HandOverVoteAsync(Consensus consensus, TimeSpan limit, CancellationToken cancellation)
    {
        consensus.View.IsStopping = true;
        consensus.Setup.StatusChanged();
        var longest = new VoterTimes(consensus.Settings.Limits.ElectionTimeout).LongestHandOver;
        for (var end = Clock.Now + (limit < longest ? limit : longest); Clock.Now < end && MustWait(consensus);)
            await Task.Delay(PollInterval, cancellation).ConfigureAwait(false);
    }

    private static bool MustWait(Consensus consensus) => consensus is { Setup.ManagesMembers: true, Failed.IsCompleted: false }
        && (consensus.View.StopAdvice == Advice.Wait || consensus.Setup.ExpectsLearner || consensus.Setup.MustStopLast);

    private static async Task HandOverAsync(Consensus consensus, IActorRef guardian)
    {
        if (consensus.Failed.IsCompleted)
            return;
        try
        {
            await guardian.Ask<LeadershipHandedOver>(HandOverLeadership.Instance, consensus.Settings.HandOverTimeout).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            // Leave anyway: the others elect a leader after an election timeout.
        }
    }
}

/// <summary>This node is about to stop. Answered with <see cref="LeadershipHandedOver"/> when it no longer leads.</summary>
internal sealed class HandOverLeadership : INoSerializationVerificationNeeded
{
    public static HandOverLeadership Instance { get; } = new();
}

/// <summary>This node does not lead: either another node does, or no node was able to take over.</summary>
internal sealed class LeadershipHandedOver : INoSerializationVerificationNeeded
{
    public static LeadershipHandedOver Instance { get; } = new();
}
