namespace Akka.Consensus.Transactions;

/// <summary>A participant's no, with what the caller learns from it.</summary>
/// <param name="Reason">The text for people, which becomes <see cref="Aborted.Reason"/>.</param>
public sealed record ParticipantRefusal(string Reason)
{
    /// <summary>
    /// The value for the caller's code, which becomes <see cref="Aborted.Value"/>; null for none. Like a result, it needs a serializer.
    /// </summary>
    public object? Value { get; init; }

    /// <summary>
    /// Whether repeats with the same id are refused too, which is the default. Set it to false if the caller has read something that has
    /// changed since. The caller then gets <see cref="AbortKind.PreconditionFailed"/>, and can use the id again, with other operations.
    /// </summary>
    public bool IsFinal { get; init; } = true;
}
