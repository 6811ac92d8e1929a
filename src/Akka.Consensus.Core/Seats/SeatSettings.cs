using System.Collections.Immutable;

namespace Akka.Consensus.Core.Seats;

/// <summary>The times of a process that takes a seat. Immutable.</summary>
/// <param name="TakeoverWait">How long a challenge to this process must stay unanswered before another may take its seat.</param>
/// <param name="ClockDrift">The largest relative difference between the rates of two clocks.</param>
internal sealed record SeatSettings(TimeSpan TakeoverWait, double ClockDrift)
{
    private static readonly TimeSpan UsualKeyLifetime = TimeSpan.FromMinutes(3);

    /// <summary>The streams of a seat's journal that unfinished transactions may need, without the seat's prefix.</summary>
    public ImmutableArray<string> TransactionStreams { get; init; } = [];

    /// <summary>The stream that has rows from the first start of a node on, without the seat's prefix.</summary>
    public string LogStream { get; init; } = "";

    /// <summary>The time between two reads of a holder.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long a running process usually takes to see a change and to answer it.</summary>
    public TimeSpan AnswerTime => 3 * PollInterval;

    /// <summary>How long a running process may take to answer. Only availability depends on it.</summary>
    public TimeSpan Patience => TimeSpan.FromTicks(Math.Min(10 * PollInterval.Ticks, TakeoverWait.Ticks / 2));

    /// <summary>The longest time between two updates of an idle process. An outage can shorten a hold by this much.</summary>
    public TimeSpan RenewInterval => TimeSpan.FromTicks(Math.Min(10 * PollInterval.Ticks, TakeoverWait.Ticks / 18));

    /// <summary>The time between two counts of all rows of a seat.</summary>
    public TimeSpan AuditInterval => 6 * Patience;

    /// <summary>How long a key outlasts its last renewal. A process that loses the database gives up its seat before its key.</summary>
    public TimeSpan KeyLifetime => 2 * TakeoverWait;

    /// <summary>The longest lifetime that this process grants a key. Otherwise a peer could outlast its revoked login at will.</summary>
    public TimeSpan LongestKeyLifetime => KeyLifetime > UsualKeyLifetime ? KeyLifetime : UsualKeyLifetime;

    /// <summary>Often enough for a peer that grants only the usual lifetime.</summary>
    public TimeSpan KeyRenewInterval => (KeyLifetime < UsualKeyLifetime ? KeyLifetime : UsualKeyLifetime) / 6;

    public CommitTimes Commits { get; init; } = new();

    /// <summary>For how long after a check a process may send writes (rule 13). The next check has ended by then.</summary>
    public TimeSpan WriteWindow => TimeSpan.FromTicks(Math.Min((RenewInterval + Commits.UpdateTimeout).Ticks, TakeoverWait.Ticks));

    /// <summary>How long an update confirms a hold, from the moment at which it was sent (rule 4).</summary>
    public TimeSpan Validity => TakeoverWait * (1 - 2 * ClockDrift);
}
