using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>The randomly drawn parameters of one run of requests.</summary>
/// <param name="Commit">The nodes, the protocol, the faults and the limits.</param>
internal sealed record RequestsPlan(TransactionsPlan Commit)
{
    private const long Ms = Schedule.Millisecond;

    /// <summary>How many participants are databases. The others are entities.</summary>
    public int Databases { get; init; }

    /// <summary>The number of keys of each participant.</summary>
    public int Keys { get; init; } = 1;

    /// <summary>The percentage of calls that repeat an earlier request.</summary>
    public int Repeats { get; init; }

    /// <summary>The percentage of new requests that use <c>CommitAsync</c>.</summary>
    public int PlainCommits { get; init; }

    /// <summary>The percentage of writes that conflict with undecided writes of other keys.</summary>
    public int Interference { get; init; }

    /// <summary>The percentage of new calls that cancel a running call with an id, and repeat it.</summary>
    public int Cancellations { get; init; }

    /// <summary>Whether bursts of calls go to one coordinator, and some of its batches reach only one acceptor.</summary>
    public bool IsHot { get; init; }

    /// <summary>Whether the first participant is of release 2.0, and so does not report whether it remembers all ids.</summary>
    public bool HasFormerParticipant { get; init; }

    /// <summary>Whether voters of release 2.0 relay the reports, and drop that part of them.</summary>
    public bool HasFormerVoters { get; init; }

    /// <summary>Whether the last participant is in each request, and so forgets ids long before the others.</summary>
    public bool HasShop { get; init; }

    public bool HasMoves { get; init; }

    /// <summary>The longest pause between two commands for one entity; 0 for no commands.</summary>
    public long CommandPause { get; init; }

    /// <summary>Without a limit, a deadlock that involves a command is not hidden by a refusal.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.MaxValue;

    public static RequestsPlan Draw(Prng random)
    {
        var (faults, nodes) = (FaultPlan.Draw(random), random.Pick([1, 3, 3]));
        var commit = new TransactionsPlan
        {
            Faults = faults with { Rates = random.Percent(15) ? FaultRates.None : faults.Rates.Without(Fault.LeftBroken) },
            Protocol = random.Pick([CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit]),
            Nodes = nodes,
            Failures = nodes / 2,
            Participants = (int)random.Between(2, 4),
            AreShared = random.Percent(30),
            Clients = (int)random.Between(2, 4),
            Settings = DrawSettings(random),
            Timeout = TimeSpan.FromMilliseconds(random.Pick([200, 1000, 4000])),
            ClientRetryInterval = TimeSpan.FromMilliseconds(random.Pick([200, 500])),
            WorkMax = random.Pick([Ms, 20 * Ms, 100 * Ms]),
            ThinkMax = random.Pick([50 * Ms, 200 * Ms, 500 * Ms]),
            Refusals = random.Pick([0, 10, 30]),
            ReadOnlyParticipants = random.Pick([10, 50, 80]),
            Questions = random.Pick([10, 50]),
            Reuses = random.Pick([0, 0, 10]),
        };
        var plan = new RequestsPlan(commit)
        {
            Databases = random.Pick([0, 0, 0, 1, 2]),
            Keys = random.Pick([1, 2, 4, 8]),
            Repeats = random.Pick([10, 30, 60]),
            PlainCommits = random.Pick([0, 0, 20]),
            Interference = random.Pick([0, 0, 30]),
            HasMoves = random.Percent(50),
            Cancellations = random.Pick([0, 10, 30]),
        };
        plan = plan with
        {
            Commit = random.Percent(40) ? commit.WithExpiry(random) : commit,
            CommandPause = random.Pick([0, 0, 100 * Ms, 400 * Ms, 2000 * Ms]),
            CommandTimeout = random.Pick([TimeSpan.FromMilliseconds(300), commit.Settings.CommandTimeout, TimeSpan.MaxValue]),
        };
        var settings = plan.Commit.Settings;
        settings = settings with
        {
            OldIdRetention = random.Pick([TimeSpan.FromSeconds(5), settings.OldIdRetention]),
            MaxOldIds = random.Pick([4, 16, settings.MaxOldIds, settings.MaxOldIds]),
        };
        plan = plan with
        {
            Commit = plan.Commit with { Settings = settings },
            HasFormerVoters = !random.Percent(80),
            HasFormerParticipant = random.Percent(15),
        };
        return !random.Percent(30) ? (random.Percent(15) ? plan.WithShop() : plan) : plan with
        {
            IsHot = true,
            Databases = 0,
            Keys = Math.Min(plan.Keys, 4),
            Commit = plan.Commit with { Protocol = CommitProtocol.PaxosCommit, Nodes = 3, Failures = 1, Clients = 2 },
        };
    }

    public IEnumerable<string> Describe() =>
    [
        .. Commit.Faults.Describe(),
        $"{Commit.Protocol}: {Commit.Nodes} nodes, {Commit.Clients} clients, {Commit.Participants} participants with {Keys} keys each; "
            + $"{Databases} are databases{(HasMoves ? ", and the others move" : "")}",
        $"{Repeats} % repeats, {Commit.Reuses} % reused ids, {PlainCommits} % plain commits, {Interference} % of writes interfere",
        $"{(IsHot ? "one coordinator" : "any coordinator")}, {(HasFormerVoters ? "all" : "no")} voters and "
            + $"{(HasFormerParticipant ? "one" : "no")} participant of release 2.0",
        $"{Cancellations} % of the calls replace a cancelled one{(HasShop ? "; one participant is in each request" : "")}",
        CommandPause == 0 ? "no commands" : $"a command within each {CommandPause / Ms} ms, which may wait for {CommandTimeout}",
        $"{Commit.Settings.MaxWaitingCalls} may wait; ids stay for {Commit.Settings.IdRetention} "
            + $"in {Commit.Settings.MaxReceiptBytes} bytes; {Commit.Settings.MaxOutcomes} outcomes are remembered",
        $"then {Commit.Settings.MaxOldIds} ids stay without results, until they are {Commit.Settings.OldIdRetention} old",
        Commit.DescribeExpiry(),
    ];

    private RequestsPlan WithShop() => this with
    {
        HasShop = true,
        HasFormerVoters = false,
        Repeats = 30,
        Commit = Commit with
        {
            Participants = 4,
            ThinkMax = 200 * Ms,
            Settings = Commit.Settings with
            {
                IdRetention = TimeSpan.FromSeconds(1),
                MinReceiptBytes = 0,
                MaxOldIds = 8,
                OldIdRetention = TimeSpan.FromDays(1),
            },
        },
    };

    private static CommitSettings DrawSettings(Prng random)
    {
        var usual = new CommitSettings();
        return usual with
        {
            RetryInterval = TimeSpan.FromMilliseconds(random.Pick([100, 250])),
            MaxVoteAge = TimeSpan.FromSeconds(random.Pick([2, 10])),
            MaxOutcomes = random.Percent(20) ? (int)random.Between(5, 50) : usual.MaxOutcomes,
            MaxWaitingCalls = random.Percent(20) ? (int)random.Between(1, 4) : usual.MaxWaitingCalls,
            MaxAttempts = random.Pick([1, 4, 8, usual.MaxAttempts, usual.MaxAttempts]),
            IdRetention = random.Percent(30) ? TimeSpan.FromSeconds(random.Between(1, 4)) : usual.IdRetention,
            MaxReceiptBytes = random.Percent(20) ? random.Between(200, 2000) : usual.MaxReceiptBytes,
            MinReceiptBytes = random.Pick([0, 300]),
        };
    }
}
