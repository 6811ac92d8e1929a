// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed class Billing : ReceiveActor
    {
        public Billing()
        {
            var token = Context.GetFencingToken();                // higher after each move; send it with each write
            Receive<string>(invoice => Sender.Tell($"{invoice} is billed with token {token}"));
        }
    }
    // sample end
}
