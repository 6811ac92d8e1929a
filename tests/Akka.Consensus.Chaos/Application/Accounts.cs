using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;

namespace Akka.Consensus.Chaos.Application;

/// <summary>An account of the <see cref="Bank"/>.</summary>
internal class Account(string number) : TransactionalActor<Statement>(new Statement(number, Bank.Initial, []))
{
    /// <summary>Its recipient stops between its vote and the decision.</summary>
    public const long PassivatingAmount = 7;

    public override string PersistenceId => $"account-{number}";

    protected Statement Statement => ReadState(state => state) with { IsHeld = HolderOf(number) is not null };

    protected override IEnumerable<string> KeysOf(object operation) => [number];

    protected override Vote Check(Statement state, object operation, out string? reason)
    {
        var amount = ((Deposit)operation).Amount;
        if (amount == PassivatingAmount && number != Bank.Treasury)
            Context.Parent.Tell(new Passivate(PoisonPill.Instance));
        reason = state.Balance + amount < 0 ? "The balance is too low." : null;
        return reason is not null ? Vote.No : amount == 0 ? Vote.ReadOnly : Vote.Yes;
    }

    protected override Statement Apply(Statement state, object operation) =>
        new(number, state.Balance + ((Deposit)operation).Amount, [.. state.Applied, ((Deposit)operation).Transfer]);

    protected override object ResultOf(Statement state, object operation) =>
        state.Applied.Length - (((Deposit)operation).Amount == 0 ? 0 : 1);

    protected override void OnMessage(object message) => Sender.Tell(Statement);
}

/// <summary>
/// An account with one transfer, which nobody calls again. After its vote it drops all messages for some seconds, and then stops. So each
/// fault interrupts some of these transfers, and only the voters can finish them.
/// </summary>
internal sealed class DormantAccount(string number) : Account(number)
{
    public const string Prefix = "dormant-";

    public static readonly TimeSpan StopsAfter = TimeSpan.FromSeconds(4);

    private bool _hasVoted;

    // A PoisonPill passes AroundReceive too. Only the shard and its child for hand-offs send one.
    private bool IsAskedToStop => Context.Parent.Equals(Sender) || (!Self.Equals(Sender) && Context.Parent.Path.Equals(Sender.Path.Parent));

    protected override Vote Check(Statement state, object operation, out string? reason)
    {
        _hasVoted = true;
        Context.System.Scheduler.ScheduleTellOnce(StopsAfter, Context.Parent, new Passivate(PoisonPill.Instance), Self);
        return base.Check(state, operation, out reason);
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        (_hasVoted && message is not IJournalResponse && !IsAskedToStop) || base.AroundReceive(receive, message);
}

/// <summary>The names of accounts that cannot start, such as a mistyped request might contain.</summary>
internal static class BrokenAccount
{
    private const string Prefix = "broken-";
    private const string UnknownPrefix = Prefix + "unknown-";

    /// <summary>The factory of the entities throws for it.</summary>
    public static string Unknown(int number) => $"{UnknownPrefix}{number}";

    /// <summary>Its recovery fails.</summary>
    public static string Unrecoverable(int number) => $"{Prefix}unrecoverable-{number}";

    public static bool IsName(string account) => account.StartsWith(Prefix, StringComparison.Ordinal);

    // PostgreSQL refuses the character NUL.
    public static Props PropsOf(string account) => account.StartsWith(UnknownPrefix, StringComparison.Ordinal)
        ? throw new FormatException($"'{account}' is not the number of an account.")
        : Props.Create<Account>($"{account}\0");
}

/// <summary>Reads an account's journal without waking the entity. It stops before it could ask for a decision, or write.</summary>
internal sealed class AccountReader(string number, TaskCompletionSource<Statement> result) : Account(number)
{
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not RecoverySuccess)
            return base.AroundReceive(receive, message);
        result.SetResult(Statement);
        Context.Stop(Self);
        return true;
    }
}

/// <summary>Akka starts its SQL plugins at their first use, which is slow on shared cores. This lets that overlap with the join.</summary>
internal sealed class JournalStarter : ReceivePersistentActor
{
    // The first write compiles much code that a recovery does not need.
    public JournalStarter() => Recover<RecoveryCompleted>(_ => Persist("started", _ => Context.Stop(Self)));

    public override string PersistenceId { get; } = $"starter-{Guid.NewGuid():N}";
}
