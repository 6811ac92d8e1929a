using System.Collections.Immutable;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>A call's place in <see cref="Admission"/>, for one attempt.</summary>
/// <param name="participants">The call's participants.</param>
/// <param name="timestamp">The call's age, so that a retry does not wait behind younger calls.</param>
/// <param name="deadline">When the call ends.</param>
internal sealed class Ticket(ImmutableArray<string> participants, long timestamp, TimeSpan deadline)
{
    public ImmutableArray<string> Participants => participants;

    public TimeSpan Deadline => deadline;

    /// <summary>Whether an earlier call can have used its id.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>Whether it keeps waiting after a fault is found. It knows of one already, and would only ask again.</summary>
    public bool AwaitsRepair { get; init; }

    public static Comparer<Ticket> ByAge { get; } =
        Comparer<Ticket>.Create((one, other) => (one.Timestamp, one.Number).CompareTo((other.Timestamp, other.Number)));

    public static Comparer<Ticket> ByDeadline { get; } =
        Comparer<Ticket>.Create((one, other) => (one.Deadline, one.Number).CompareTo((other.Deadline, other.Number)));

    /// <summary>Unique, and rising in the order of arrival.</summary>
    public long Number { get; set; }

    public TimeSpan EnteredAt { get; set; }

    /// <summary>The time that it had on arrival.</summary>
    public TimeSpan Timeout => deadline - EnteredAt;

    /// <summary>Its queues, in one order for all calls, so that they cannot deadlock. Empty once it has left.</summary>
    public CallQueue[] Queues { get; set; } = [];

    /// <summary>It has a slot in this many of its queues, from the first on.</summary>
    public int Held { get; set; }

    /// <summary>The queue in which it waits, or has last waited.</summary>
    public CallQueue? Awaited { get; set; }

    /// <summary>Null until it is admitted.</summary>
    public TimeSpan? AdmittedAt { get; set; }

    /// <summary>For each queue, the attempts that were in progress with this one at its admission.</summary>
    public int[] Concurrency { get; set; } = [];

    private long Timestamp => timestamp;

    /// <returns>The first queue that has no slot for it; null if it has all its slots.</returns>
    public CallQueue? TakeSlots()
    {
        while (Held < Queues.Length && Queues[Held].HasRoom)
            Queues[Held++].Taken++;
        return Held < Queues.Length ? Queues[Held] : null;
    }
}

/// <summary>The end of a call's wait.</summary>
/// <param name="Ticket">The call.</param>
/// <param name="Refusal">Null if the call may begin its attempt.</param>
/// <param name="Fault">The cause of the refusal, if a participant's process has reported one.</param>
internal sealed record Verdict(Ticket Ticket, Abort? Refusal = null, ParticipantFault? Fault = null) : IOutcome
{
    /// <summary>The participant to ask for an earlier outcome in an overload; null if all are suspected, or too many calls ask.</summary>
    public int? ToAsk { get; init; }
}

/// <summary>Send the question, look for a fault if it stays unanswered, and report with <see cref="Admission.Probed"/>.</summary>
internal sealed record ProbeDue(string Participant, TimeSpan Timeout) : IOutcome
{
    /// <summary>The answer to a fenced lookup follows a write, so it shows that a vote can be stored. No request has the key 0.</summary>
    public Requests.Step.Lookup Question => new(Timeout, Key: 0, IsFenced: true, BarrierSeed: null);

    /// <summary>Null unless the probe checks the participant's whole family for an outage.</summary>
    public CallQueue? Family { get; init; }
}
