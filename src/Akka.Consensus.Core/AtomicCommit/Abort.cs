namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>What a client knows about an abort.</summary>
/// <param name="Cause">Its cause.</param>
/// <param name="Participant">The position of the participant that caused it; null if none is known.</param>
/// <param name="Reason">The text for the caller.</param>
internal sealed record Abort(AbortCause Cause, int? Participant, string Reason)
{
    /// <summary>Begins the reason of every abort at a deadline, in all releases.</summary>
    public const string NoVote = "no vote in time from ";

    /// <summary>Begins each reason of <see cref="TooOldFor"/>.</summary>
    public const string TooOld = "A participant treats this transaction of voter ";

    /// <summary>The value of the participant's refusal; null for none.</summary>
    public Operation? Value { get; init; }

    /// <summary>The reason if a participant may have forgotten the transaction. Its name is last, because long reasons are cut.</summary>
    public static string TooOldFor(string participant, Transaction transaction) => $"{TooOld}{transaction.Coordinator} as expired. "
        + $"If this repeats, a new group has reused that id. Bootstrap the group with new node ids. The participant is {participant}.";

    /// <summary>What a voter's checkpoint keeps of a reason. A participant's text may have data that the application has erased.</summary>
    public static string? ForCheckpoint(string? reason) => reason?.StartsWith(NoVote, StringComparison.Ordinal) == true ? reason : null;

    /// <summary>Voters store only the reason, so a missing vote is recognized by its text.</summary>
    public static Abort Of(Transaction transaction, Outcome outcome)
    {
        var (participants, reason) = (transaction.Participants, outcome.Reason ?? "a participant could not take part");
        if (outcome.Details is [{ Cause: not AbortCause.None } no] && no.Participant < participants.Length)
            return new Abort(no.Cause, no.Participant, reason) { Value = no.Result };
        if (!reason.StartsWith(NoVote, StringComparison.Ordinal))
            return new Abort(AbortCause.None, Participant: null, reason);
        var missing = participants.ToList().FindIndex(name => $"{reason}, ".StartsWith($"{NoVote}{name}, ", StringComparison.Ordinal));
        return new Abort(AbortCause.Timeout, missing < 0 ? null : missing, reason);
    }
}
