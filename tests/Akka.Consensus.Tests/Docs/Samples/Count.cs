// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task<(long After, long Now)> CountAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // sample begin
        StateMachineClient<int, long> counter = ReplicatedStateMachines.Get(system).Get<int, long>("counter");      // on any node

        long after = await counter.ApplyAsync(1, cancellationToken: cancellationToken);     // counted once, whoever leads or dies meanwhile
        long now = await counter.QueryAsync(0, cancellationToken: cancellationToken);       // what it would answer: nothing is changed
        // sample end
        return (after, now);
    }
}
