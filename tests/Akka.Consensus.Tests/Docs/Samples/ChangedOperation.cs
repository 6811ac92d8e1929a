// Packages: Akka.Consensus
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record Tip(long Euros) : IBankData;               // stays, because the journal has it
    public sealed record TipInCents(long Cents) : IBankData;

    public sealed class TipJar() : TransactionalActor<long>(initial: 0)
    {
        public override string PersistenceId => "tips";

        protected override IEnumerable<string> KeysOf(object operation) => ["cents"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = Latest(operation).Cents > 0 ? null : "A tip must be positive.";
            return reason is null ? Vote.Yes : Vote.No;
        }

        protected override long Apply(long state, object operation) => state + Latest(operation).Cents;

        protected override object ResultOf(long state, object operation) => state;

        private static TipInCents Latest(object operation) => operation is Tip old ? new(100 * old.Euros) : (TipInCents)operation;
    }
    // sample end
}
