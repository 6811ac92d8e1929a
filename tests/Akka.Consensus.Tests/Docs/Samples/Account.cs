// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public interface IBankData;
    public sealed record Deposit(long Amount) : IBankData;
    public sealed record GetBalance : IBankData;
    public sealed record Balance(long Amount) : IBankData;

    public sealed class Account(string number) : TransactionalActor<Balance>(new Balance(0))
    {
        public override string PersistenceId => $"account-{number}";

        protected override IEnumerable<string> KeysOf(object operation) => [number];        // held from the vote until the decision

        protected override Vote Check(Balance state, object operation, out string? reason)
        {
            reason = operation is Deposit deposit && state.Amount + deposit.Amount < 0 ? $"account {number} has only {state.Amount}" : null;
            return reason is not null ? Vote.No : operation is GetBalance ? Vote.ReadOnly : Vote.Yes;
        }

        protected override Balance Apply(Balance state, object operation) => new(state.Amount + ((Deposit)operation).Amount);

        protected override object ResultOf(Balance state, object operation) => state;       // the state after the operation

        protected override void OnMessage(object message) => Sender.Tell(State.Amount);     // outside transactions
    }
    // sample end
}
