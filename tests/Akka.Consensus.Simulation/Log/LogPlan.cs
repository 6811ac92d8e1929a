using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>The randomly drawn parameters of one run of a log. Times are in microseconds.</summary>
internal sealed record LogPlan
{
    private const long Ms = Schedule.Millisecond;
    private const long Second = Schedule.Second;

    /// <summary>The faults to inject.</summary>
    public required FaultPlan Faults { get; init; }

    public required int Nodes { get; init; }

    public required int Clients { get; init; }

    public required int Locks { get; init; }

    public required GroupSettings Group { get; init; }

    /// <summary>
    /// Whether the voters start for the first time. Then all of them must have been present once before any of them votes.
    /// </summary>
    public required bool IsNewGroup { get; init; }

    public required ClientSettings Client { get; init; }

    public required TableLimits Limits { get; init; }

    /// <summary>The longest pause between two actions of a client.</summary>
    public required long ThinkMax { get; init; }

    public required long HoldMax { get; init; }

    /// <summary>The largest number of acquires in one burst of an application. It may exceed the limits.</summary>
    public required int BurstMax { get; init; }

    /// <summary>Whether applications request more than single exclusive locks.</summary>
    public bool HasAllModes { get; init; }

    /// <summary>The longest lock delay after a loss; 0 for none.</summary>
    public long DelayOfLost { get; init; }

    /// <summary>Whether some locks have a delay after they are lost.</summary>
    public bool HasDelays => DelayOfLost > 0;

    /// <summary>Whether one client sends what no correct client would.</summary>
    public bool HasExtremeClient { get; init; }

    /// <summary>The state machines of the applications; null if they have none.</summary>
    public MachinePlan? Machines { get; init; }

    /// <summary>From when leaders move the state machines into their lanes.</summary>
    public long ThirdFormatFrom { get; init; }

    /// <summary>The number of malicious processes: see <see cref="Hostile.Attacker"/>.</summary>
    public int Attackers { get; init; }

    /// <summary>The maximum length of the values and notes that applications attach; 0 for none.</summary>
    public int LongestText { get; init; }

    /// <summary>The largest maximum hold time that an acquire requests; 0 if none requests one.</summary>
    public long LongestHold { get; init; }

    /// <summary>
    /// The unit of the liveness bounds: an election timeout, but at least 2.5 retry intervals, because a client that has lost contact
    /// retries only after a retry interval.
    /// </summary>
    public TimeSpan Patience => Group.ElectionTimeout > 2.5 * Client.RetryInterval ? Group.ElectionTimeout : 2.5 * Client.RetryInterval;

    /// <summary>Whether the limits are so small that a message carries only one entry or a few.</summary>
    public bool IsInPieces => AreInPieces(Group);

    /// <summary>The same plan with the product's default limits.</summary>
    public LogPlan WithUsualLimits() => this with
    {
        Group = new GroupSettings(),
        Client = new ClientSettings { SessionTimeToLive = Client.SessionTimeToLive, ClockDrift = Client.ClockDrift },
        Limits = Limits with { Window = TableLimits.Standard.Window },
    };

    /// <summary>
    /// The same plan with attackers. The byte limits are small enough for the attackers to reach, and large enough for all that they may
    /// take plus the honest clients. The leader has room for their requests: a queue that others fill keeps no client from its locks, but
    /// delays its answers.
    /// </summary>
    public LogPlan BesideAttackers(Prng random)
    {
        const int KiB = 1024;
        const int MostNames = 2;
        const long OfOneSession = 5 * KiB / 4;
        var (strangers, sessions, ofSession) = ((int)random.Between(1, 3), (int)random.Between(4, 8), random.Between(3, 12) * KiB);

        // An honest client's burst whose first request still waits has room for its answers, as it has with a megabyte. Otherwise the
        // answers would arrive one by one.
        var answers = random.Between(48, 96) * KiB;
        var ofClient = sessions * OfOneSession + 3 * ofSession / 4;
        var usual = WithUsualLimits();
        var operators = new ClientSecret(random.Next(), random.Next());
        return usual with
        {
            Client = usual.Client with { OperatorSecret = operators },
            Group = new GroupSettings
            {
                OperatorSecret = new(operators),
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
                RecentLocks = strangers,
            },
            Attackers = strangers,
            Faults = Faults with { FaultyTime = Math.Min(Faults.FaultyTime, 6 * Second) },
        };
    }

