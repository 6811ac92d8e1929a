using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Event;

namespace Akka.Consensus.Locks.Session;

/// <summary>
/// Logs what happens to a client's session and locks, in a number of lines that does not grow with the locks. Thread-safe.
/// </summary>
internal sealed class SessionLog(ILoggingAdapter log, ClientRuntime runtime)
{
    private const int MaxNames = 10;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10);

    // The single losses in the present window.
    private int _losses;

    public void Suspended(SessionId session, int locks, TimeSpan left) =>
        log.Warning("Session {0} is suspended, because no leader has confirmed it recently. It expires in {1:0.0} s unless a leader "
            + "responds. Locks held: {2}.", session.Value, left.TotalSeconds, locks);

    public void Resumed(SessionId session) => log.Info("Session {0} is confirmed again. No lock was lost.", session.Value);

    /// <param name="session">The session.</param>
    /// <param name="cause">The predicate of a sentence about the session.</param>
    /// <param name="locks">The names of the locks that it held.</param>
    public void Ended(SessionId session, string cause, IReadOnlyList<string> locks)
    {
        var names = string.Join(", ", locks.Order(StringComparer.Ordinal).Take(MaxNames).Select(name => $"'{name}'"));
        log.Warning("Session {0} {1}. {2}", session.Value, cause, locks.Count switch
        {
            0 => "It held no lock.",
            1 => $"The lock {names} is lost.",
            <= MaxNames => $"{locks.Count} locks are lost: {names}.",
            _ => $"{locks.Count} locks are lost: {names} and {locks.Count - MaxNames} more.",
        });
    }

    /// <summary>A lock is lost while its session continues.</summary>
    public void Lost(string name, LossReason reason, string? by)
    {
        var count = Interlocked.Increment(ref _losses);
        if (count == 1)
            runtime.SetDeadline(Window, CloseWindow, isCancelled: () => false);
        if (count <= MaxNames)
            log.Warning("The lock '{0}' is lost, because {1}.", name,
                reason == LossReason.Revoked ? $"{by ?? "an operator"} force-released it" : "it was held for longer than its MaxHold");
    }

    private void CloseWindow()
    {
        if (Interlocked.Exchange(ref _losses, 0) - MaxNames is > 0 and var more)
            log.Warning("{0} more locks were force-released or exceeded their MaxHold in the last {1} s.", more, Window.TotalSeconds);
    }
}
