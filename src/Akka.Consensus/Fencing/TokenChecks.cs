using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Fencing;

/// <summary>
/// Distinguishes a token that was never granted, such as <c>default</c>, from an outdated one: it is an error of the caller.
/// </summary>
internal static class TokenChecks
{
    public static bool IsGranted(this FencingToken token) => token.Value > 0;

    public static void MustBeGranted(this FencingToken token)
    {
        if (!token.IsGranted())
            throw new ArgumentOutOfRangeException(nameof(token), token,
                "This is not a valid fencing token. Use the token of a LockHandle.");
    }
}
