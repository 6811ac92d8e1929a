using System.Diagnostics;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>Asks for the leader.</summary>
internal static class Leaders
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MembersPatience = TimeSpan.FromSeconds(10);

    /// <summary>Waits until a node reports a leader.</summary>
    public static async Task<GroupStatus> WaitAsync(IReplicatedLocks locks, CancellationToken stop)
    {
        while (true)
        {
            if (await TryAskAsync(locks, stop) is { Leader: not null } status)
                return status;

            await Task.Delay(Pause, stop);
        }
    }

    /// <summary>
    /// Waits, for a limited time, until every voter is a cluster member. Clients connect only through members: if a node were lost earlier,
    /// a client might find no way in.
    /// </summary>
    /// <returns>Whether all are members.</returns>
    public static async Task<bool> WaitForMembersAsync(IReplicatedLocks locks, CancellationToken stop)
    {
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < MembersPatience)
        {
            if (await TryAskAsync(locks, stop) is { } status && status.Members.All(m => m.IsMember && m.Reachable))
                return true;

            await Task.Delay(Pause, stop);
        }

        return false;
    }

    /// <summary>Asks once. Null if no node answered within a second.</summary>
    public static async Task<GroupStatus?> TryAskAsync(IReplicatedLocks locks, CancellationToken stop)
    {
        try
        {
            return await locks.GetStatusAsync(Patience, stop);
        }
        catch (ConsensusUnavailableException)
        {
            return null;
        }
    }
}
