// Packages: Akka.Consensus
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record Fee(uint Order, long Amount) : IBankData;

    public sealed class Revenue() : TransactionalActor<long>(initial: 0)
    {
        private static readonly string[] Keys = [.. Enumerable.Range(0, 16).Select(i => $"part-{i}")];

        public override string PersistenceId => "revenue";

        protected override IEnumerable<string> KeysOf(object operation) => operation is Fee fee ? [Keys[fee.Order % Keys.Length]] : Keys;

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return operation is Fee ? Vote.Yes : Vote.ReadOnly;
        }

        protected override long Apply(long state, object operation) => state + ((Fee)operation).Amount;

        protected override object? ResultOf(long state, object operation) => operation is Fee ? null : new Balance(state);
    }
    // sample end
}
