using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>The limits for state machines of the application. They are the same on every replica.</summary>
internal static class StateMachineLimits
{
    /// <summary>The largest command, query or answer, in bytes.</summary>
    public const int MaxBytes = 32 * 1024;

    /// <summary>The largest number of characters in the name of a state machine.</summary>
    public const int MaxNameLength = 128;

    /// <summary>The largest number of characters in its kind.</summary>
    public const int MaxKindLength = 512;

    /// <summary>The highest version of a state machine.</summary>
    public const int MaxVersion = 999_999_999;

    /// <summary>The largest number of characters in <see cref="MachineTerms.Locale"/>.</summary>
    public const int MaxLocaleLength = 256;

    /// <summary>
    /// In format 2: how many bytes all state machines of the application together may take in a snapshot. The snapshot must fit into one
    /// database row, together with sessions and locks.
    /// </summary>
    public const int MaxSavedBytes = 128 * 1024 * 1024;

    /// <summary>Whether this is a valid name for a state machine.</summary>
    public static bool IsName(string name) => name.Length > 0 && PlainText.IsValid(name, MaxNameLength);
}
