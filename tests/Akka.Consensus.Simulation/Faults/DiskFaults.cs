using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Faults;

/// <summary>Faults of a node's whole disk: it is full for a while, or loses data.</summary>
internal sealed class DiskFaults(World world, FaultModel model, Prng random, ProcessFaults processes)
{
    private const long Ms = Schedule.Millisecond;
    private const long LongestFull = 5 * Schedule.Second;

    private readonly List<Node> _forgetful = [];

    /// <summary>The nodes that have lost data.</summary>
    public IReadOnlyCollection<Node> NodesWithAmnesia => _forgetful;

    public void Fill()
    {
        var node = random.Pick(world.Nodes);
        var duration = random.Between(100 * Ms, LongestFull);
        world.Conditions.Fill(node.Number, duration);
        world.Faults.Note(Fault.FullDisk, node.Name, $"has a full disk for {duration / Ms} ms");
    }

    public void Wipe()
    {
        // Before a group is bootstrapped there is no state to lose, and a wiped voter that is already known would block the bootstrap.
        if (!model.MayForget || PickForgetful() is not { } node)
            return;
        processes.Crash(node);
        node.Wipe();
        world.Faults.Note(Fault.WipedDisk, node.Name, "has an empty disk");
    }

    /// <summary>The roles of a node share a file, so all revert to the same moment.</summary>
    public void Revert()
    {
        if (!model.MayForget || PickForgetful() is not { } node)
            return;
        processes.Crash(node);
        var now = world.Schedule.Now;
        var moment = random.Between(Math.Max(0, now - (random.Percent(50) ? 200 * Ms : now)), now);
        var gone = node.GoBack(moment);
        world.Faults.Note(Fault.RevertedDisk, node.Name, $"has its disk of {moment / Ms} ms again: {gone} events are gone");
    }

    /// <summary>
    /// Flips a bit in a journal or a snapshot. A corrupt journal must be refused. A corrupt snapshot is no loss, because other nodes have
    /// one.
    /// </summary>
    public void FlipBit()
    {
        if (!model.MayForget || PickForgetful() is not { IsGone: false } node)
            return;
        processes.Crash(node);
        if (random.Percent(50) && node.Roles.Any(r => r.Snapshots.FlipBit(random)))
        {
            world.Faults.Note(Fault.FlippedBit, node.Name, "has a flipped bit in its snapshot");
            return;
        }

        // A disk that was wiped has no bit to flip.
        if (node.Roles.Where(r => r.Disk.Durable.Count > 0).ToList() is not { Count: > 0 } written)
            return;
        var role = random.Pick(written);
        var (row, isRefused) = new FlippedBits(random).Flip(role.Name, role.Disk.Durable, world.Shell);
        world.Faults.Note(Fault.FlippedBit, role.Name, $"has a flipped bit in row {row} of its journal");
        if (!isRefused)
            throw new ViolationException("D1", $"a bit of row {row} of the journal of {role.Name} has changed, and nobody notices");
        node.IsDamaged = true;
    }

    /// <summary>Makes a node stop storing snapshots. A quorum always keeps storing them, because the other nodes rely on it.</summary>
    public void RefuseSnapshots()
    {
        var node = random.Pick(model.Voters);
        if (node.RefusesSnapshots || model.Voters.Count(n => n.RefusesSnapshots) >= model.Voters.Count - model.Quorum)
            return;
        node.RefusesSnapshots = true;
        world.Faults.Note(Fault.RefusedSnapshot, node.Name, "stores no snapshots any more");
    }

    /// <summary>Picks a node that may lose its state. Over a whole run, a quorum always keeps its state.</summary>
    private Node? PickForgetful()
    {
        var node = random.Pick(model.Voters);
        if (_forgetful.Contains(node))
            return node;
        if (_forgetful.Count >= model.Voters.Count - model.Quorum)
            return null;
        _forgetful.Add(node);
        return node;
    }
}
