namespace Akka.Consensus.Core.AtomicCommit;

// What a participant's shell reports to its role. None of these has a wire format, so no other process can send one.

/// <summary>The application has prepared its operation, or refuses it.</summary>
internal sealed record VoteCast(TransactionId Id, Vote Vote, string? Reason, Operation? Result) : IMessage;

/// <summary>The application votes no, with a value for the caller.</summary>
internal sealed record VoteDenied(TransactionId Id, AbortCause Cause, string? Reason, Operation? Value) : IMessage;

/// <summary>The application has carried out a decision.</summary>
internal sealed record DecisionApplied(TransactionId Id) : IMessage;

/// <summary>The wall clock was corrected. Receipts keep their age, so that none expires early.</summary>
/// <param name="Offset">The wall clock at this process's time zero.</param>
internal sealed record WallClockChanged(TimeSpan Offset) : IMessage
{
    /// <summary>A smaller step may be only a pause between the readings of two clocks.</summary>
    public static readonly TimeSpan MinStep = TimeSpan.FromSeconds(5);
}
