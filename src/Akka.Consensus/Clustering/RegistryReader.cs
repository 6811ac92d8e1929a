using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>Reads the <see cref="Registry"/> of an Akka cluster from the group.</summary>
internal static class RegistryReader
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <returns>Null if no quorum has answered.</returns>
    public static async Task<Registry?> TryReadAsync(SessionClient client, string system)
    {
        try
        {
            var locks = new List<HeldLock>();
            for (var after = ClusterLocks.Prefix; ClusterLocks.IsReserved(after) && IsBeforeViews(after);)
            {
                var page = await client.AskAsync<LockQueryAnswer>(
                    id => new LockQuery(default, id, Name: null, after, IsLinearizable: true) { Prefix = ClusterLocks.Prefix },
                    Patience, CancellationToken.None).ConfigureAwait(false);
                locks.AddRange(page.Locks);
                after = page.IsComplete || string.CompareOrdinal(page.UpTo, after) <= 0 ? "" : page.UpTo;
            }

            var status = await client.StatusAsync(Patience, CancellationToken.None).ConfigureAwait(false);
            return status.IsLeaderHeard ? new Registry(system, locks, status.Voters) : null;
        }
        catch (Exception failure) when (IsUnanswered(failure))
        {
            return null;
        }
    }

    public static bool IsUnanswered(Exception failure) =>
        failure is ConsensusUnavailableException or ConsensusOverloadedException or ObjectDisposedException;

    private static bool IsBeforeViews(string name) => string.CompareOrdinal(name, ClusterLocks.ViewPrefix) < 0;
}
