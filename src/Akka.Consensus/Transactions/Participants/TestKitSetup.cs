using Akka.Actor.Setup;

namespace Akka.Consensus.Transactions;

/// <summary>Marks a node of a test cluster, whose participants need no durable journal.</summary>
/// <param name="movableJournal">Returns the journal that the nodes share for participants that move; null for the default.</param>
internal sealed class TestKitSetup(Func<string?> movableJournal) : Setup
{
    public string? MovableJournal => movableJournal();
}
