using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// The workload of a bank: clients move money between accounts through several coordinators, and query the outcomes. After the faults, no
/// participant stays in doubt, the total balance is unchanged, and transactions that all participants agree to commit again.
/// </summary>
internal sealed class Transfers(Bank bank)
{
    /// <summary>The time after the faults within which every healthy participant must decide, in microseconds.</summary>
    public const long DecidedWithin = 20 * Schedule.Second;

    /// <summary>
    /// The further time within which all transaction state must be gone, in microseconds. An acceptor waits before it asks for a
    /// transaction to be finished again.
    /// </summary>
    public const long ForgottenWithin = 60 * Schedule.Second;

    // The limit per client when coordinators accept few transactions at a time. Transactions beyond their capacity wait.
    private const int MaxPending = 3;

    // A query must not overtake the request to run its transaction, or the transaction would count as never started.
    private const long LongestWay = 10 * Schedule.Millisecond;

    private readonly TransactionsPlan _plan = bank.Plan;
    private readonly List<Transaction> _begun = [];
    private long _begunAt;
    private long _drawn;
    private IReadOnlyList<Node> _healthy = [];

    /// <summary>The random numbers for the workload.</summary>
    public Prng Random { get; } = new(~bank.World.RandomSeed, RandomStream.Applications);

    private World World => bank.World;

    /// <summary>Starts the clients.</summary>
    public void Begin()
    {
        foreach (var client in bank.Clients)
            Think(client);
    }

    private void Think(RoleHost client) => World.Schedule.After(Random.Between(1, _plan.ThinkMax), () =>
    {
        if (World.Faults.IsOver)
            return;
        Think(client);
        if (_plan.HasSmallLimits && client.Core is TransactionClient core && core.Pending.Count() >= MaxPending)
            return;
        if (Random.Percent(_plan.Questions))
            Question(client);
        else
            Transfer(client);
    });

    private void Question(RoleHost client)
    {
        if (_begun.Count == 0 || (_plan.IsFaultFree && World.Schedule.Now - _begunAt < LongestWay))
            return;
        if (Random.Percent(80))
            bank.Ask(client, Random.Pick(_plan.NodeIds),
                _begun[^(int)Random.Between(1, Math.Min(Random.Percent(50) ? 10 : int.MaxValue, _begun.Count))]);
        else
            bank.AskBeforeBegin(client, NewTransaction());
    }

    private void Transfer(RoleHost client)
    {
        var transaction = NewTransaction();
        var refuser = Random.Percent(_plan.Refusals) ? Random.Pick(transaction.Participants) : null;
        var moves = Amounts(transaction).Zip(transaction.Participants, (a, p) => Ledger.Move(a, p == refuser ? 70 : 0));
        bank.Run(client, transaction, [.. moves], _plan.Timeout,
            transaction =>
            {
                _begun.Add(transaction);
                _begunAt = World.Schedule.Now;
            });
    }

    private Transaction NewTransaction()
    {
        var names = _plan.ParticipantNames.Select(n => (Name: n, Order: Random.Next())).OrderBy(n => n.Order).Select(n => n.Name).ToList();
        var id = _begun.Count > 0 && Random.Percent(_plan.Reuses) ? _begun[^(int)Random.Between(1, Math.Min(5, _begun.Count))].Id.Value
            : string.Create(CultureInfo.InvariantCulture, $"t{_drawn + 1}");
        return bank.NewTransaction(id, ++_drawn, Random.Pick(_plan.NodeIds),
            names.Take((int)Random.Between(Math.Min(2, names.Count), names.Count)));
    }

    /// <summary>Draws amounts that sum to zero: the last participant receives what the others pay.</summary>
    private List<long> Amounts(Transaction transaction)
    {
        var amounts = transaction.Participants.Select(_ => Random.Percent(_plan.ReadOnlyParticipants) ? 0 : Random.Between(-20, 20))
            .ToList();
        amounts[^1] = -amounts.SkipLast(1).Sum();
        return amounts;
    }

