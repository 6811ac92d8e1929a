namespace Akka.Consensus.Simulation.Kit;

/// <summary>A disk is done with what it was asked for, and its process hears of it.</summary>
internal sealed class DiskWrite(Node node, Action done) : ScheduledEvent
{
    public Node Node => node;

    /// <inheritdoc/>
    public override void Happen() => node.Run(done);
}