    /// <summary>In some runs, adds a few clients that have their own state machine, and room for their sessions.</summary>
    public LogPlan WithStateMachines(Prng random)
    {
        if (!random.Percent(15))
            return this;

        // The command that fails on the only voter would be skipped, and the lock table's reference does not go back.
        var trouble = random.Pick(MachinePlan.Passing);
        var machines = MachinePlan.Draw(random, trouble == Trouble.Fails && Nodes == 1 ? Trouble.None : trouble);
        return this with
        {
            Machines = machines,
            ThirdFormatFrom = random.Pick([0, 0, random.Between(0, Faults.FaultyTime), long.MaxValue]),
            Group = machines.Limit(Group),
            Limits = Limits with { Sessions = Limits.Sessions + 6 },
        };
    }

    /// <summary>The same plan with the changes that a user requested or a shrinker tries.</summary>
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

    /// <summary>A description in a few lines.</summary>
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
        .. Machines is null ? [] : new[] { $"{Machines}, format 3 from {ThirdFormatFrom / Ms} ms" },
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

            // Fetching a long log entry by entry would take longer than any bound allows.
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

    /// <summary>In some runs, changes the election timeout and the clients' retry, backoff and keep-alive intervals.</summary>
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

    /// <summary>Adds the optional parts of requests: values, notes for the next holder, and a maximum hold time.</summary>
    private LogPlan WithTexts(Prng random) => this with
    {
        LongestText = random.Percent(50) ? (int)random.Pick([8L, 8L, 100L, 1000L]) : 0,
        LongestHold = random.Percent(40) ? random.Pick([20 * Ms, 500 * Ms, 3 * Second]) : 0,
    };

    /// <summary>In some runs, uses small windows and pages. Their limits are not reached otherwise.</summary>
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

    /// <summary>In some runs, adds flipped bits on disks.</summary>
    private LogPlan WithFlippedBits(Prng random) => !random.Percent(30) ? this : this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.FlippedBit, random.Between(1, 8) * Second) },
    };

    /// <summary>In some runs, disks refuse snapshots, and logs soon grow too long to wait for one.</summary>
    private LogPlan WithRefusedSnapshots(Prng random) => !random.Percent(25) ? this : this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.RefusedSnapshot, random.Between(1, 8) * Second / 2) },
        Group = Group with { MaxLogBytes = random.Between(1, 10_000) },
    };

    private static TimeSpan Between(Prng random, long least, long most) => TimeSpan.FromMilliseconds(random.Between(least, most));

    /// <summary>
    /// Tunes the plan for session deadlines: locks are held longer than a session's time to live, and clients are often cut off for as
    /// long. Otherwise a client usually releases its locks before its deadline, and clocks hardly matter.
    /// </summary>
    private LogPlan AtDeadlines() => this with
    {
        Faults = Faults with { Rates = Faults.Rates.With(Fault.ClientCut, Second), PartitionMax = 8 * Second },
        HoldMax = 12 * Second,
    };

    /// <summary>
    /// Adds room for the extreme client's session, and lowers the request limit per session. That client must reach its limit without
    /// making another client reach one.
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

    /// <summary>
    /// Uses small limits in half of the runs. Logs in pieces, staging, catching up and full windows do not occur otherwise.
    /// </summary>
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

        // In some runs, the byte limits rather than the entry counts keep the log and the snapshot interval short.
        return drawn with
        {
            KeptBytes = drawn.KeptEntries % 3 == 0 ? 30 * drawn.KeptEntries : usual.KeptBytes,
            SnapshotBytes = drawn.SnapshotInterval % 3 == 0 ? 30 * drawn.SnapshotInterval : usual.SnapshotBytes,
            TailBytes = drawn.TailEntries % 3 == 0 ? 30 * drawn.TailEntries : usual.TailBytes,
            TrimBytes = drawn.TrimInterval % 3 == 0 ? 30 * drawn.TrimInterval : usual.TrimBytes,
            MaxSendDelay = drawn.SnapshotInterval % 2 == 0 ? usual.MaxSendDelay : TimeSpan.Zero,
            MaxScanned = drawn.MaxQuestions < usual.MaxQuestions ? 3 : usual.MaxScanned,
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

    /// <summary>There is always room for the sessions of all live clients, and for some unexpired sessions of crashed ones.</summary>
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
            RecentLocks = clients % 3,
        };
        return drawn with { Upgrades = drawn.Reentries < usual.Reentries ? drawn.Reentries : usual.Upgrades };
    }
}
