using Akka.Consensus.Core;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Where a <see cref="RoleHost"/> keeps the events and the snapshot of its role.</summary>
internal interface IRoleStorage
{
    /// <summary>Creates the sweeper of a new incarnation of the role.</summary>
    JournalSweeper NewSweeper();

    /// <summary>Gives that incarnation its snapshot, if it has one, and then its rows.</summary>
    void Replay(RoleDriver driver);

    void Append(IEvent change);

    void Save(Snapshot snapshot);

    void ScheduleDeletion(Action delete);

    /// <inheritdoc cref="Disk.Crash"/>
    int Crash();
}
