using System.Diagnostics;
using Akka.Actor;

namespace Akka.Consensus.Hosting;

/// <summary>After the start of a host, polls until a quorum of the voters answers, and logs the result.</summary>
internal static class QuorumWatch
{
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>Starts polling: at least once, and until the limit; null for no limit.</summary>
    public static void Start(ActorSystem system, TimeSpan? limit)
    {
        // On the caller's thread, so that an invalid configuration prevents the start of the host.
        var locks = ReplicatedLocks.Get(system);
        _ = Task.Run(() => RunAsync(system, locks, limit));
    }

    private static async Task RunAsync(ActorSystem system, IReplicatedLocks locks, TimeSpan? limit)
    {
        // A process that waits for its seat logs that wait, and cannot have a quorum if the group needs that seat.
        var consensus = Consensus.Get(system);
        if (await Task.WhenAny(consensus.JournalOpened, system.WhenTerminated).ConfigureAwait(false) != consensus.JournalOpened)
            return;
        var begun = Stopwatch.GetTimestamp();
        do
        {
            try
            {
                await locks.ListAsync(QuorumProbe.Lock, timeout: Step).ConfigureAwait(false);
                system.ConsensusLog().Info("A quorum is available. Leases can be granted.");
                return;
            }
            catch (Exception missing)
                when (missing is ConsensusUnavailableException or ConsensusOverloadedException or ObjectDisposedException)
            {
                await Task.Delay(Step / 10).ConfigureAwait(false);
            }
        }
        while (!system.WhenTerminated.IsCompleted && (limit is not { } end || Stopwatch.GetElapsedTime(begun) < end));

        if (!system.WhenTerminated.IsCompleted)
        {
            system.ConsensusLog().Error(
                "No quorum of the voters has responded within {0:0.#} s of the start. No lease can be granted, so singletons, "
                + "shards and downing are blocked. {1}", limit?.TotalSeconds,
                consensus.JournalProblem ?? consensus.Setup.Remedies.NoFirstQuorum(Voters(system)));
        }
    }

    private static string Voters(ActorSystem system)
    {
        var members = Consensus.Get(system).Settings.Members;
        return members.IsEmpty ? "the voters" : string.Join(", ", members);
    }
}
