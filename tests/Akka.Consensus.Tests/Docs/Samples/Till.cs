// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed record Pay(long Amount, long Discount = 0);       // Discount is new in version 2

    public sealed class Till() : ReplicatedStateMachine<long, Pay, long>(initial: 0), IVersionedStateMachine
    {
        public int Version => 2;

        public int VersionInEffect { get; set; }                    // set by the library before each call

        protected override (long State, long Answer) Apply(long state, Pay pay)
        {
            long sum = state + pay.Amount - (VersionInEffect >= 2 ? pay.Discount : 0);
            return (sum, sum);
        }
    }
    // sample end
}
