using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>What is wrong with one participant of this process.</summary>
/// <param name="Name">The name by which transactions enlist the participant.</param>
/// <param name="About">A participant has at most one condition about each subject.</param>
/// <param name="Reporter">The actor that has found it.</param>
internal sealed record ParticipantCondition(string Name, ParticipantCondition.Subject About, IActorRef Reporter)
{
    // One bad row fails a whole batch, with the rows of other participants.
    private const int WritesUntilLasting = 3;

    // A query follows a message that has made the participant try again. An older failure may have been repaired on another node.
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(5);

    public enum Subject
    {
        /// <summary>The recovery has failed, or its result is doubtful.</summary>
        State,

        /// <summary>The participant does not start or vote, for a reason that only its callers need to know.</summary>
        Refusal,
        Write,
        Snapshot,
        LostVote,
        Duplicate,
    }

    /// <summary>Null if the actor could not be created.</summary>
    public string? PersistenceId { get; init; }

    /// <summary>Why the participant does not vote. It completes the sentence "The participant X". Null if it votes.</summary>
    public string? Cause { get; init => field = value is null ? null : Shorten(value); }

    /// <summary>Whether a retry will not remove the cause. In an outage it will, so calls must wait, and decisions be repeated.</summary>
    public bool IsLasting { get; init; }

    /// <summary>The sentences for health; null if the condition does not degrade it.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether one such failure is usual, so that only a second one degrades health.</summary>
    public bool MayBeTransient { get; init; }

    /// <summary>Whether it has ended without a report of the participant.</summary>
    public Func<bool> IsOver { get; init; } = static () => false;

    /// <summary>How often in a row it was reported.</summary>
    public int Times { get; init; } = 1;

    public TimeSpan At { get; } = Clock.Now;

    public bool Degrades => Problem is not null && (!MayBeTransient || Times > 1);

    public bool FailsCalls => IsLasting && Clock.Now - At < Freshness && (About != Subject.Write || Times >= WritesUntilLasting);

    /// <summary>Whether it explains why a transaction waits. A condition without a problem has no other end than its age.</summary>
    public bool Blocks => Cause is not null && (Problem is not null || FailsCalls);

    public static string Shorten(string cause) => PlainText.Shorten(cause, Transaction.MaxReasonLength);
}
