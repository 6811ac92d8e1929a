using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>How one run of a log is drawn. Times are in microseconds.</summary>
internal sealed record LogPlan
{
    private const long Ms = Schedule.Millisecond;
    private const long Second = Schedule.Second;

    /// <summary>How hard it is.</summary>
    public required FaultPlan Faults { get; init; }

    public required int Nodes { get; init; }

    public required int Clients { get; init; }

    public required int Locks { get; init; }

    public required GroupSettings Group { get; init; }

    /// <summary>Whether the voters start for the first time: all of them must be there once before any votes.</summary>
    public required bool IsNewGroup { get; init; }

    public required ClientSettings Client { get; init; }

    public required TableLimits Limits { get; init; }

    /// <summary>How eager clients are: the longest pause between two things that one of them does.</summary>
    public required long ThinkMax { get; init; }

    public required long HoldMax { get; init; }

    /// <summary>How much an application asks for at once, when it does: more than the limits may bear.</summary>
    public required int BurstMax { get; init; }

    /// <summary>Whether applications ask for more than whole locks, one at a time.</summary>
    public bool HasAllModes { get; init; }

    /// <summary>The longest time for which a lost lock is kept back; 0 for never.</summary>
    public long DelayOfLost { get; init; }

    /// <summary>Whether some locks are kept back when they are lost.</summary>
    public bool HasDelays => DelayOfLost > 0;

    /// <summary>Whether one of the clients says what no sound client would.</summary>
    public bool HasExtremeClient { get; init; }

    /// <summary>Whether an application has a state machine of its own in the log.</summary>
    public bool HasStateMachine { get; init; }

    /// <summary>How many processes mean ill: see <see cref="Hostile.Attacker"/>.</summary>
    public int Strangers { get; init; }

    /// <summary>How long the values and words are at most that applications give along; 0 for none.</summary>
    public int LongestText { get; init; }

    /// <summary>The longest time for which an acquire asks to hold at most; 0 if none does.</summary>
    public long LongestHold { get; init; }

    /// <summary>
    /// The time that bounds are counted in: an election timeout; but who has lost touch asks again after a retry interval, and nothing is
    /// done sooner.
    /// </summary>
    public TimeSpan Patience => Group.ElectionTimeout > 2.5 * Client.RetryInterval ? Group.ElectionTimeout : 2.5 * Client.RetryInterval;

    /// <summary>Whether limits are so small that a message carries an entry or a few.</summary>
    public bool IsInPieces => AreInPieces(Group);

    /// <summary>The same, with the limits that the product has by default.</summary>
    public LogPlan WithUsualLimits() => this with
    {
        Group = new GroupSettings(),
        Client = new ClientSettings { SessionTimeToLive = Client.SessionTimeToLive, ClockDrift = Client.ClockDrift },
        Limits = Limits with { Window = TableLimits.Standard.Window },
    };

    /// <summary>
    /// The same, beside clients that mean ill: with limits in bytes so small that they reach them, and large enough for all that they may
    /// take and for the honest; and room at the leader for what they ask, for a queue that others fill up keeps nobody from his locks, but
    /// from his answers for a while.
    /// </summary>
    public LogPlan BesideAttackers(Prng random)
    {
        const int KiB = 1024;
        const int MostNames = 2;
        const long OfOneSession = 5 * KiB / 4;
        var (strangers, sessions, ofSession) = ((int)random.Between(1, 3), (int)random.Between(4, 8), random.Between(3, 12) * KiB);

        // A burst of an honest client, of which the first still waits, has room for its answers, as it has in a megabyte; otherwise they
        // would come one by one.
        var answers = random.Between(48, 96) * KiB;
        var ofClient = sessions * OfOneSession + 3 * ofSession / 4;
        var usual = WithUsualLimits();
        var operators = new ClientSecret(random.Next(), random.Next());
        return usual with
        {
            Client = usual.Client with { OperatorSecret = operators },
            Group = new GroupSettings
            {
                OperatorSecret = operators,
                KeptEntries = Group.KeptEntries,
                KeptBytes = Group.KeptBytes,
                SnapshotInterval = Group.SnapshotInterval,
                SnapshotBytes = Group.SnapshotBytes,
                TailEntries = Group.TailEntries,
                TailBytes = Group.TailBytes,
                TrimInterval = Group.TrimInterval,
                TrimBytes = Group.TrimBytes,
                MaxLogBytes = Group.MaxLogBytes,
            },
            Limits = new TableLimits
            {
                SessionsOfClient = sessions,
                BytesOfSession = ofSession,
                AnswerBytesOfSession = answers,
                BytesOfClient = ofClient,
                Bytes = strangers * MostNames * (ofClient + sessions * answers) + 256 * KiB,
                Sessions = 256,
            },
            Strangers = strangers,
            Faults = Faults with { FaultyTime = Math.Min(Faults.FaultyTime, 6 * Second) },
        };
    }

