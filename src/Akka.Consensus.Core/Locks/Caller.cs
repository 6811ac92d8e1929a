using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Who asks for a lock, for people. It is no part of the replicated state: a snapshot lacks it. So no fingerprint,
/// limit or decision may depend on it.
/// </summary>
/// <param name="Label">The caller's own words, or the path of its actor.</param>
/// <param name="Trace">The id of the caller's trace.</param>
/// <param name="Node">The node on which the session's client runs.</param>
internal sealed record Caller(string? Label, string? Trace, string? Node)
{
    public const int MaxLabelLength = 200;
    public const int MaxTraceLength = 32;
    public const int MaxNodeLength = 128;

    /// <summary>Whether it waits by design, to take over from the holder. That is no contention.</summary>
    public bool IsStandby { get; init; }

    /// <summary>Its largest size in a message, in bytes.</summary>
    public int Size => WireSize.Of(IsStandby ? 1 : 0, Label, Trace, Node);

    public bool IsBounded => PlainText.IsValid(Label ?? "", MaxLabelLength) && PlainText.IsValid(Trace ?? "", MaxTraceLength)
        && PlainText.IsValid(Node ?? "", MaxNodeLength);

    /// <summary>Null if nothing is known.</summary>
    public static Caller? Of(string? label, string? trace, string? node) =>
        (label ?? trace ?? node) is null ? null : new(label, trace, node);
}
