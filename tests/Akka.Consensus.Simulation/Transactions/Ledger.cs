using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// The application at one participant: an account. A transfer debits or credits it once. The amount of a debit is reserved at prepare. The
/// state is stored in the participant's journal, or else separately, where it is durable at once.
/// </summary>
internal sealed class Ledger(World world, TransactionsPlan plan, Prng random, TransactionCores cores)
{
    /// <summary>The initial balance of each account.</summary>
    public const long Initial = 100;

    /// <summary>The refusal reason when another transaction holds the account.</summary>
    public const string IsHeld = "the account is held";

    /// <summary>The refusal reason when the balance is too low.</summary>
    public const string IsTooLow = "there is not enough in the account";

    private static readonly string[] Account = ["account"];

    private readonly Dictionary<TransactionId, long> _seen = [];
    private HeldKeys _keys = cores.NewKeys();
    private readonly SortedDictionary<TransactionId, (long Nonce, long Amount)> _prepared = [];
    private readonly HashSet<(TransactionId Id, long Nonce)> _applied = [];

    /// <summary>The participant.</summary>
    public required RoleHost Role { get; set; }

    /// <summary>The balance of the account.</summary>
    public long Balance { get; private set; } = Initial;

    /// <summary>The prepared transactions, for which it may have to pay.</summary>
    public IEnumerable<TransactionKey> Reserved => _prepared.Select(p => new TransactionKey(p.Key, p.Value.Nonce));

    /// <summary>The operation that moves an amount. The participant refuses it in the given percentage of tries.</summary>
    public static Operation Move(long amount, int refusals) =>
        new(1, "move", Value.Of(string.Create(CultureInfo.InvariantCulture, $"{amount}/{refusals}")));

    /// <summary>Handles an outcome that the participant reports to its application.</summary>
    public void Told(IOutcome outcome)
    {
        switch (outcome)
        {
            case PrepareBranch prepare when plan.IsExclusive:
                Later((core, now, effects) => PrepareAlone(prepare, core, now, effects));
                break;
            case PrepareBranch prepare:
                Later(Prepare(prepare.Transaction, Read(prepare.Operation)));
                break;
            case FinishBranch finish:
                if (finish is { Decision: Decision.Commit, IsReadOnly: false } && Read(finish.Operation).Amount == 0)
                    throw new ViolationException("read-only",
                        $"{Role.Name} is told to carry out {finish.Transaction.Id}, in which it only reads");
                Judge(finish.Transaction.Id);
                Finish(finish.Transaction, Read(finish.Operation).Amount, finish.Decision);
                if (!plan.IsOneJournal)
                    Later((core, _, effects) => core.Finish(finish.Transaction.Id, effects));
                break;
        }
    }

    /// <summary>Called when the participant has recovered. It never voted for a transaction that it does not know now.</summary>
    public void Recovered()
    {
        var known = (ParticipantRole)Role.Core!;
        HoldAgain(known);
        if (plan.IsOneJournal)
        {
            Replay([.. Role.Disk.Durable.Select(OnTheWire.Restore)]);
            return;
        }

        foreach (var id in _prepared.Keys.Where(id => known.Find(id) is null).ToList())
        {
            // The actor stores ParticipantStarted before it rolls anything back, so that no vote of an earlier incarnation is stored later.
            Role.Disk.Fence();
            _prepared.Remove(id);
        }
    }

    private static (long Amount, int Refusals) Read(Operation operation)
    {
        if (operation.Content.Length == 0)
            return (0, 0);
        var parts = operation.Content.ToString().Split('/');
        return (long.Parse(parts[0], CultureInfo.InvariantCulture), int.Parse(parts[1], CultureInfo.InvariantCulture));
    }

