using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// How one run of transactions is drawn. Times are in microseconds. Immutable: a scripted test takes <see cref="None"/> and changes it.
/// </summary>
internal sealed record TransactionsPlan
{
    private const long Ms = Schedule.Millisecond;

    /// <summary>Nothing goes wrong, and every participant lives on a node of its own.</summary>
    public static TransactionsPlan None { get; } = new();

    public FaultPlan Faults { get; init; } = FaultPlan.None;

    public CommitProtocol Protocol { get; init; }

    /// <summary>How many nodes have coordinators and acceptors.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>Of Paxos Commit: how many acceptors may be down. There are twice as many and one.</summary>
    public int Failures { get; init; } = 1;

    public int Participants { get; init; } = 3;

    /// <summary>Whether participants live on the nodes of the coordinators.</summary>
    public bool AreShared { get; init; }

    /// <summary>Whether what the ledgers do is kept in the journals of their participants.</summary>
    public bool IsOneJournal { get; init; }

    /// <summary>Whether an account is held from the vote until the decision, by one who changes it or by all who only read it.</summary>
    public bool IsExclusive { get; init; }

    public int Clients { get; init; } = 1;

    public CommitSettings Settings { get; init; } = new();

    /// <summary>How long a client lets the votes take.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a client waits before it sends its request again.</summary>
    public TimeSpan ClientRetryInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest time a ledger takes to prepare, or to carry out a decision.</summary>
    public long WorkMax { get; init; }

    /// <summary>The longest pause between two requests of one client.</summary>
    public long ThinkMax { get; init; } = 100 * Ms;

    /// <summary>In how many of a hundred transactions a participant says no.</summary>
    public int Refusals { get; init; }

    /// <summary>How many of a hundred participants have nothing to commit.</summary>
    public int ReadOnlyParticipants { get; init; }

    /// <summary>How many requests in a hundred ask what became of a transaction, perhaps before it is begun.</summary>
    public int Questions { get; init; }

    /// <summary>How many of a hundred transactions get an id that another one has.</summary>
    public int Reuses { get; init; }

    // Longer than any answer takes where messages are timely.
    private static CommitSettings Prompt { get; } = new()
    {
        RetryInterval = TimeSpan.FromMilliseconds(200),
        SuspicionTimeout = TimeSpan.FromSeconds(1),
    };

    /// <summary>Whether somebody tells voters of transactions that he has made up.</summary>
    public bool HasAttacker { get; init; }

    /// <summary>Whether nothing can go wrong: then what all agree to is committed, whoever asks what becomes of it.</summary>
    public bool IsFaultFree =>
        !Faults.Rates.Active.Any() && Timeout >= TimeSpan.FromSeconds(5) && !IsForgetful && !HasSmallLimits && !HasAttacker && Reuses == 0;

    /// <summary>Whether transactions are forgotten so soon that some are while others of their time go on.</summary>
    public bool IsForgetful => Settings.MaxOutcomes < new CommitSettings().MaxOutcomes;

    /// <summary>Whether a coordinator, or a participant, has room for few at a time.</summary>
    public bool HasSmallLimits { get; init; }

    /// <summary>
    /// Whether a node may lose its journals, or a part of them: then it takes part no more, and the others finish what it had begun.
    /// </summary>
    /// <remarks>Not where whoever has forgotten a transaction takes no part in it either: there may be no majority left for it.</remarks>
    public bool MayForget =>
        Protocol == CommitProtocol.PaxosCommit && !AreShared && !IsForgetful && !HasSmallLimits && Reuses == 0 && LossAt is null;

    /// <summary>
    /// From when on the last participant is lost for ever, when it has voted yes; null for never. The others go on: there is room for few
    /// transactions at a time, and those it has a part in must not fill it.
    /// </summary>
    public long? LossAt { get; init; }

    /// <summary>The name of the participant that is lost; null for none.</summary>
    public string? Lost => LossAt is null ? null : ParticipantNames[^1];

    /// <summary>The names of the nodes.</summary>
    public IReadOnlyList<NodeId> NodeIds => [.. Enumerable.Range(1, Nodes).Select(i => new NodeId($"n{i}"))];

    /// <summary>The acceptors of Paxos Commit.</summary>
    public IReadOnlyList<NodeId> Acceptors => [.. NodeIds.Take(2 * Failures + 1)];

    /// <summary>The names of the participants.</summary>
    public IReadOnlyList<string> ParticipantNames => [.. Enumerable.Range(1, Participants).Select(i => $"p{i}")];

