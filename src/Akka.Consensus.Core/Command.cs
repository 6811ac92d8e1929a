using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>The content of an entry in the replicated log. Immutable. Commands with the same content are equal.</summary>
internal abstract record Command
{
    /// <summary>
    /// The largest number that a voter accepts in a message. A client in the leader's own process sends no serialized messages, so the
    /// leader checks its numbers too. Otherwise the leader would propose, again and again, a command that no other voter accepts.
    /// </summary>
    public const long MaxNumber = 1L << 60;

    /// <summary>Whether a command may contain this number.</summary>
    public static bool IsInRange(long number) => number is >= 0 and <= MaxNumber;

    /// <summary>Its largest size in a message or a journal row, in bytes. Batches are limited by it.</summary>
    public abstract int Size { get; }

    /// <summary>Whether applying it may take milliseconds, however small it is. A leader admits few of those at a time.</summary>
    public virtual bool MayBeSlow() => false;

    /// <summary>Adds its content to a fingerprint, in the same way in every process on every machine.</summary>
    public abstract void AddTo(ref Fingerprint fingerprint);

    /// <summary>
    /// Whether a client may send this command, and its values are within the limits. False for commands that only leaders propose.
    /// </summary>
    public virtual bool IsSoundFrom(ClientId client) => false;

    /// <summary>The key by which a leader recognizes a retry of a command in progress; null if every copy counts.</summary>
    public virtual CommandKey? FindKey() => null;

    /// <summary>The command that a leader proposes instead, depending on whether the client is an operator's.</summary>
    public virtual Command AskedBy(bool isOperators) => this;

    /// <summary>This without what a format lacks. An older node would drop that when it reads the entry, and apply another one.</summary>
    public virtual Command InFormat(int format) => this;

    /// <summary>The answer to a client that is not an operator's; null if every client may send the command.</summary>
    public virtual IMessage? FindRefusal() => null;
}

/// <summary>An entry that an earlier version wrote. It keeps its fingerprint, and is applied as a command of this version.</summary>
internal interface IMigratedEntry
{
    /// <summary>The command to apply.</summary>
    Command Command { get; }
}

/// <summary>
/// Identifies a command of a client, so that retries are recognized. It includes the secret: a command that another client sends in this
/// client's name must not count as the client's own.
/// </summary>
/// <param name="Kind">The type of the command.</param>
/// <param name="Client">The client; default if the session identifies it.</param>
/// <param name="Session">The session; 0 for none.</param>
/// <param name="Sequence">Its number within the session; 0 for none.</param>
/// <param name="Secret">The secret that the client shows.</param>
internal readonly record struct CommandKey(Type Kind, ClientId Client, long Session, long Sequence, ClientSecret Secret);
