using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>Identifies a request of a session.</summary>
/// <param name="Session">The session.</param>
/// <param name="Sequence">The number of the request within the session, from 1.</param>
public readonly record struct RequestId(SessionId Session, long Sequence);

/// <summary>The content of a request that a session sends to the state machine.</summary>
internal abstract record Request
{
    /// <summary>
    /// The largest number of characters in a text from an application or an operator: a published value, a note to the next holder, or a
    /// reason.
    /// </summary>
    public const int MaxTextLength = 1024;

    /// <summary>Its largest size in a message and in the journal, in bytes.</summary>
    public abstract int Size { get; }

    /// <summary>Whether its values are within the limits for clients. Other requests are dropped.</summary>
    public abstract bool IsBounded { get; }

    /// <summary>Whether only operators may send the request, because it takes something away from other clients.</summary>
    public virtual bool IsForOperators => false;

    /// <inheritdoc cref="Command.InFormat"/>
    public virtual Request InFormat(int format) => this;

    /// <inheritdoc cref="Command.MayBeSlow"/>
    public virtual bool MayBeSlow() => false;

    /// <summary>Adds its content to a fingerprint.</summary>
    public abstract void AddTo(ref Fingerprint fingerprint);

    /// <inheritdoc cref="object.ToString"/>
    protected virtual bool PrintMembers(StringBuilder builder) => false;

    /// <summary>Whether a text is valid and not too long. Null is allowed.</summary>
    protected static bool IsShort(string? text) => text is null || PlainText.IsValid(text, MaxTextLength);
}

/// <summary>The answer to a request.</summary>
internal abstract record Answer
{
    /// <summary>Its largest size in a message, in bytes.</summary>
    public virtual int Size => WireSize.Of(1);

    /// <summary>How many bytes of memory its content takes, approximately, without the object itself.</summary>
    public virtual long CountBytes() => 0;
}

/// <summary>
/// Stands in a session for the answer to a request that is taken, but carried out apart from the log. It is never sent: the result follows
/// as a <see cref="Notice"/>. The sessions' limits must not depend on that result, which a replica may lack or get wrong.
/// </summary>
internal sealed record Deferred : Answer
{
    public static Deferred Instance { get; } = new();
}

/// <summary>An operator ends a session, which loses everything that it holds.</summary>
/// <param name="Session">The session.</param>
/// <param name="By">The operator, for the history and for the session's client.</param>
internal sealed record EndSession(SessionId Session, string By) : Request
{
    /// <inheritdoc/>
    public override int Size => WireSize.Of(1) + WireSize.Of(2, By);

    /// <inheritdoc/>
    public override bool IsBounded => IsShort(By) && Command.IsInRange(Session.Value);

    /// <inheritdoc/>
    public override bool IsForOperators => true;

    /// <inheritdoc/>
    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(6);
        fingerprint.Add(Session.Value);
        fingerprint.Add(By);
    }
}

/// <summary>The answer to <see cref="EndSession"/>.</summary>
/// <param name="WasOpen">Whether the session was open, and so has been ended.</param>
internal sealed record EndSessionAnswer(bool WasOpen) : Answer;