    /// <summary>The same, in some runs, with a few clients more that have a state machine of their own, and room for
    /// them.</summary>
    public LogPlan WithStateMachine(Prng random) => !random.Percent(10) ? this : this with
    {
        HasStateMachine = true,
        Limits = Limits with { Sessions = Limits.Sessions + 4 },
    };

    /// <summary>The same with what a person asked for, or a shrinker tries.</summary>
    public LogPlan With(PlanChanges changes)
    {
        var changed = this with
        {
            Faults = changes.Apply(Faults),
            Nodes = changes.Nodes ?? Nodes,
            Clients = changes.Clients ?? Clients,
            Locks = changes.Locks ?? Locks,
        };
        return changes.HasUsualLimits ? changed.WithUsualLimits() : changed;
    }

    /// <summary>In a few lines, for people.</summary>
    public IEnumerable<string> Describe() =>
    [
        $"{Nodes} nodes, {Clients} clients, {Locks} locks; faults for {Faults.FaultyTime / Ms} ms: {Faults.Rates}",
        $"messages take {Faults.DelayMin} to {Faults.DelayMax} µs, {Faults.LocalDelayMax} within a process; writes up to "
            + $"{Faults.DiskMax}; clocks drift by {Faults.Drift} ppm",
        $"clients pause for up to {ThinkMax / Ms} ms, and hold for up to {HoldMax / Ms} ms",
        $"texts of up to {LongestText} characters, longest holds of up to {LongestHold / Ms} ms",
        $"nodes stay down for up to {Faults.DownMax / Ms} ms, links are cut for up to {Faults.PartitionMax / Ms} ms",
        Group.ToString(),
        Client.ToString(),
    ];

    public static LogPlan Draw(Prng random)
    {
        var rates = FaultRates.Draw(random);
        var isAtDeadlines = random.Percent(15) || rates[Fault.ExcessiveDrift] > 0;
        var isShortLived = random.Percent(25) || rates[Fault.ExcessiveDrift] > 0;
        var clients = (int)random.Between(2, 6);
        var group = DrawGroup(random);
        var drift = isAtDeadlines ? (isShortLived && rates[Fault.ExcessiveDrift] == 0 ? 100_000 : 30_000)
            : random.Percent(50) ? 10_000 : random.Between(0, 30_000);
        var plan = new LogPlan
        {
            Nodes = random.Pick([1, 2, 3, 3, 3, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7]),
            Clients = clients,
            Locks = (int)random.Between(1, 3),
            Group = group,
            IsNewGroup = random.Percent(15),
            Client = DrawClient(random, isShortLived, drift),
            Limits = DrawLimits(random, clients),
            Faults = new FaultPlan
            {
                Drift = drift,
                Rates = rates,
                DelayMin = random.Between(50, 2 * Ms),
                DelayMax = random.Pick([3 * Ms, 3 * Ms, 10 * Ms, 50 * Ms, 200 * Ms]),
                LocalDelayMax = random.Pick([FaultPlan.ShortMailboxDelay, FaultPlan.ShortMailboxDelay, Ms, 10 * Ms]),
                DiskMax = random.Pick([Ms / 5, 2 * Ms, 20 * Ms]),
                DownMax = random.Pick([100 * Ms, Second, 5 * Second]),
                PartitionMax = random.Pick([Second, 3 * Second, 8 * Second]),
            },

            // A long log that is fetched entry by entry would take longer than any bound allows.
            ThinkMax = AreInPieces(group)
                ? random.Pick([200 * Ms, 400 * Ms, 2 * Second])
                : random.Pick([20 * Ms, 100 * Ms, 400 * Ms, 2 * Second]),
            HoldMax = random.Pick([Ms, 50 * Ms, 500 * Ms, 4 * Second]),
            BurstMax = random.Percent(40) ? (int)random.Between(5, 30) : 0,
        };
        plan = plan with
        {
            Faults = plan.Faults with { FaultyTime = random.Between(5, 18) * Second },
            HasAllModes = random.Percent(60),
            DelayOfLost = random.Percent(40) ? random.Pick([50 * Ms, Second, 4 * Second]) : 0,
            HasExtremeClient = random.Percent(30),
        };
        plan = plan.HasExtremeClient ? plan.WithRoomFor(random) : plan;
        return (isAtDeadlines ? plan.AtDeadlines() : plan).WithTimes(random).WithTexts(random).WithWindows(random).WithFlippedBits(random)
            .WithRefusedSnapshots(random);
    }

