// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static IReplicatedLocks LocksOf(ActorSystem system)
    {
        // sample begin
        Consensus.Get(system);                                    // on a voter: it votes from now on
        IReplicatedLocks locks = ReplicatedLocks.Get(system);     // on any node
        // sample end
        return locks;
    }
}