    /// <summary>Requires every healthy node to decide, answer requests, and forget ended transactions.</summary>
    public void Demand(IReadOnlyList<Node> healthy)
    {
        _healthy = healthy;
        DemandDecisions(Bank.Decided, Closing);
    }

    /// <summary>
    /// Runs one more transaction per client, with all healthy participants, and queries a sample of the earlier transactions.
    /// </summary>
    private void Closing()
    {
        var names = _plan.ParticipantNames.Where(n => _healthy.Contains(bank.Participant(n).Node)).ToList();
        var nodes = _plan.NodeIds.Where(n => _healthy.Contains(bank.Coordinators(n).Node)).ToList();
        var last = bank.Clients.Where(_ => names.Count > 0)
            .Select(client => bank.Run(client, bank.NewTransaction($"last of {client.Address.Name}", 0, Random.Pick(nodes), names),
            [.. names.Select((_, i) => Ledger.Move(i == 0 ? names.Count - 1 : -1, 0))], TimeSpan.FromSeconds(10))).ToList();
        foreach (var about in _begun.Where((_, i) => i >= _begun.Count - 20
            || i % 10 == 0).TakeLast(_plan.HasSmallLimits ? MaxPending : int.MaxValue))
            bank.Ask(Random.Pick(bank.Clients), Random.Pick(nodes), about);
        foreach (var node in nodes.Where(_ => _plan.Lost is not null))
        {
            // Every coordinator must have free capacity.
            bank.AskBeforeBegin(Random.Pick(bank.Clients), NewTransaction() with { Coordinator = node }, onlyThere: true);
        }

        DemandDecisions(Bank.Answered, () =>
        {
            // With a lost participant, the limit is just enough for these transactions.
            foreach (var number in last)
                Judge(number, isExcused: () => bank.ExceedsOutcomes() || (_plan.Lost is null && bank.ExceedsRoom()));
            CommitAlone(names, new Queue<NodeId>(nodes));
        });
    }

    /// <summary>
    /// Runs one more transaction through each node, one at a time. Each must find capacity and count as new, regardless of forgotten or
    /// forged transactions.
    /// </summary>
    private void CommitAlone(IReadOnlyList<string> names, Queue<NodeId> nodes)
    {
        if (names.Count == 0 || !nodes.TryDequeue(out var node))
        {
            World.Liveness.Demand(Bank.Leftovers, ForgottenWithin, IsAllForgotten, CountMoney,
                () => string.Join("; ", Remains().Take(5)));
            return;
        }

        var number = bank.Run(bank.Clients[0], bank.NewTransaction($"alone at {node}", 0, node, names),
            [.. names.Select((_, i) => Ledger.Move(i == 0 ? names.Count - 1 : -1, 0))], TimeSpan.FromSeconds(10));
        DemandDecisions(Bank.Answered, () =>
        {
            Judge(number, isExcused: () => false);
            CommitAlone(names, nodes);
        });
    }

    private void DemandDecisions(string what, Action then) => World.Liveness.Demand(what, DecidedWithin,
        () => !Doubts().Any() && !Open().Any(), then, () => string.Join("; ", Doubts().Concat(Open()).Take(5)));

    private void Judge(long? number, Func<bool> isExcused)
    {
        var answer = bank.Answers.Find(a => a.Request.Number == number);
        if (answer is { Decision: not Decision.Commit } && !WasRefusedByALedger(answer.Request.Transaction) && !isExcused())
            World.Violate("AC3", $"{answer.Request.Transaction.Id} was aborted after all faults: {answer.Reason}");
    }

    // The reason in the answer is not used, because a node that has learned the decision from another one does not know the reason.
    private bool WasRefusedByALedger(Transaction transaction) =>
        transaction.Participants.SelectMany(p => bank.Participant(p).Disk.Durable).OfType<Refused>()
            .Any(r => r.Id == transaction.Id && r.Reason is Ledger.IsTooLow or Ledger.IsHeld);

