using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>
/// A guard has seen a newer token. The work was not done, and a retry with the same token cannot succeed. Usually another owner has held
/// the lock since this token was granted, so acquire the lock again.
/// </summary>
/// <remarks>
/// If the new token is still below <see cref="Newest"/>, the guard has a token of another group, such as that of a restore drill. The
/// message says how to reset the guard.
/// </remarks>
public sealed class StaleTokenException : Exception
{
    internal StaleTokenException(string? resource, FencingToken token, FencingToken newest, string reset)
        : base(RefusalText.OfStaleToken(resource, token, newest, reset))
    {
        Resource = resource;
        Token = token;
        Newest = newest;
        Reset = reset;
    }

    /// <summary>The name of the resource; null if its guard has none.</summary>
    public string? Resource { get; }

    /// <summary>The rejected token.</summary>
    public FencingToken Token { get; }

    /// <summary>The newest token that the guard had seen.</summary>
    public FencingToken Newest { get; }

    /// <summary>The instruction that resets the guard.</summary>
    internal string Reset { get; }
}
