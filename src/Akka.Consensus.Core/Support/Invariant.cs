using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// Checks that are active in release builds too. A node that finds its own state impossible must stop, so that it does not vote.
/// </summary>
internal static class Invariant
{
    /// <summary>Throws unless the condition holds.</summary>
    /// <exception cref="InvariantException">The condition does not hold.</exception>
    public static void Require([DoesNotReturnIf(false)] bool condition, string message,
        [CallerArgumentExpression(nameof(condition))] string expression = "")
    {
        if (!condition)
            throw new InvariantException($"{message} ({expression})");
    }
}

/// <summary>A core has found its own state impossible. It must not be used any more, because its memory cannot be trusted.</summary>
internal sealed class InvariantException(string message) : Exception(message);
