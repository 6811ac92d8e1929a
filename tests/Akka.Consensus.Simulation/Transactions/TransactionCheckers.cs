using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;
using Akka.Consensus.Simulation.Kit;
using InstanceId = Akka.Consensus.Core.SinglePaxos.InstanceId;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// Checks one rule of atomic commit. AC1, AC2 and AC4 are checked where decisions are recorded, in <see cref="TransactionFacts"/>. AC5 is
/// checked after the faults.
/// </summary>
internal abstract class TransactionChecker(Bank bank) : Observer
{
    /// <summary>The name of the rule.</summary>
    public abstract string Id { get; }

    protected Bank Bank => bank;

    protected TransactionFacts Facts => bank.Facts;

    /// <summary>Every checker of a run.</summary>
    public static IReadOnlyList<TransactionChecker> All(Bank bank) =>
    [
        new AbortsHaveACause(bank), new SentStateIsDurable(bank), new VotesAreTheirs(bank), new ForgottenNotTooSoon(bank),
        new MemoryIsBounded(bank), new NoAnswerAfterAmnesia(bank), new ExchangesEnd(bank),
    ];

    protected ViolationException Broken(string what) => new(Id, what);
}

/// <summary>AC3: a transaction aborts only after a no vote or a fault.</summary>
internal sealed class AbortsHaveACause(Bank bank) : TransactionChecker(bank)
{
    private readonly HashSet<TransactionKey> _refusable = [];
    private readonly HashSet<TransactionKey> _questioned = [];
    private readonly Dictionary<TransactionKey, TimeSpan> _begunAt = [];

    public override string Id => "AC3";

    private TimeSpan Now => TimeSpan.FromMicroseconds(Bank.World.Schedule.Now);

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Voted { Vote: Vote.No } voted)
            _refusable.Add(TransactionKey.Of(voted.Transaction));
        else if (message is ProposeVote { Vote: Vote.No } proposed)
            _refusable.Add(TransactionKey.Of(proposed.Transaction));
        else if (message is Ask question)
            _questioned.Add(TransactionKey.Of(question.Transaction));
        else if (message is Run run)
            _begunAt.TryAdd(TransactionKey.Of(run.Transaction), Now);
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is TransactionAnswer { Decision: Decision.Abort, Request: Run run, Reason: var reason }
            && !_refusable.Contains(TransactionKey.Of(run.Transaction)) && (Bank.Plan.IsFaultFree || !IsExcused(run)))
            throw Broken($"{run.Transaction.Id} was aborted: {reason}; and nobody had refused, and nothing was wrong");
    }

    private bool IsExcused(Run run)
    {
        var (world, key) = (Bank.World, TransactionKey.Of(run.Transaction));
        var shortestTimeout = run.Timeout / (1 + world.Plan.WidestDrift / 1e6);
        return world.IsExcused(Excuse.AbortFollowsAFault, world.Faults.Counts.Total > 0)
            || world.IsExcused(Excuse.AbortFollowsTheTimeout, Now - _begunAt[key] >= shortestTimeout)
            || world.IsExcused(Excuse.AbortFollowsAQuestion, _questioned.Contains(key))
            || world.IsExcused(Excuse.AttemptMeetsASlowNetwork,
                run.Request is not null && world.Plan.DelayMax >= Bank.Plan.Settings.RetryInterval.TotalMicroseconds)
            || world.IsExcused(Excuse.AbortBesideAnAttacker, Bank.Plan.HasAttacker)
            || Bank.IsIdReused(run.Transaction) || Bank.ExceedsOutcomes() || Bank.ExceedsRoom() || Bank.CameTooLate(run.Transaction);
    }
}

/// <summary>B5: roles do not answer one another without end. Such a loop breaks no other rule, but it floods the network.</summary>
internal sealed class ExchangesEnd(Bank bank) : TransactionChecker(bank)
{
    private const int MaxHops = 100;

    public override string Id => "B5";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (from.Hops > MaxHops)
            throw Broken($"{MaxHops} messages in a row have each caused the next; now {from.Name} sends {TraceFormat.Of(message)} to {to}");
    }
}

