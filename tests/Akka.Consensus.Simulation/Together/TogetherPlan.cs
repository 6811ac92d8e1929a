using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Registers;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Simulation.Together;

/// <summary>The parameters of one run of all parts: a plan for each part, with the same faults. Times are in microseconds.</summary>
internal sealed record TogetherPlan
{
    private const long Ms = Schedule.Millisecond;

    public required LogPlan Log { get; init; }

    /// <summary>Another log on the same nodes; null for none.</summary>
    public required LogPlan? Second { get; init; }

    public required RegistersPlan Registers { get; init; }

    public required TransactionsPlan Transactions { get; init; }

    public FaultPlan Faults => Log.Faults;

    /// <summary>
    /// Draws a plan. Each part has its default limits; small limits are tested where a part runs alone. In some runs journals are lost.
    /// Then transactions use Paxos Commit, which tolerates that, and their participants run on other nodes.
    /// </summary>
    public static TogetherPlan Draw(Prng random, PlanChanges changes)
    {
        var drawn = LogPlan.Draw(random);
        var (group, losesJournals) = (drawn.Group, random.Percent(25));
        var reuses = losesJournals ? 0 : random.Pick([0, 0, 0, 20]);
        var rates = drawn.Faults.Rates;

        // While a node is dead, the transactions that it has not acknowledged keep their ids, which must not be reused.
        if (reuses > 0)
            rates = rates.Without(Fault.LeftBroken);
        if (losesJournals)
            rates = rates.With(Fault.WipedDisk, random.Between(500, 2000) * Ms);
        var log = (drawn.WithUsualLimits() with
        {
            Nodes = random.Pick([1, 3, 3, 3, 4, 5]),
            Clients = (int)random.Between(1, 3),
            HasExtremeClient = false,
            BurstMax = 0,
            Limits = TableLimits.Standard,
            Group = new GroupSettings
            {
                SnapshotInterval = group.SnapshotInterval,
                KeptEntries = group.KeptEntries,
                TailEntries = group.TailEntries,
                TrimInterval = group.TrimInterval,
            },
            Faults = drawn.Faults with { Rates = rates, FaultyTime = random.Between(3, 8) * Schedule.Second },
        }).With(changes);
        return new TogetherPlan
        {
            Log = log,
            Second = random.Percent(50) ? log with { Clients = 1 } : null,
            Registers = DrawRegisters(random, log),
            Transactions = DrawTransactions(random, log, losesJournals) with { Reuses = reuses },
        };
    }

    /// <summary>A description in a few lines.</summary>
    public IEnumerable<string> Describe() =>
    [
        .. Log.Describe(),
        .. Registers.Describe().Concat(Transactions.Describe()).Except(Faults.Describe()),
        Second is null ? "one log" : "two logs",
    ];

    private static RegistersPlan DrawRegisters(Prng random, LogPlan log) => new()
    {
        Faults = log.Faults,
        Quorum = Quorum.Majority([.. Enumerable.Range(1, log.Nodes).Select(i => new NodeId($"n{i}"))]),
        Clients = (int)random.Between(1, 2),
        Limits = RegisterLimits.Standard,
        TurnMax = random.Pick([100 * Ms, 500 * Ms]),
        ThinkMax = random.Pick([100 * Ms, 400 * Ms]),
        Reads = 30,
    };

    private static TransactionsPlan DrawTransactions(Prng random, LogPlan log, bool losesJournals) => new()
    {
        Faults = log.Faults,
        Protocol = losesJournals ? CommitProtocol.PaxosCommit : random.Pick([CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit]),
        Nodes = log.Nodes,
        Failures = (log.Nodes - 1) / 2,
        Participants = (int)random.Between(1, 3),
        AreShared = !losesJournals && random.Percent(70),
        IsOneJournal = random.Percent(50),
        IsExclusive = random.Percent(30),
        Clients = (int)random.Between(1, 2),
        Timeout = TimeSpan.FromMilliseconds(random.Pick([1000, 5000])),
        WorkMax = random.Pick([0, Ms, 20 * Ms]),
        ThinkMax = random.Pick([200 * Ms, 1000 * Ms]),
        Refusals = random.Pick([0, 10]),
        Questions = 10,
    };
}