    private void CountMoney()
    {
        if (bank.Money != bank.Ledgers.Count * Ledger.Initial
            && !World.IsExcused(Excuse.ParticipantIsStillBroken, bank.Ledgers.Any(l => !_healthy.Contains(l.Role.Node))))
            World.Violate("money",
                $"there are {bank.Money} in all accounts, and were {bank.Ledgers.Count * Ledger.Initial}");
    }

    /// <summary>Describes a role, or reports that it is down, as it may be for a while after a failed write.</summary>
    private static IEnumerable<string> Of<TCore>(RoleHost role, Func<TCore, IEnumerable<string>> tell) =>
        role.Core is TCore core ? tell(core) : [$"{role.Name} is down"];

    /// <summary>Describes the unfinished transactions of healthy participants.</summary>
    private IEnumerable<string> Doubts() => bank.Ledgers.Where(l => _healthy.Contains(l.Role.Node)).SelectMany(l =>
        Of<ParticipantRole>(l.Role, core => core.Branches.Where(b => b.State != BranchState.Done)
            .Select(b => $"{l.Role.Name} is {b.State} in {b.Transaction.Id}, waiting for {b.Awaited}")));

    /// <summary>Describes the unanswered requests. If a coordinator is lost, other nodes must answer.</summary>
    private IEnumerable<string> Open() =>
        bank.Clients.SelectMany(c => ((TransactionClient)c.Core!).Pending).Select(p => $"nobody has answered {TraceFormat.Of(p)}");

    /// <summary>A broken node delays only the forgetting. Every healthy ledger must still carry out its decisions.</summary>
    private bool IsAllForgotten()
    {
        if (bank.Ledgers.Any(l => _healthy.Contains(l.Role.Node) && l.Reserved.Any()))
            return false;
        return !Remains().Any() || World.IsExcused(Excuse.BrokenNodeDelaysForgetting, _healthy.Count < World.Nodes.Count(n => !n.IsLost));
    }

    /// <summary>Describes the leftover state. Only decisions that the lost participant has not acknowledged may remain.</summary>
    private IEnumerable<string> Remains()
    {
        var healthy = bank.Ledgers.Where(l => !l.Role.Node.IsLost).ToList();
        var branches = healthy.SelectMany(l => Of<ParticipantRole>(l.Role, core => core.Branches
            .Where(b => b.State != BranchState.Done || !IsKept(b.Transaction)).Select(b => $"{l.Role.Name} remembers {b.Transaction.Id}")));
        var coordinators = _plan.NodeIds.SelectMany(n => Of<CoordinatorRole>(bank.Coordinators(n), core => core.Active
            .Where(c => c.Decision is null || !IsKept(c.Transaction) || c.Awaited.Any(a => a != _plan.Lost))
            .Select(c => $"{n} coordinates {c.Transaction.Id}, waiting for {string.Join(", ", c.Awaited)}")));
        var ledgers = healthy.SelectMany(l => l.Reserved.Select(t => $"the ledger of {l.Role.Name} has set something aside for {t}"));
        var acceptors = _plan.Acceptors.Where(_ => _plan.Protocol == CommitProtocol.PaxosCommit)
            .SelectMany(n => Of<AcceptorRole>(bank.Acceptor(n), core => core.Votes.Open.Where(t => !IsKept(t))
                .Select(t => $"the acceptor of {n} keeps votes of {t.Id}")));
        return branches.Concat(coordinators).Concat(ledgers).Concat(acceptors);
    }

    /// <summary>Whether a decision is retained for a lost participant.</summary>
    private bool IsKept(Transaction transaction) => World.IsExcused(Excuse.DecisionAwaitsALostParticipant,
        transaction.Participants.Any(p => p == _plan.Lost));
}