/// <summary>P8: every message that a process sends would still be true if it crashed now and recovered.</summary>
internal sealed class SentStateIsDurable(Bank bank) : TransactionChecker(bank)
{
    public override string Id => "P8";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is ITransactionMessage { Transaction: var transaction }
            && Bank.World.IsExcused(Excuse.TransactionIsInvented, Attacker.HasInvented(transaction)))
            return;
        var isKept = message switch
        {
            Voted { Detail: { } detail } passed when from.Address.Role == Role.CommitAcceptor =>
                Facts.Of(passed.Transaction).Prepared.Contains(passed.Transaction.Participants[detail.Participant]),
            BatchStored stored => Bank.Batches.Keeps(from.Address.Node, stored),
            Voted voted => KeepsVote(from, voted.Transaction, voted.Vote),
            ProposeVote proposed => KeepsVote(from, proposed.Transaction, proposed.Vote),
            PreCommitAcknowledged acknowledged => Facts.Of(acknowledged.Transaction).PreCommitted.Contains(from.Address.Name),
            StateReport { IsPreCommitted: true } report => Facts.Of(report.Transaction).PreCommitted.Contains(from.Address.Name),
            Core.AtomicCommit.Decide decide => KeepsDecision(from, decide.Transaction, decide.Decision),
            Acknowledged { Decision: Decision.Commit } acknowledged =>
                Facts.Of(acknowledged.Transaction).Left.Contains(from.Address.Name)
                || (Facts.Of(acknowledged.Transaction).Decided.TryGetValue(from.Address.Name, out var known) && known == Decision.Commit),
            Forget forget when from.Address.Role == Role.Coordinator => KeepsEnd(from, forget.Id),
            Collected collected => collected.Votes.Count > 0
                && collected.Votes.All(v => Bank.Votes.HasVoted(from.Address.Name, v.Instance, Ballot.Zero)),
            Unknown { Transaction: { Protocol: CommitProtocol.TwoPhase } unknown }
                when from.Address == new RoleAddress(Role.Coordinator, unknown.Coordinator.Value) => KeepsForgotten(from, unknown),
            _ => true,
        };
        if (!isKept)
            throw Broken($"{from.Name} says {TraceFormat.Of(message)}, and its disk does not");
    }

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is FinishBranch finish && !KeepsDecision(role, finish.Transaction, finish.Decision))
            throw Broken($"{role.Name} tells its ledger to {finish.Decision} {finish.Transaction.Id}, and its disk does not say so");
    }

    /// <summary>
    /// A decision must be stored before a participant may forget it: by the coordinator, or in Paxos Commit by the acceptors.
    /// </summary>
    private bool KeepsEnd(RoleHost from, TransactionId id) => Bank.Plan.Protocol == CommitProtocol.PaxosCommit
        || Facts.All.Exists(f => f.Transaction.Id == id && f.Coordinated.ContainsKey(from.Address.Name));

    /// <summary>
    /// A participant aborts a transaction that its coordinator reports as unknown, so the coordinator must never start it again.
    /// </summary>
    private bool KeepsForgotten(RoleHost from, Transaction transaction)
    {
        var recovered = new CoordinatorState(transaction.Coordinator, Bank.Plan.Settings);
        foreach (var stored in from.Disk.Durable)
            recovered.Recover(stored);
        return recovered.MayHaveForgotten(transaction);
    }

    private bool KeepsVote(RoleHost from, Transaction transaction, Vote vote)
    {
        var (fact, name) = (Facts.Of(transaction), from.Address.Name);
        return vote switch
        {
            Vote.Yes => fact.Prepared.Contains(name),
            Vote.ReadOnly => fact.Left.Contains(name),
            _ => fact.Refused.Contains(name) || fact.Decided.ContainsKey(name) || Bank.IsIdReused(transaction),
        };
    }

    private bool KeepsDecision(RoleHost from, Transaction transaction, Decision decision)
    {
        var (fact, name) = (Facts.Of(transaction), from.Address.Name);
        if (from.Address.Role == Role.Participant)
        {
            return fact.Decided.TryGetValue(name, out var decided) ? decided == decision
                : decision == Decision.Abort && (fact.Refused.Contains(name) || Bank.IsIdReused(transaction));
        }

        if (transaction.Protocol != CommitProtocol.PaxosCommit)
            return fact.Coordinated.TryGetValue(name, out var coordinated) ? coordinated == decision
                : fact.First?.Decision == decision || (decision == Decision.Abort && Bank.IsIdReused(transaction));
        return IsFinal(transaction, decision);
    }

    /// <summary>A vote that is stacked on an aborted transaction never counts, so its own transaction is aborted too.</summary>
    private bool IsFinal(Transaction transaction, Decision decision) =>
        Facts.Of(transaction).First?.Decision == decision || IsChosen(transaction, decision)
        || (decision == Decision.Abort && Bank.Batches.PredecessorsOf(transaction).Any(predecessor => IsFinal(predecessor, decision)));

    private bool IsChosen(Transaction transaction, Decision decision)
    {
        var chosen = transaction.Participants.Select(p => Bank.Votes.Chosen(VoteValue.InstanceOf(transaction, p))?.Value).ToList();
        return decision == Decision.Commit ? chosen.TrueForAll(v => v is not null && VoteValue.IsPrepared(v))
            : chosen.Exists(v => v is not null && !VoteValue.IsPrepared(v));
    }
}

