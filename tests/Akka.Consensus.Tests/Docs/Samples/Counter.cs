// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed class Counter() : ReplicatedStateMachine<long, int, long>(initial: 0)         // its state, its commands, its answers
    {
        protected override (long State, long Answer) Apply(long state, int command) => (state + command, state + command);
    }
    // sample end
}