    private Action<ParticipantRole, TimeSpan, Effects> Prepare(Transaction transaction, (long Amount, int Refusals) asked)
    {
        var id = transaction.Id;
        if (asked.Refusals > 0 && random.Percent(asked.Refusals))
            return (core, now, effects) => core.Answer(now, id, Vote.No, "the ledger says no", effects);
        if (asked.Amount == 0)
            return (core, now, effects) => core.Answer(now, id, Vote.ReadOnly, reason: null, effects);
        var free = Balance + _prepared.Values.Where(p => p.Amount < 0).Sum(p => p.Amount);
        if (!_prepared.ContainsKey(id) && free + asked.Amount < 0)
            return (core, now, effects) => core.Answer(now, id, Vote.No, IsTooLow, effects);
        _prepared[id] = (transaction.Nonce, asked.Amount);
        return (core, now, effects) => core.Answer(now, id, Vote.Yes, reason: null, effects);
    }

    /// <summary>
    /// Prepares like an actor that locks its state by key: the state that it has read stays unchanged until the decision.
    /// </summary>
    private void PrepareAlone(PrepareBranch prepare, ParticipantRole core, TimeSpan now, Effects effects)
    {
        var id = prepare.Transaction.Id;
        if (core.Find(id) is not { State: BranchState.Voting } branch || branch.Transaction.Nonce != prepare.Transaction.Nonce)
            return; // aborted meanwhile
        var isShared = Read(prepare.Operation).Amount == 0;
        if (_keys.HolderOf(Account[0], isShared) is not null)
        {
            core.Answer(now, id, Vote.No, IsHeld, effects);
            return;
        }

        Prepare(prepare.Transaction, Read(prepare.Operation))(core, now, effects);
        if (core.Find(id) is not { IsInDoubt: true })
            return;
        _keys.Hold(id, Account, isShared);
        _seen[id] = Balance;
    }

    /// <summary>Locks the keys again, in the order of transaction ids, as a snapshot has them.</summary>
    private void HoldAgain(ParticipantRole known)
    {
        _keys = cores.NewKeys();
        foreach (var id in _seen.Keys.Where(id => known.Find(id) is not { IsInDoubt: true }).ToList())
            _seen.Remove(id);
        foreach (var branch in known.Branches.Where(b => b.IsInDoubt))
            _keys.Hold(branch.Transaction.Id, Account, branch.IsReadOnly);
    }

    private void Judge(TransactionId id)
    {
        _keys.Release(id);
        if (_seen.Remove(id, out var seen) && seen != Balance)
            world.Violate("isolation",
                $"{Role.Name} had {seen} in its account when it voted in {id}, which is not decided, and has {Balance}");
    }

    private void Finish(Transaction transaction, long amount, Decision decision)
    {
        var wasPrepared = _prepared.TryGetValue(transaction.Id, out var prepared) && prepared.Nonce == transaction.Nonce
            && _prepared.Remove(transaction.Id);
        if (decision == Decision.Abort || _applied.Contains((transaction.Id, transaction.Nonce)))
            return;
        if (!wasPrepared && amount != 0)
            world.Violate("AC2", $"{Role.Name} commits {transaction.Id}, which its ledger has not prepared");
        Balance += amount;
        _applied.Add((transaction.Id, transaction.Nonce));
        if (Balance < 0)
            world.Violate("money", $"{Role.Name} has {Balance} in its account");
    }

    /// <summary>Rebuilds the account from its participant's journal.</summary>
    private void Replay(IEnumerable<IEvent> events)
    {
        Balance = Initial;
        _prepared.Clear();
        _applied.Clear();
        var operations = new SortedDictionary<TransactionId, Prepared>();
        foreach (var stored in events)
        {
            if (stored is Prepared prepared)
            {
                operations[prepared.Transaction.Id] = prepared;
                _prepared[prepared.Transaction.Id] = (prepared.Transaction.Nonce, Read(prepared.Operation).Amount);
            }
            else if (stored is BranchDecided decided)
            {
                Finish(operations[decided.Id].Transaction, Read(operations[decided.Id].Operation).Amount, decided.Decision);
            }
        }
    }

    private void Later(Action<ParticipantRole, TimeSpan, Effects> call)
    {
        var incarnation = Role.Incarnation;
        world.Schedule.After(random.Between(0, plan.WorkMax), () => Role.Node.Run(() =>
        {
            if (Role.Incarnation == incarnation)
                Role.Call(call);
        }));
    }
}
