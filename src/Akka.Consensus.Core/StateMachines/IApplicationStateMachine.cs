using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// A state machine of the application, as a replica uses it: bytes in, bytes out. It must be deterministic, and has no clock.
/// <see cref="MachineRunner"/> handles its exceptions. Not thread-safe.
/// </summary>
internal interface IApplicationStateMachine
{
    /// <summary>
    /// No instance on this node has completed a later command, in this process or an earlier one; null if that is not known. The shell can
    /// know it from a command with <see cref="CallContext.EnrolledAt"/> on. A <see cref="ProcessFailure"/> completes nothing.
    /// </summary>
    LogIndex? CompletedAtMost => null;

    /// <summary>Whether this instance has used a substitute for a culture or a time zone that its host lacks. Thread-safe.</summary>
    bool UsesSubstituteLocale => false;

    /// <summary>Carries out a command.</summary>
    /// <returns>The answer.</returns>
    ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command);

    /// <summary>Answers a query. Must not change the state.</summary>
    ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query);

    /// <summary>If a query for changes has found none: the query that continues after its answer. Otherwise null.</summary>
    byte[]? FindNext(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) => null;

    /// <summary>The whole state, for a snapshot.</summary>
    ReadOnlyMemory<byte> Save();

    /// <summary>Restores a saved state. Called before any command.</summary>
    void Restore(ReadOnlyMemory<byte> saved);

    /// <summary>Makes one call of the other members, in its context.</summary>
    T Within<T>(CallContext context, Func<T> call) => call();

    /// <summary>A session that has sent commands to this state machine has ended.</summary>
    void SessionEnded(SessionId session)
    {
    }

    /// <summary>Captures the present state. The result saves it, on any thread, while later commands are applied.</summary>
    Func<SavedState> Freeze()
    {
        var bytes = Save().ToArray();
        return () => new SavedState(bytes, SavedState.DigestInAnyOrder(bytes));
    }
}

/// <summary>What the log has decided about how a state machine runs. Every replica uses the same terms for the same command.</summary>
/// <param name="Version">The version in effect, from 1.</param>
/// <param name="Locale">The culture and the time zone, as the shell writes them; empty for those of the process.</param>
/// <param name="Limit">How many bytes the saved state may take.</param>
internal sealed record MachineTerms(int Version, string Locale, long Limit)
{
    /// <summary>The terms before the log has any: those of format 2, which refuses no write.</summary>
    public static MachineTerms None { get; } = new(Version: 1, Locale: "", long.MaxValue);
}

/// <summary>The circumstances of one call of a state machine.</summary>
/// <param name="Terms">The terms in effect.</param>
/// <param name="Index">The log index of the command; zero if the call is not a command.</param>
/// <param name="Session">The session that sent the command; default if the call is not a command.</param>
internal readonly record struct CallContext(MachineTerms Terms, LogIndex Index = default, SessionId Session = default)
{
    /// <summary>For a command: no earlier process of this node has completed a command after this index; null if none is known.</summary>
    public LogIndex? EnrolledAt { get; init; }
}

/// <summary>A saved state.</summary>
/// <param name="Bytes">What <see cref="IApplicationStateMachine.Restore"/> takes. Never modified.</param>
/// <param name="Digest">Equal for equal states, even if their bytes differ.</param>
internal sealed record SavedState(Rope Bytes, long Digest)
{
    /// <summary>The <see cref="IApplicationStateMachine.UsesSubstituteLocale"/> at the end of the save.</summary>
    public bool UsesSubstituteLocale { get; init; }

    /// <summary>
    /// A digest for bytes of an unknown format: how often each byte occurs. That does not depend on the order in which a hashed collection
    /// was written.
    /// </summary>
    public static long DigestInAnyOrder(ReadOnlySpan<byte> bytes)
    {
        Span<int> counts = stackalloc int[byte.MaxValue + 1];
        foreach (var octet in bytes)
            counts[octet]++;
        var digest = Fingerprint.Empty;
        foreach (var count in counts)
            digest.Add(count);
        return unchecked((long)digest.Value);
    }
}

/// <summary>A state machine that this node can run.</summary>
/// <param name="Name">The name that clients use.</param>
/// <param name="Kind">The kind of state machine. It must be the same on all replicas that run it.</param>
/// <param name="Create">Creates a state machine that has applied no commands.</param>
internal sealed record RegisteredStateMachine(string Name, string Kind, Func<IApplicationStateMachine> Create)
{
    /// <summary>The highest version that this node's code can apply.</summary>
    public int Version { get; init; } = 1;

    /// <summary>The version that every node with format 3 has. It is in effect from the first check, without waiting for reports.</summary>
    public int FirstVersion { get; init; } = 1;

    /// <summary>
    /// Given a <see cref="MachineTerms.Locale"/>, says what this node's host lacks of it, and what to do. Returns null if the host lacks
    /// nothing, or the state machine is known to need no locale.
    /// </summary>
    public Func<string, string?> FindLocaleProblem { get; init; } = _ => null;

    /// <summary>Whether the target of a command or a query is this state machine, in any version.</summary>
    public bool IsNamedBy(string target) => Name == target || Name == MachineAddress.Parse(target).Name;
}
