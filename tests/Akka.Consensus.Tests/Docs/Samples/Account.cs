// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record Deposit(long Amount);

    public sealed class Account(string number) : TransactionalActor<long>(initial: 0)
    {
        public override string PersistenceId => $"account-{number}";

        protected override IEnumerable<string> KeysOf(object operation) => [number];        // held from the vote until the decision

        protected override Vote Check(long balance, object operation, out string? reason)
        {
            reason = balance + ((Deposit)operation).Amount < 0 ? $"account {number} has only {balance}" : null;
            return reason is null ? Vote.Yes : Vote.No;
        }

        protected override long Apply(long balance, object operation) => balance + ((Deposit)operation).Amount;

        protected override void OnMessage(object message) => Sender.Tell(State);
    }
    // sample end
}
