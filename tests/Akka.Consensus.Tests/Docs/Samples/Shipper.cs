// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Fencing;

namespace Manual;

internal static partial class Samples
{
    /// <summary>An actor that ships as long as it has the lock, and stops when it loses it.</summary>
    internal sealed class Shipper : ReceiveActor
    {
        // sample begin
        public Shipper(IActorRef broker, IActorRef shipping)      // ReplicatedLocks.Get(system).Broker, and a FencedReceiver
        {
            Receive<LockBroker.Granted>(granted => shipping.Tell(new Fenced(granted.Token, "ship 42")));
            Receive<LockBroker.Lost>(_ => Context.Stop(Self));
            broker.Tell(new LockBroker.Acquire("orders/42"), Self);
        }
        // sample end
    }
}