    /// <summary>The same with other times than the usual, in some runs: an election timeout, and how clients wait and give way.</summary>
    private LogPlan WithTimes(Prng random) => this with
    {
        Group = Group with { ElectionTimeout = random.Percent(40) ? Between(random, 500, 3000) : Group.ElectionTimeout },
        Client = !random.Percent(40) ? Client : Client with
        {
            RetryInterval = Between(random, 100, 800),
            MinBackoff = Between(random, 5, 200),
            MaxBackoff = Between(random, 200, 4000),
            MaxKeepAliveInterval = Between(random, 200, 2000),
        },
    };

    /// <summary>The same with what applications request besides: values, notes to the next holder, a longest time to hold.</summary>
    private LogPlan WithTexts(Prng random) => this with
    {
        LongestText = random.Percent(50) ? (int)random.Pick([8L, 8L, 100L, 1000L]) : 0,
        LongestHold = random.Percent(40) ? random.Pick([20 * Ms, 500 * Ms, 3 * Second]) : 0,
    };

    /// <summary>The same with small windows and pages, in some runs: what lies beyond them is not reached otherwise.</summary>
    private LogPlan WithWindows(Prng random)
    {
        var window = random.Percent(25) ? (int)random.Between(1, 8) : Limits.Window;
        return this with
        {
            Limits = Limits with { Window = window },
            Client = Client with { Window = window },
            Group = Group with
            {
                MaxPageItems = random.Percent(40) ? (int)random.Between(1, 3) : Group.MaxPageItems,
                MaxPageBytes = random.Percent(30) ? (int)random.Between(1, 300) : Group.MaxPageBytes,
                MaxEvents = random.Percent(40) ? (int)random.Between(1, 40) : Group.MaxEvents,
            },
        };
    }

