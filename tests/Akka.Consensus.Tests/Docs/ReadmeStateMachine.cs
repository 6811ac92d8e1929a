using Akka.Actor;

namespace Akka.Consensus.Tests;

/// <summary>The README's state machine, as an application has it: what is shown there is what is compiled and run here.</summary>
internal static class ReadmeStateMachine
{
    // README begin
    public sealed class Counter() : ReplicatedStateMachine<long, int, long>(initial: 0)         // its state, its commands, its answers
    {
        protected override (long State, long Answer) Apply(long state, int command) => (state + command, state + command);
    }
    // README end

    public static async Task<(long After, long Now)> CountAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // README begin
        StateMachineClient<int, long> counter = ReplicatedStateMachines.Get(system).Get<int, long>("counter");      // on any node

        long after = await counter.ApplyAsync(1, cancellationToken: cancellationToken);     // counted once, whoever leads or dies meanwhile
        long now = await counter.QueryAsync(0, cancellationToken: cancellationToken);       // what it would answer: nothing is changed
        // README end
        return (after, now);
    }
}
