using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Where a <see cref="RoleHost"/> keeps the events and the snapshot of its role.</summary>
internal interface IRoleStorage
{
    /// <summary>Whether no event waits to be written.</summary>
    bool IsIdle { get; }

    /// <summary>What a new incarnation of the role recovers: its snapshot, if it has one, and then its events.</summary>
    IEnumerable<IEvent> Recover();

    void Append(IEvent change);

    /// <inheritdoc cref="SnapshotStore.Save"/>
    void Save(Snapshot snapshot);

    /// <inheritdoc cref="Disk.SendWhenDurable"/>
    void SendWhenDurable(RoleAddress to, IMessage message);

    /// <inheritdoc cref="Disk.TellWhenDurable"/>
    void TellWhenDurable(IOutcome outcome);

    /// <inheritdoc cref="Disk.Crash"/>
    int Crash();
}

/// <summary>The storage of a role on its node's own disk.</summary>
internal sealed class LocalStorage(Disk disk, SnapshotStore snapshots) : IRoleStorage
{
    public bool IsIdle => disk.IsIdle;

    public IEnumerable<IEvent> Recover() =>
        snapshots.Durable is { } snapshot ? disk.Recover().Prepend(OnTheWire.Restore(snapshot)) : disk.Recover();

    public void Append(IEvent change) => disk.Append(change);

    public void Save(Snapshot snapshot) => snapshots.Save(snapshot);

    public void SendWhenDurable(RoleAddress to, IMessage message) => disk.SendWhenDurable(to, message);

    public void TellWhenDurable(IOutcome outcome) => disk.TellWhenDurable(outcome);

    public int Crash()
    {
        snapshots.Crash();
        return disk.Crash();
    }
}
