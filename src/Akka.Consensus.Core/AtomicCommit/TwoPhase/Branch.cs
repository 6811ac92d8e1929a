namespace Akka.Consensus.Core.AtomicCommit.TwoPhase;

/// <summary>
/// A participant of two-phase commit. When in doubt it asks the coordinator, and if that is silent, the other participants too. One that
/// knows the decision tells it; one that has not voted aborts. If all have voted yes and none knows the decision, the participant is
/// blocked until the coordinator is back.
/// </summary>
/// <remarks>
/// Cooperative termination: Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database Systems" (1987), §7.4.
/// </remarks>
internal sealed class Branch(string name, Transaction transaction, Operation operation, CommitSettings settings)
    : AtomicCommit.Branch(name, transaction, operation, settings)
{
    protected override void InquireDecision(TimeSpan now, Effects effects)
    {
        var asksOthers = IsCoordinatorSilent;
        base.InquireDecision(now, effects);
        if (asksOthers)
            AskOtherParticipants(effects);
    }
}
