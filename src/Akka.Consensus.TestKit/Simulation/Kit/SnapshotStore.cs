using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Stores a learner's single snapshot. A crash during a write leaves the old snapshot or the new one, never a part.</summary>
internal sealed class SnapshotStore(RoleHost role)
{
    private const long Slowest = 20 * Schedule.Millisecond;

    private readonly World _world = role.Node.World;
    private Snapshot? _writing;
    private int _incarnation;

    /// <summary>The snapshot that a restart finds; null for none.</summary>
    public Snapshot? Durable { get; set; }

    /// <summary>Stores a snapshot, and notifies the role when it is durable.</summary>
    public void Save(Snapshot snapshot)
    {
        var incarnation = _incarnation;
        _writing = snapshot;
        _world.Schedule.At(_world.Schedule.Now + _world.Disks.Between(1, Slowest), new DiskWrite(role.Node, () =>
        {
            if (incarnation != _incarnation)
                return;
            _writing = null;
            role.Receive(role.Address, new SnapshotSaved(snapshot.Index, TryKeep(snapshot)));
        }));
    }

    /// <summary>The process died.</summary>
    public void Crash()
    {
        if (_writing is not null && _world.Disks.Percent(50))
            TryKeep(_writing);
        _writing = null;
        _incarnation++;
    }

    /// <summary>Deletes the snapshot. Only between a crash and the next start.</summary>
    public void Wipe() => Durable = null;

    /// <summary>One bit of the snapshot changes. Only between a crash and the next start.</summary>
    /// <returns>Whether there is a snapshot.</returns>
    public bool FlipBit(Prng random)
    {
        if (Durable is not { State.Length: > 0 } snapshot)
            return false;
        var place = random.Below(snapshot.State.Length + 2 * sizeof(long));
        var bit = 1L << (int)random.Below(8);
        Durable = (place - snapshot.State.Length) switch
        {
            < 0 => snapshot with { State = [.. snapshot.State.Select((b, i) => i == place ? (byte)(b ^ bit) : b)] },
            < sizeof(long) => snapshot with { Index = new LogIndex(snapshot.Index.Value ^ bit) },
            _ => snapshot with { Log = new Fingerprint(snapshot.Log.Value ^ (ulong)bit) },
        };
        return true;
    }

    private bool TryKeep(Snapshot snapshot)
    {
        if (role.Node.RefusesSnapshots && !_world.Conditions.IsHealthy(role.Node.Number))
            return false;
        Durable = snapshot;
        role.Group.Stored(role, snapshot);
        return true;
    }
}
