using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Locks.Witness;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Closes the client's session when its ActorSystem shuts down in an orderly way, so that others need not wait until it expires.
/// </summary>
/// <remarks>
/// Runs in the phase cluster-exiting-done. By then the application's actors have stopped, but the node's voter roles still run.
/// </remarks>
internal sealed class SessionShutdown
{
    // Enough if the other voters are still shutting down.
    private static readonly TimeSpan WithoutOtherVoters = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<Func<Task>> _users = [];

    public Func<bool> MayLackQuorum { get; set; } = () => false;

    /// <summary>Adds work that must end before the session's locks are freed. If it is late, the session stays open.</summary>
    public void KeepOpenUntil(Func<Task> whenStopped) => _users.Enqueue(whenStopped);

    /// <summary>Adds the task to CoordinatedShutdown. Once the locks are given up, it reports whether the group has confirmed it.</summary>
    public void Register(ActorSystem system, SessionClient client, TimeSpan limit, SessionRecorder recorder) =>
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterExitingDone, "consensus-close-session", async () =>
        {
            var users = WhenUsersStopped();
            await users.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!users.IsCompleted)
            {
                system.RegisterOnTermination(() => LeaveIfUnused(recorder));
                return Done.Instance;
            }

            var isConfirmed = await client.CloseAsync(MayLackQuorum() && limit > WithoutOtherVoters ? WithoutOtherVoters : limit)
                .ConfigureAwait(false);
            client.Current.Lease?.Abandon();
            recorder.Closed(isConfirmed);
            return Done.Instance;
        });

    private Task WhenUsersStopped() => Task.WhenAll(_users.Select(whenStopped => whenStopped()));

    /// <summary>A singleton that has found no successor runs until its ActorSystem terminates. The group cannot be reached then.</summary>
    private void LeaveIfUnused(SessionRecorder recorder)
    {
        if (WhenUsersStopped().IsCompleted)
            recorder.LeaveAtExit();
    }
}
