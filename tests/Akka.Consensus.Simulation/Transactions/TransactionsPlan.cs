using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// The randomly drawn parameters of one transaction run. Times are in microseconds. Immutable: a scripted test modifies a copy of
/// <see cref="None"/>.
/// </summary>
internal sealed record TransactionsPlan
{
    private const long Ms = Schedule.Millisecond;

    /// <summary>No faults, and every participant has its own node.</summary>
    public static TransactionsPlan None { get; } = new();

    public FaultPlan Faults { get; init; } = FaultPlan.None;

    public CommitProtocol Protocol { get; init; }

    /// <summary>How many nodes have coordinators and acceptors.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>For Paxos Commit: the number F of acceptors that may be down. There are 2F + 1 acceptors.</summary>
    public int Failures { get; init; } = 1;

    public int Participants { get; init; } = 3;

    /// <summary>Whether participants are hosted on the nodes of the coordinators.</summary>
    public bool AreShared { get; init; }

    /// <summary>Whether the ledgers store their state in the journals of their participants.</summary>
    public bool IsOneJournal { get; init; }

    /// <summary>Whether an account is locked from the vote until the decision, by one writer or by any number of readers.</summary>
    public bool IsExclusive { get; init; }

    public int Clients { get; init; } = 1;

    public CommitSettings Settings { get; init; } = new();

    /// <summary>The timeout that a client sets for the votes.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a client waits before it sends its request again.</summary>
    public TimeSpan ClientRetryInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest time a ledger takes to prepare, or to carry out a decision.</summary>
    public long WorkMax { get; init; }

    /// <summary>The longest pause between two requests of one client.</summary>
    public long ThinkMax { get; init; } = 100 * Ms;

    /// <summary>The percentage of transactions in which one participant is likely to vote no.</summary>
    public int Refusals { get; init; }

    /// <summary>The percentage of participants that have nothing to commit.</summary>
    public int ReadOnlyParticipants { get; init; }

    /// <summary>The percentage of requests that query the outcome of a transaction, possibly before it has started.</summary>
    public int Questions { get; init; }

    /// <summary>The percentage of transactions that reuse the id of another one.</summary>
    public int Reuses { get; init; }

    // These timeouts are longer than any answer takes when messages are timely.
    private static CommitSettings Prompt { get; } = new()
    {
        RetryInterval = TimeSpan.FromMilliseconds(200),
        SuspicionTimeout = TimeSpan.FromSeconds(1),
    };

    /// <summary>Whether an attacker sends forged transactions to voters.</summary>
    public bool HasAttacker { get; init; }

    /// <summary>
    /// Whether nothing can go wrong. A transaction that all participants agree to then commits, regardless of queries about it.
    /// </summary>
    public bool IsFaultFree =>
        !Faults.Rates.Active.Any() && Timeout >= TimeSpan.FromSeconds(5) && !IsForgetful && !HasSmallLimits && !HasAttacker && Reuses == 0;

    /// <summary>Whether outcomes are forgotten so soon that concurrent transactions may still be running.</summary>
    public bool IsForgetful => Settings.MaxOutcomes < new CommitSettings().MaxOutcomes;

    /// <summary>Whether the outcomes of entities expire during the run.</summary>
    public bool HasExpiry => Settings.OutcomeRetention < new CommitSettings().OutcomeRetention;

    /// <summary>Whether coordinators or participants have small limits on concurrent work.</summary>
    public bool HasSmallLimits { get; init; }

    /// <summary>
    /// Whether a node may lose all or part of its journals. It then stops participating, and the others finish its transactions.
    /// </summary>
    /// <remarks>False if nodes that have forgotten a transaction also stop participating in it, because no majority might remain.</remarks>
    public bool MayForget =>
        Protocol == CommitProtocol.PaxosCommit && !AreShared && !IsForgetful && !HasSmallLimits && Reuses == 0 && LossAt is null;

    /// <summary>
    /// The time after which the last participant is permanently lost once it has voted yes; null for never. The others must continue: the
    /// limit on concurrent transactions is small, and the transactions of the lost participant must not exhaust it.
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

