// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Fencing;

namespace Manual;

internal static partial class Samples
{
    public static void Ship(ActorSystem system, Props shipping, LockHandle held, IActorRef me)
    {
        // sample begin
        IActorRef guarded = system.ActorOf(FencedReceiver.Props(shipping));
        guarded.Tell(new Fenced(held.Token, "ship 42"), me);      // me gets a StaleToken if there was a newer one
        // sample end
    }
}