    /// <param name="random">The luck.</param>
    /// <param name="protocol">The protocol; null draws that, too.</param>
    public static TransactionsPlan Draw(Prng random, CommitProtocol? protocol)
    {
        var drawn = random.Pick([CommitProtocol.TwoPhase, CommitProtocol.TwoPhase, CommitProtocol.ThreePhase, CommitProtocol.PaxosCommit,
            CommitProtocol.PaxosCommit]);
        var nodes = random.Pick([1, 3, 3, 3, 5, 5]);
        var faults = FaultPlan.Draw(random);
        var plan = new TransactionsPlan
        {
            Protocol = protocol ?? drawn,
            Nodes = nodes,
            Failures = (int)random.Between(0, (nodes - 1) / 2),
            Participants = (int)random.Between(2, 5),
            AreShared = random.Percent(30),
            IsOneJournal = random.Percent(50),
            IsExclusive = random.Percent(30),
            Clients = (int)random.Between(1, 4),
            Settings = new CommitSettings
            {
                RetryInterval = TimeSpan.FromMilliseconds(random.Pick([100, 300, 500])),
                SuspicionTimeout = TimeSpan.FromMilliseconds(random.Pick([300, 1000, 2000])),
                MaxVoteAge = TimeSpan.FromSeconds(random.Between(1, 3)),
            },
            Timeout = TimeSpan.FromMilliseconds(random.Pick([200, 1000, 5000])),
            ClientRetryInterval = TimeSpan.FromMilliseconds(random.Pick([50, 200, 500])),
            WorkMax = random.Pick([0, Ms, 20 * Ms, 300 * Ms]),
            ThinkMax = random.Pick([50 * Ms, 200 * Ms, 1000 * Ms]),
            Refusals = random.Pick([0, 10, 30]),
            ReadOnlyParticipants = random.Pick([0, 20, 50]),
            Questions = random.Pick([0, 10, 30]),
            Reuses = random.Pick([0, 0, 5, 20]),
        };
        if (random.Percent(4))
            return plan with { Faults = FaultPlan.None, Timeout = TimeSpan.FromSeconds(30), Reuses = 0 };

        // An application is told the ids of transactions, and no more: it can bear that one is used again only as long as participants
        // remember the first.
        if (random.Percent(50))
            plan = plan with { Settings = plan.Settings with { MaxOutcomes = (int)random.Between(2, 5) }, Reuses = 0 };

        if (random.Percent(30))
            plan = plan with { Settings = plan.Settings with { MaxWaiting = (int)random.Between(1, 5) }, HasSmallLimits = true };
        if (random.Percent(20))
            plan = plan with { Settings = plan.Settings with { MaxActive = (int)random.Between(2, 6) }, HasSmallLimits = true };

        // While a participant is dead, what it has not acknowledged keeps its id, and nobody is to reuse one. And an acceptor that has
        // forgotten the time of a transaction takes no part in it: with another one dead there may be no majority left for it.
        if (plan.Reuses > 0 || plan.IsForgetful || plan.HasSmallLimits)
            faults = faults with { Rates = faults.Rates.Without(Fault.LeftBroken) };

        // In three phases those may be in doubt for ever who have crashed as well: that is total failure.
        if (plan is { AreShared: false, Participants: > 2, Protocol: not CommitProtocol.ThreePhase } && random.Percent(20))
        {
            faults = faults with { Rates = faults.Rates.Without(Fault.LeftBroken) };
            var clients = random.Pick([1, 1, 2, 4]);
            plan = plan with
            {
                LossAt = random.Between(0, faults.FaultyTime),
                HasSmallLimits = true,
                Reuses = 0,
                Clients = clients,
                WorkMax = 300 * Ms,
                Settings = plan.Settings with { MaxActive = clients, MaxOutcomes = new CommitSettings().MaxOutcomes },
            };
        }

        return plan with
        {
            Faults = plan.Protocol == CommitProtocol.ThreePhase ? Timely(faults, random) : faults,
            Settings = plan.Protocol == CommitProtocol.ThreePhase
                ? Prompt with
                {
                    MaxOutcomes = plan.Settings.MaxOutcomes,
                    MaxActive = plan.Settings.MaxActive,
                    MaxWaiting = plan.Settings.MaxWaiting
                } : plan.Settings,
            ThinkMax = plan.Protocol == CommitProtocol.ThreePhase ? random.Pick([20 * Ms, 50 * Ms, 200 * Ms]) : plan.ThinkMax,
            HasAttacker = random.Percent(20),
        };
    }

    /// <summary>In a few lines, for people.</summary>
    public IEnumerable<string> Describe() =>
    [
        .. Faults.Describe(),
        $"{Protocol}: {Nodes} nodes, {Acceptors.Count} acceptors, {Participants} participants{(AreShared ? " on the nodes" : "")}, "
            + $"{Clients} clients",
        $"{(IsOneJournal ? "one journal" : "two journals")}, {(IsExclusive ? "accounts are held" : "nothing is held")}, {Refusals} % "
            + $"refused, {ReadOnlyParticipants} % read only, {Questions} % questions, {Reuses} % of ids used again",
        $"votes take up to {Timeout.TotalMilliseconds} ms, work up to {WorkMax / Ms} ms; suspicion after "
            + $"{Settings.SuspicionTimeout.TotalMilliseconds} ms",
        HasAttacker ? "a stranger makes up transactions" : "there is no stranger",
        Lost is null ? "no participant is lost for ever" : $"{Lost} is lost for ever, from {LossAt / Ms} ms on",
        $"of {Settings.MaxOutcomes} transactions the outcome is remembered; {Settings.MaxActive} may be under way, and "
            + $"{Settings.MaxWaiting} requests wait",
    ];

    /// <summary>
    /// What three-phase commit takes for granted: processes crash, and whatever is sent between those that are up arrives, and soon.
    /// </summary>
    private static FaultPlan Timely(FaultPlan plan, Prng random)
    {
        Fault[] crashes = [Fault.CrashOfAll, Fault.RoleCrash, Fault.ClientCrash, Fault.SlowWrite, Fault.FailedWrite, Fault.FullDisk,
            Fault.Doubling,
            Fault.Overtaking];
        return plan with
        {
            Rates = crashes.Aggregate(FaultRates.None, (rates, fault) => rates.With(fault, plan.Rates[fault]))
                .With(Fault.NodeCrash, random.Between(100, 1500) * Ms),
            DelayMax = random.Pick([3, 20, 100, 100]) * Ms,
            DownMax = random.Pick([100 * Ms, 5000 * Ms, 10_000 * Ms]),
            FaultyTime = random.Between(4, 10) * Schedule.Second,
        };
    }
}
