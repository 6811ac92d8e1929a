using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>
/// A guard has seen a newer token: another owner has held the lock since this token was granted. The work was not done, and a retry with
/// the same token cannot succeed. Acquire the lock again.
/// </summary>
public sealed class StaleTokenException : Exception
{
    internal StaleTokenException(string? resource, FencingToken token, FencingToken newest)
        : base($"The fencing token {token} is stale{(resource is null ? "" : $" for '{resource}'")}, because {newest} was already "
            + "accepted. The lock was lost. Acquire it again.")
    {
        Resource = resource;
        Token = token;
        Newest = newest;
    }

    /// <summary>The name of the resource; null if its guard has none.</summary>
    public string? Resource { get; }

    /// <summary>The rejected token.</summary>
    public FencingToken Token { get; }

    /// <summary>The newest token that the guard had seen.</summary>
    public FencingToken Newest { get; }
}
