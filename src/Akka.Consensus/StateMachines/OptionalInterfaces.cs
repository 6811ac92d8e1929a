using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus;

/// <summary>
/// A state machine whose commands change between deployments. A new version takes effect at one index of the log, when every voter has it.
/// Send the commands that need it through <see cref="IReplicatedStateMachines.WithVersion"/>.
/// </summary>
public interface IVersionedStateMachine
{
    /// <summary>The highest version that this code can apply. A state machine without this interface has version 1.</summary>
    int Version { get; }

    /// <summary>
    /// The version in effect, which the library sets before each call. While it is below <see cref="Version"/>, the state machine must
    /// behave exactly as the code of that version did.
    /// </summary>
    int VersionInEffect { get; set; }
}

/// <summary>
/// An <see cref="IReplicatedStateMachine"/> that continues to apply commands while it is saved. Without this interface its commands wait
/// for <see cref="IReplicatedStateMachine.Save"/>. Locks never do.
/// </summary>
public interface IFreezableStateMachine
{
    /// <summary>Captures the present state quickly, for example as a reference to an immutable collection.</summary>
    /// <returns>A function that serializes the captured state. It runs on another thread, while later commands are applied.</returns>
    Func<ReadOnlyMemory<byte>> Freeze();
}

/// <summary>
/// A state machine that computes the digest by which the voters compare their states. Without this interface, a state in JSON is compared
/// by its content, and any other by how often each byte occurs in it.
/// </summary>
public interface IDigestibleStateMachine
{
    /// <summary>
    /// Returns a number that is equal for equal states, in every process. It runs on another thread, and must use only its argument.
    /// </summary>
    /// <param name="saved">A saved state.</param>
    long Digest(ReadOnlyMemory<byte> saved);
}

/// <summary>
/// Declares that a state machine's results depend on no culture and no time zone. A node whose host lacks those that the group has recorded
/// then runs it as usual. Without this interface, that node stops answering as soon as the state machine uses what is missing.
/// </summary>
/// <remarks>
/// Sorting text uses a culture, and so does parsing or formatting a date or a number. Without this interface, a node that lacks the culture
/// keeps 8 MiB of commands if the state machine has not used it, or has the same state on a complete host. Its state then becomes final.
/// Otherwise it keeps commands up to the limit of a saved state. The group then refuses further ones.
/// </remarks>
public interface ICultureIndependentStateMachine;

/// <summary>A state machine of the library that needs to know its clients' sessions, and its limit.</summary>
internal interface ISessionStateMachine
{
    /// <inheritdoc cref="RegisteredStateMachine.FirstVersion"/>
    int FirstVersion { get; }

    /// <summary>Set before each call.</summary>
    CallContext Context { set; }

    /// <summary>A session that has sent commands to this state machine has ended.</summary>
    void SessionEnded(long session);
}

/// <summary>A state machine of the library whose queries can wait for a change.</summary>
internal interface IWatchableStateMachine
{
    /// <inheritdoc cref="IApplicationStateMachine.FindNext"/>
    byte[]? FindNext(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer);
}

/// <summary>A state machine whose types the library serializes.</summary>
internal interface ITypedStateMachine
{
    /// <summary>Why no state, no command or no answer at all could be serialized, with the remedy; null if that is not certain.</summary>
    string? FindTypeProblem();
}

/// <summary>A state machine of the library that knows best how to capture its state, and how to compare it.</summary>
internal interface ISelfFreezing
{
    /// <inheritdoc cref="IApplicationStateMachine.Freeze"/>
    Func<SavedState> Freeze();
}
