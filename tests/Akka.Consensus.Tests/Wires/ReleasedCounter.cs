namespace Akka.Consensus.Tests;

/// <summary>The released data records the full name of its state machine's type, so this one keeps its name and namespace.</summary>
internal static class ReadmeStateMachine
{
    public sealed class Counter() : ReplicatedStateMachine<long, int, long>(initial: 0)
    {
        protected override (long State, long Answer) Apply(long state, int command) => (state + command, state + command);
    }
}
