using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Bank.Members;

internal sealed record Deposit(long Amount);

/// <summary>A deposit of one coin that needs only one of 16 keys, as in the manual.</summary>
internal sealed record Fee(uint Order);

internal sealed class AccountActor(string number) : TransactionalActor<long>(Load.InitialBalance)
{
    private static readonly string[] Parts = [.. Enumerable.Range(0, 16).Select(i => $"part-{i}")];

    public override string PersistenceId { get; } = $"account-{number}";

    protected override IEnumerable<string> KeysOf(object operation) => [operation is Fee fee ? Parts[fee.Order % Parts.Length] : "balance"];

    protected override Vote Check(long state, object operation, out string? reason)
    {
        reason = Apply(state, operation) < 0 ? "The balance is too low." : null;
        return reason is null ? Vote.Yes : Vote.No;
    }

    protected override long Apply(long state, object operation) => state + (operation is Deposit deposit ? deposit.Amount : 1);

    protected override void OnMessage(object message) => Sender.Tell(State);
}