    /// <summary>
    /// The same with flipped bits on disks, in some runs.
    /// </summary>
    private LogPlan WithFlippedBits(Prng random) => !random.Percent(30) ? this : this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.FlippedBit, random.Between(1, 8) * Second) },
    };

    /// <summary>The same with disks that take no snapshot, in some runs, and logs that soon are too long to wait for one.</summary>
    private LogPlan WithRefusedSnapshots(Prng random) => !random.Percent(25) ? this : this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.RefusedSnapshot, random.Between(1, 8) * Second / 2) },
        Group = Group with { MaxLogBytes = random.Between(1, 10_000) },
    };

    private static TimeSpan Between(Prng random, long least, long most) => TimeSpan.FromMilliseconds(random.Between(least, most));

    /// <summary>
    /// The same, made for the deadlines of sessions: locks are held for longer than sessions live, by clients that are often cut off for as
    /// long. Otherwise a client has mostly given back what it holds before its deadline comes, and clocks hardly matter.
    /// </summary>
    private LogPlan AtDeadlines() => this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.ClientCut, Second), PartitionMax = 8 * Second },
        HoldMax = 12 * Second,
    };

    /// <summary>
    /// The same, with a place for the session of a client that means harm, and few requests for it: it is to come to its limit, and nobody
    /// else because of it.
    /// </summary>
    private LogPlan WithRoomFor(Prng random) => this with
    {
        Limits = Limits with
        {
            Sessions = Limits.Sessions + 2,
            RequestsOfSession = (int)random.Between(3,
            10),
            Requests = TableLimits.Standard.Requests
        },
    };

    private static bool AreInPieces(GroupSettings group) => group.MaxBatchBytes < 1000 || group.MaxBatchEntries < 10;

    /// <summary>Small limits in half of the runs: logs in pieces, staging, catching up and full windows do not happen otherwise.</summary>
    private static GroupSettings DrawGroup(Prng random)
    {
        var usual = new GroupSettings();
        var drawn = new GroupSettings
        {
            MaxBatchBytes = random.Percent(40) ? (int)random.Between(1, 400) : usual.MaxBatchBytes,
            MaxBatchEntries = random.Percent(30) ? (int)random.Between(1, 8) : usual.MaxBatchEntries,
            MaxInFlightBytes = random.Percent(30) ? (int)random.Between(1, 1000) : usual.MaxInFlightBytes,
            MaxInFlightEntries = random.Percent(30) ? (int)random.Between(1, 16) : usual.MaxInFlightEntries,
            MaxPendingEntries = random.Percent(30) ? (int)random.Between(1, 24) : usual.MaxPendingEntries,
            MaxPendingBytes = random.Percent(20) ? (int)random.Between(1, 1000) : usual.MaxPendingBytes,
            MaxQuestions = random.Percent(15) ? (int)random.Between(1, 10) : usual.MaxQuestions,
            KeptEntries = random.Percent(60) ? (int)random.Between(1, 40) : usual.KeptEntries,
            SnapshotInterval = (int)random.Between(1, 60),
            TailEntries = random.Percent(50) ? (int)random.Between(0, 10) : (int)random.Between(0, 60),
            TrimInterval = (int)random.Between(1, 40),
        };

        // Where few entries are kept, or few lie between two snapshots, it is by their bytes in some of the runs.
        return drawn with
        {
            KeptBytes = drawn.KeptEntries % 3 == 0 ? 30 * drawn.KeptEntries : usual.KeptBytes,
            SnapshotBytes = drawn.SnapshotInterval % 3 == 0 ? 30 * drawn.SnapshotInterval : usual.SnapshotBytes,
            TailBytes = drawn.TailEntries % 3 == 0 ? 30 * drawn.TailEntries : usual.TailBytes,
            TrimBytes = drawn.TrimInterval % 3 == 0 ? 30 * drawn.TrimInterval : usual.TrimBytes,
            MaxLookedAt = drawn.MaxQuestions < usual.MaxQuestions ? 3 : usual.MaxLookedAt,
            MaxAnswersInTurn = drawn.MaxQuestions < usual.MaxQuestions ? 1 : usual.MaxAnswersInTurn,
        };
    }

    private static ClientSettings DrawClient(Prng random, bool isShortLived, long drift)
    {
        var usual = new ClientSettings();
        var timeToLive = isShortLived ? random.Between(1000, 2000) * Ms : random.Between(2000, 6000) * Ms;
        return new ClientSettings
        {
            SessionTimeToLive = TimeSpan.FromMicroseconds(timeToLive),
            ClockDrift = drift / 1e6,
            MaxUnanswered = random.Percent(20) ? (int)random.Between(1, 4) : usual.MaxUnanswered,
            MaxMessageBytes = random.Percent(20) ? (int)random.Between(1, 300) : usual.MaxMessageBytes,
            MaxOperations = random.Percent(20) ? (int)random.Between(2, 20) : usual.MaxOperations,
            MaxQueries = random.Percent(10) ? (int)random.Between(1, 4) : usual.MaxQueries,
        };
    }

    /// <summary>There is always room for all that live, and for some of the dead whose sessions have not expired yet.</summary>
    private static TableLimits DrawLimits(Prng random, int clients)
    {
        var usual = TableLimits.Standard;
        var drawn = new TableLimits
        {
            Sessions = random.Percent(20) ? clients + (int)random.Between(4, 8) : usual.Sessions,
            RequestsOfSession = random.Percent(20) ? (int)random.Between(2, 10) : usual.RequestsOfSession,
            Requests = random.Percent(20) ? (int)random.Between(4, 40) : usual.Requests,
            Reentries = random.Percent(20) ? (int)random.Between(1, 3) : usual.Reentries,
            AnswerBytes = random.Percent(20) ? (int)random.Between(1, 100) : usual.AnswerBytes,
        };
        return drawn with { Upgrades = drawn.Reentries < usual.Reentries ? drawn.Reentries : usual.Upgrades };
    }
}
