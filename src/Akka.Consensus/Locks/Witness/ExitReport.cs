using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Locks.Witness;

/// <summary>
/// Reports to the group that a process has exited. The report names its session and its member's uid, never its address or name. So a
/// report that is late or repeated cannot affect the successor.
/// </summary>
internal static class ExitReport
{
    /// <summary>Long enough for all voters to restart, and for every member to read the decision.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>Closes the session as lost, downs the member, and deletes the file.</summary>
    /// <returns>False if the group has not confirmed it. Then dispose of the client, which would keep asking.</returns>
    public static async Task<bool> SendAsync(SessionClient client, string path, SessionFile exited, Action<string> log,
        CancellationToken stop)
    {
        using var visible = CancellationTokenSource.CreateLinkedTokenSource(stop);
        visible.CancelAfter(Patience);
        var closing = client.CloseOtherAsync(exited.Session, exited.Secret, Patience, stop);

        // The voters accept the downing only once the member's session has ended. A client without a session of its own need not wait for
        // that: it opens one first, and that command follows the closing in the same message.
        if (client.Current.Lease is not null)
            await closing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var downing = exited.Member.Length == 0 ? Task.CompletedTask : ReservedLock.HoldAsync(client,
            new Acquire(ClusterLocks.Downed(exited.Member), Waits: true), ClusterLocks.Exited, granted: _ => { }, visible.Token);
        await closing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (closing.IsCompletedSuccessfully)
        {
            log($"Closed session {exited.Session.Value}, whose process has stopped.");
            await Task.Run(() => File.Delete(path), CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        else if (!stop.IsCancellationRequested)
        {
            log($"Session {exited.Session.Value} is not closed: no quorum responds, or {path} is from another group.");
        }

        await downing.ConfigureAwait(false);
        return closing.IsCompletedSuccessfully;
    }
}
