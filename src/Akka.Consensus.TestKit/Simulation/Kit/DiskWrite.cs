namespace Akka.Consensus.Simulation.Kit;

/// <summary>The completion of a disk operation, delivered to its process.</summary>
internal sealed class DiskWrite(Node node, Action done) : ScheduledEvent
{
    public Node Node => node;

    public override void Happen() => node.Run(done);
}