    /// <param name="random">The random numbers.</param>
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

        // An application sees only the ids of transactions. It tolerates a reused id only while the participants remember the first
        // transaction.
        if (random.Percent(50))
            plan = plan with { Settings = plan.Settings with { MaxOutcomes = (int)random.Between(2, 5) }, Reuses = 0 };

        if (random.Percent(30))
            plan = plan with { Settings = plan.Settings with { MaxOutcomeWaiters = (int)random.Between(1, 5) }, HasSmallLimits = true };
        if (random.Percent(20))
            plan = plan with { Settings = plan.Settings with { MaxActive = (int)random.Between(2, 6) }, HasSmallLimits = true };

        // While a participant is down, the transactions that it has not acknowledged keep their ids, which must not be reused. Also, an
        // acceptor that has forgotten transactions of the same age takes no part in a transaction, so with another one down no majority may
        // remain.
        if (plan.Reuses > 0 || plan.IsForgetful || plan.HasSmallLimits)
            faults = faults with { Rates = faults.Rates.Without(Fault.LeftBroken) };

        // In three-phase commit, the other participants may stay in doubt forever if they have crashed too (total failure).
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

        plan = plan with
        {
            Faults = plan.Protocol == CommitProtocol.ThreePhase ? Timely(faults, random) : faults,
            Settings = plan.Protocol == CommitProtocol.ThreePhase
                ? Prompt with
                {
                    MaxOutcomes = plan.Settings.MaxOutcomes,
                    MaxActive = plan.Settings.MaxActive,
                    MaxOutcomeWaiters = plan.Settings.MaxOutcomeWaiters
                } : plan.Settings,
            ThinkMax = plan.Protocol == CommitProtocol.ThreePhase ? random.Pick([20 * Ms, 50 * Ms, 200 * Ms]) : plan.ThinkMax,
            HasAttacker = random.Percent(20),
        };
        return plan is { IsForgetful: true, IsOneJournal: true } && random.Percent(50) ? plan.WithExpiry(random) : plan;
    }

    /// <summary>Lets entities drop outcomes by age, often while transactions with lower serial numbers are still running.</summary>
    public TransactionsPlan WithExpiry(Prng random) => this with
    {
        Settings = Settings with
        {
            OutcomeRetention = TimeSpan.FromMilliseconds(random.Pick([50, 500, 2000])),
            MinOutcomes = random.Pick([0, 1, 4]),
        },
    };

    public string DescribeExpiry() => $"entities keep outcomes for {Settings.OutcomeRetention}, and then the last {Settings.MinOutcomes}";

    /// <summary>Describes the plan in a few lines.</summary>
    public IEnumerable<string> Describe() =>
    [
        .. Faults.Describe(),
        $"{Protocol}: {Nodes} nodes, {Acceptors.Count} acceptors, {Participants} participants{(AreShared ? " on the nodes" : "")}, "
            + $"{Clients} clients",
        $"{(IsOneJournal ? "one journal" : "two journals")}, {(IsExclusive ? "accounts are held" : "nothing is held")}, {Refusals} % "
            + $"refused, {ReadOnlyParticipants} % read only, {Questions} % questions, {Reuses} % of ids used again",
        $"votes take up to {Timeout.TotalMilliseconds} ms, work up to {WorkMax / Ms} ms; suspicion after "
            + $"{Settings.SuspicionTimeout.TotalMilliseconds} ms",
        HasAttacker ? "an attacker makes up transactions" : "there is no attacker",
        Lost is null ? "no participant is lost for ever" : $"{Lost} is lost for ever, from {LossAt / Ms} ms on",
        $"of {Settings.MaxOutcomes} transactions the outcome is remembered; {Settings.MaxActive} may be under way, and "
            + $"{Settings.MaxOutcomeWaiters} requests wait",
        DescribeExpiry(),
    ];

    /// <summary>
    /// Restricts the faults to the model of three-phase commit: processes crash, but messages between running processes arrive promptly.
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