/// <summary>
/// P3 at ballot 0: each participant casts its own vote once, and an acceptor accepts only that vote. A participant presents a stacked vote
/// as a plain one only when it has stored the predecessor's commit.
/// </summary>
internal sealed class VotesAreTheirs(Bank bank) : TransactionChecker(bank)
{
    private readonly Dictionary<InstanceId, Value> _proposed = [];
    private readonly Dictionary<InstanceId, Transaction> _predecessors = [];

    public override string Id => "P3";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        var vote = message switch
        {
            ProposeVote proposed => new Voted(proposed.Transaction, proposed.Vote, proposed.Reason),
            Voted { Transaction.Protocol: CommitProtocol.PaxosCommit } batched when from.Address.Role == Role.Participant => batched,
            _ => null,
        };
        if (vote is null)
            return;
        var (instance, value) = (VoteValue.InstanceOf(vote.Transaction, from.Address.Name), VoteValue.Of(vote.Vote, vote.Reason));
        if (vote is { Vote: Vote.Yes, After: { } after })
        {
            _predecessors[instance] = after;
            return;
        }

        if (vote.Vote == Vote.Yes && _predecessors.TryGetValue(instance, out var predecessor)
            && Facts.Of(predecessor).Decided.GetValueOrDefault(from.Address.Name, Decision.Abort) != Decision.Commit)
            throw Broken($"{from.Name} presents its vote in {instance} as plain, and has not committed {predecessor.Id}");
        if (_proposed.TryAdd(instance, value) || VoteValue.IsPrepared(_proposed[instance]) == VoteValue.IsPrepared(value))
            return;
        throw Broken($"{from.Name} proposes {value} in {instance}, and had proposed {_proposed[instance]}");
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        foreach (var instance in (change as VoteBatch)?.Prepared.SelectMany(votes => VoteValue.InstancesOf(votes.Transaction)) ?? [])
        {
            if (!_predecessors.ContainsKey(instance) && !(_proposed.TryGetValue(instance, out var cast) && VoteValue.IsPrepared(cast)))
                throw Broken($"{role.Name} accepts a yes in {instance} from a batch, which its participant has not cast");
        }

        if (role.Address.Role != Role.CommitAcceptor || change is not Core.SinglePaxos.Voted voted || voted.Ballot != Ballot.Zero)
            return;
        foreach (var (instance, value) in voted.Proposals)
        {
            if (!_proposed.TryGetValue(instance, out var proposed) || VoteValue.IsPrepared(proposed) != VoteValue.IsPrepared(value))
                throw Broken($"{role.Name} accepts {value} in {instance} at ballot 0, which its participant has not proposed");
        }
    }
}
