using Akka.Actor.Setup;

namespace Akka.Consensus.Transactions;

/// <summary>Lets a test replace the clock by which events are pruned, whose periods are days.</summary>
internal sealed class PruningClockSetup(TimeProvider time) : Setup
{
    public TimeProvider Time => time;
}
