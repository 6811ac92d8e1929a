using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>The timeouts and limits of transactions.</summary>
internal sealed record CommitSettings
{
    /// <summary>How long to wait for an answer before resending a message.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>For three-phase commit: a process that has been silent for this long is assumed to have crashed.</summary>
    public TimeSpan SuspicionTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of undecided transactions of one coordinator, and of unfinished ones of one participant.</summary>
    public int MaxActive { get; init; } = 4096;

    /// <summary>
    /// The maximum number of client requests that wait for a decision at one coordinator. A client beyond the limit asks again.
    /// </summary>
    public int MaxOutcomeWaiters { get; init; } = 16_384;

    /// <summary>When a coordinator forgets a client's request. A client that still waits has asked again by then.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// When an acceptor has kept a transaction for this long, it asks for it to be finished. When a decision is unacknowledged for this
    /// long, it is copied to the other voters.
    /// </summary>
    public TimeSpan MaxVoteAge { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The number of ended transactions whose outcome is remembered.</summary>
    public int MaxOutcomes { get; init; } = 10_000;

    /// <summary>An entity drops older outcomes. A transaction that arrives later than this after a younger one may be aborted.</summary>
    public TimeSpan OutcomeRetention { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The number of outcomes that an entity keeps beyond <see cref="OutcomeRetention"/>.</summary>
    public int MinOutcomes { get; init; } = 128;

    /// <summary>The maximum number of aborts that one node repeats.</summary>
    public int MaxAborts { get; init; } = 1024;

    /// <summary>How long a client's answer waits for the participants to carry out the decision.</summary>
    public TimeSpan MaxAnswerDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>Whether the voters' journals end with their processes. Then only the participants can make a commit durable.</summary>
    public bool AreVotersTemporary { get; init; }

    /// <summary>How long a transaction has to end by itself before it is handed over.</summary>
    public TimeSpan HandOverDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of attempts that wait at one participant.</summary>
    public int MaxWaitingCalls { get; init; } = 1024;

    /// <summary>How long an entity's commands wait for its undecided transactions.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum number of attempts that one process has in progress. A quarter may have the same participant.</summary>
    public int MaxAttempts { get; init; } = 128;

    /// <summary>The rate of <see cref="NewRepeatBudget"/>, in repeats for each <see cref="RetryInterval"/>.</summary>
    public int RepeatsPerInterval { get; init; } = 1;

    /// <summary>How long an attempt waits for a younger one before it wounds it. Most holders have ended by then.</summary>
    public TimeSpan WoundDelay { get; init; } = TimeSpan.FromMilliseconds(10);

    /// <summary>For how long a participant keeps the receipt of a repeatable request, at least.</summary>
    public TimeSpan IdRetention { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>For how long a participant remembers a request's outcome, at least, unless it has too many.</summary>
    public TimeSpan OldIdRetention { get; init; } = TimeSpan.FromDays(1);

    /// <summary>A participant may forget an id without a receipt when this many later ones have lost theirs too.</summary>
    public int MaxOldIds { get; init; } = 100_000;

    /// <summary>With receipts of this size, a participant refuses further repeatable requests.</summary>
    public long MaxReceiptBytes { get; init; } = 256 * 1024 * 1024;

    /// <summary>Receipts up to this size stay beyond the retention, because a caller may repeat its request after a long outage.</summary>
    public long MinReceiptBytes { get; init; } = 64 * 1024;

    /// <summary>Permits an operator to end transactions.</summary>
    public AcceptedSecret OperatorSecret { get; init; }

    /// <summary>The shortest time between two writes that only fence a participant's former instance.</summary>
    public TimeSpan FenceInterval => RetryInterval / 4;

    /// <summary>After preparing for this long, an operation is presumed to wait for a lock inside its resource.</summary>
    public TimeSpan StallTime => RetryInterval / 4;

    /// <summary>The time between the ticks of a participant that may have to repeat a message.</summary>
    public TimeSpan BusyTickInterval => RetryInterval / 2;

    /// <summary>How long to wait for a response, including one repeat, before doing without it.</summary>
    public TimeSpan ResponseTimeout => 2 * RetryInterval;

    /// <summary>The time between repeats of a prepare to a participant that has queued it.</summary>
    public TimeSpan QueuedRetryInterval => 3 * RetryInterval;

    /// <summary>How long a participant in doubt expects the decision without asking for it.</summary>
    public TimeSpan DecisionWait => 4 * RetryInterval;

    /// <summary>How long a coordinator holds a <see cref="Forget"/> back for the participant's next prepare.</summary>
    public TimeSpan ForgetDelay => 4 * RetryInterval;

    /// <summary>How long a participant expects a <see cref="Forget"/> without acknowledging again.</summary>
    public TimeSpan ForgetWait => 2 * ForgetDelay;

    /// <summary>The time that a caller's question gets even after the call's deadline.</summary>
    public TimeSpan MinQuestionTime => 4 * RetryInterval;

    /// <summary>After this long, a lookup begins again, because the responses so far may be outdated.</summary>
    public TimeSpan MaxLookupTime => 64 * RetryInterval;

    /// <summary>After this long without progress, an attempt stops counting against <see cref="MaxAttempts"/>.</summary>
    public TimeSpan SlotLifetime => 20 * RetryInterval;

    /// <summary>The longest pause between two probes of a participant for whose vote a caller waits.</summary>
    public TimeSpan MaxProbePause => 8 * RetryInterval;

    /// <summary>The pause between two probes of a participant that cannot start or write.</summary>
    public TimeSpan FaultProbeInterval => 256 * RetryInterval;

    /// <summary>The pause between repeats after a "not yet". The longer that lasts, the less a repeat can save.</summary>
    public TimeSpan PauseAfter(TimeSpan waited, TimeSpan shortest) =>
        TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, shortest.Ticks, 16 * RetryInterval.Ticks));

    /// <summary>What one role may spend on repeats that only guard against a lost message or an unnoticed crash.</summary>
    public RepeatBudget NewRepeatBudget() => new(16 * RepeatsPerInterval, RetryInterval / RepeatsPerInterval);

    /// <summary>How many refused calls of one process may ask for an earlier outcome. More would displace the commits.</summary>
    public RepeatBudget NewOverloadLookupBudget() => new(2048, new TimeSpan(TimeSpan.TicksPerSecond / Math.Max(256, 2L * MaxAttempts)));

    /// <summary>How long an attempt tolerates an unresponsive participant. It grows, so that a slow disk does not end every one.</summary>
    public TimeSpan MaxSilenceAfter(int timeouts) => ExponentialBackoff.After(timeouts, 8 * RetryInterval, 256 * RetryInterval);

    /// <summary>The pause before a message is repeated whose receiver may be down for days.</summary>
    public TimeSpan BackoffAfter(int repeats) => ExponentialBackoff.After(repeats, RetryInterval, 32 * RetryInterval);
}
