using Akka.Actor;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Closes the client's session when its ActorSystem shuts down in an orderly way, so that others need not wait until it expires.
/// </summary>
/// <remarks>
/// Runs in the phase cluster-exiting-done. By then the application's actors have stopped, and singletons and shards, which may hold leases,
/// have been handed over. The node is still a member, and its voter roles still run. Outside a cluster, the same phase also comes after the
/// application's own phases. A downed member hands nothing over: if its singletons and entities do not stop in time, its session is left
/// to expire.
/// </remarks>
internal static class SessionShutdown
{
    // The last member of several voters has a quorum only if the others are still shutting down.
    private static readonly TimeSpan WithoutOtherVoters = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Registers the task with CoordinatedShutdown. Once the locks are given up, it reports whether the group has confirmed it.
    /// </summary>
    public static void BeforeLeaving(ActorSystem system, SessionClient client, TimeSpan limit, Action<bool> closed) =>
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterExitingDone, "consensus-close-session", async () =>
        {
            var users = LeaseOwners.Of(system).WhenAllStoppedAsync();
            await users.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isAlone = Admission.Of(system).IsLastMember && Consensus.Get(system).Peers.Voters.Length > 1;
            if (!users.IsCompleted)
                return Done.Instance;
            var hadSession = client.Current.Lease is not null;
            await client.CloseAsync(isAlone && limit > WithoutOtherVoters ? WithoutOtherVoters : limit).ConfigureAwait(false);
            var open = client.Current.Lease;
            open?.Abandon();
            closed(hadSession && open is null);
            return Done.Instance;
        });
}
