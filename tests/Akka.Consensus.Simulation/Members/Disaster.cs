using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Simulation.Kit;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// Replaces the group with a new one. The old group runs for a while after the state was taken, and its nodes are never stopped.
/// </summary>
internal sealed class Disaster(MembersCluster cluster, Observations seen)
{
    private readonly NewEpoch _epoch = new(Epoch: 1, Group: 1) { Floor = 1_000_000 };
    private readonly Node _source = cluster.NodeOf(cluster.World.Random.Pick(cluster.Membership.Voters));

    private World World => cluster.World;

    public void Restore()
    {
        var decided = seen.Registers.Keys.ToList();
        var replica = (ReplicaRole)cluster.RoleOf(_source, Role.Learner).Core!;
        var effects = new Effects();
        replica.Receive(_source.Now, default, new FetchBackup(new ClientId("c"), 1, _source.Id, default, new(default, 0)), effects);
        var chunk = ((BackupChunk)effects.Items[0].Message!).Chunk;
        var snapshot = new Snapshot(chunk.Index, chunk.Log, chunk.Bytes, chunk.Whole);
        var node = cluster.AddNode();
        cluster.RoleOf(node, Role.Learner).Snapshots.Durable = snapshot;
        World.Probes.Hit(MembersProbe.BackupWasRestored);
        Replace(node, _epoch.Restore(node.Id, incarnation: 1, snapshot, cluster.Membership),
            [.. decided.Select(name => new SinglePaxos.Proposal(new(name), seen.Registers[name]))]);
    }

    public void Recover()
    {
        _source.Crash();
        var log = new AcceptorState(_source.Id, Quorum.None, incarnation: 0);
        foreach (var stored in cluster.RoleOf(_source, Role.Acceptor).Disk.Durable)
            log.Recover(stored);
        World.Probes.Hit(MembersProbe.SurvivorWasRecovered);
        Replace(_source, _epoch.Recover(log, cluster.RoleOf(_source, Role.Learner).Snapshots.Durable)!,
            [.. cluster.RoleOf(_source, Role.RegisterLearner).Disk.Durable.Cast<SinglePaxos.Learned>().SelectMany(l => l.Values)]);
    }

    private void Replace(Node first, AcceptorCheckpoint log, IReadOnlyList<SinglePaxos.Proposal> registers)
    {
        World.Pass(2 * Schedule.Second);
        foreach (var client in World.Clients)
            client.Crash();
        log = log with { Entries = [.. log.Entries.Select(cluster.Cores.Restored)] };
        cluster.RoleOf(first, Role.RegisterAcceptor).Disk.Begin([.. _epoch.CarryOverRegisters(registers)]);
        cluster.RoleOf(first, Role.Acceptor).Disk.Begin(log);
        cluster.Log.Restart(log, cluster.Nodes.FindAll(n => n != first));
        cluster.Nodes.RemoveAll(n => n != first);
        foreach (var lost in seen.Registers.Keys.Except(registers.Select(r => r.Instance.Name)).ToList())
            World.IsExcused(Excuse.RegisterIsNewerThanTheRestoredState, seen.Registers.Remove(lost));
        first.Start();
    }
}
