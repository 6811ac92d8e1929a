using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Benchmarks.Bank.Members;

internal sealed record Deposit(long Amount);

/// <summary>A deposit of one coin that needs only one of 16 keys, as in the manual.</summary>
internal sealed record Fee(uint Order);

internal class AccountActor(string number) : TransactionalActor<long>(Load.InitialBalance)
{
    private static readonly string[] Parts = [.. Enumerable.Range(0, 16).Select(i => $"part-{i}")];

    public override string PersistenceId { get; } = $"account-{number}";

    protected override bool SupportsFormerClass => false;

    protected override IEnumerable<string> KeysOf(object operation) => [operation is Fee fee ? Parts[fee.Order % Parts.Length] : "balance"];

    protected override Vote Check(long state, object operation, out string? reason)
    {
        reason = Apply(state, operation) < 0 ? "The balance is too low." : null;
        return reason is not null ? Vote.No : operation is Deposit { Amount: 0 } ? Vote.ReadOnly : Vote.Yes;
    }

    protected override long Apply(long state, object operation) => state + (operation is Deposit deposit ? deposit.Amount : 1);

    protected override long ApplyFormerEvent(long state, object formerEvent) => state + ((Deposit)formerEvent).Amount;

    protected override void OnMessage(object message)
    {
        if (message is Deposit deposit)
            Handle(deposit);
        else
            Sender.Tell(State);
    }

    private void Handle(Deposit deposit) => RunCommand(turn =>
    {
        if (State + deposit.Amount < 0)
            Sender.Tell("The balance is too low.");
        else
            turn.Persist(deposit, _ => Sender.Tell(State));
    }, refusal: reason => reason);
}

internal sealed class TaggedAccountActor(string number) : AccountActor(number)
{
    protected override IReadOnlyCollection<string> EventTags { get; } = ["account"];
}
