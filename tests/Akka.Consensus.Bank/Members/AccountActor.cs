using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Bank.Members;

internal sealed record Deposit(long Amount);

internal sealed class AccountActor(string number) : TransactionalActor<long>(Load.InitialBalance)
{
    public override string PersistenceId { get; } = $"account-{number}";

    protected override IEnumerable<string> KeysOf(object operation) => ["balance"];

    protected override Vote Check(long state, object operation, out string? reason)
    {
        reason = Apply(state, operation) < 0 ? "The balance is too low." : null;
        return reason is null ? Vote.Yes : Vote.No;
    }

    protected override long Apply(long state, object operation) => state + ((Deposit)operation).Amount;

    protected override void OnMessage(object message) => Sender.Tell(State);
}
