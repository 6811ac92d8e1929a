using Akka.Consensus.Core.Sessions;
using Akka.Event;

namespace Akka.Consensus.Locks;

/// <summary>The operations that a handle delegates to the locks that created it.</summary>
internal sealed record HandleActions(
    Func<LockHandle, string?, Task> Release,
    Func<RequestId, TimeSpan?, CancellationToken, Task<RequestOutcome>> Resolve,
    Func<LockHandle, TimeSpan?, CancellationToken, Task<LockHandle?>> Upgrade,
    TimeSpan DisposeTimeout)
{
    /// <summary>The group of the locks.</summary>
    public string Group { get; init; } = "";

    /// <summary>The log for exceptions of the application's callbacks.</summary>
    public ILoggingAdapter Log { get; init; } = NoLogger.Instance;

    /// <summary>The log for losses; null if the host reports them itself.</summary>
    public Session.SessionLog? Losses { get; init; }

    /// <summary>Where work reports a guard that has another group's token; null for nowhere.</summary>
    public Fencing.ForeignTokens? ForeignTokens { get; init; }
}
