using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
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
    private readonly Node _source = cluster.NodeOf(cluster.World.Random.Pick(cluster.Membership.Voters));

    private World World => cluster.World;

    private NewEpoch Epoch => new(Epoch: 1, Group: 1) { Floor = BeginEpoch.FloorAt(cluster.Cores.WallClock(World)) };

    /// <summary>Ends the group as the plan says.</summary>
    /// <param name="newNode">Provides the stopped, empty node on which a backup is restored.</param>
    /// <returns>The only voter of the new group.</returns>
    public Node Strike(Func<Node> newNode) => cluster.Plan.Ending == Ending.Restore ? Restore(newNode) : Recover();

    /// <summary>Restores a backup on a further node, beside the running group.</summary>
    public void Drill(Node trial)
    {
        var snapshot = cluster.RoleOf(trial, Role.Learner).Snapshots.Durable = TakeBackup();
        cluster.RoleOf(trial, Role.Acceptor).Disk.Begin(Epoch.Restore(trial.Id, incarnation: 1, snapshot, cluster.Membership));
        cluster.Log.Ignore([trial]);
        trial.Start();
    }

    private Snapshot TakeBackup()
    {
        Snapshot? snapshot = null;
        cluster.AddClient(client => new BackupTaker(cluster, client, _source.Id, taken => snapshot = taken)).Start();
        World.Liveness.Demand("a backup can be taken", 30 * Schedule.Second, () => snapshot is not null, missing: () => _source.Name);
        World.RunUntilLive();
        return snapshot!;
    }

    private Node Restore(Func<Node> newNode)
    {
        var decided = seen.Registers.Keys.ToList();
        var snapshot = TakeBackup();
        var node = newNode();
        if (cluster.Deployment is { } deployment && deployment.Tainted.Contains(_source))
            deployment.Tainted.Add(node);
        cluster.RoleOf(node, Role.Learner).Snapshots.Durable = snapshot;
        World.Probes.Hit(MembersProbe.BackupWasRestored);
        return Replace(node, Epoch.Restore(node.Id, incarnation: 1, snapshot, cluster.Membership),
            [.. decided.Select(name => new SinglePaxos.Proposal(new(name), seen.Registers[name]))]);
    }

    private Node Recover()
    {
        _source.Crash();
        var log = new AcceptorState(_source.Id, Quorum.None, incarnation: 0);
        foreach (var stored in cluster.RoleOf(_source, Role.Acceptor).Disk.Durable)
            log.Recover(stored);
        World.Probes.Hit(MembersProbe.SurvivorWasRecovered);
        return Replace(_source, Epoch.Recover(log, cluster.RoleOf(_source, Role.Learner).Snapshots.Durable)!,
            [.. cluster.RoleOf(_source, Role.RegisterLearner).Disk.Durable.Cast<SinglePaxos.Learned>().SelectMany(l => l.Values)]);
    }

    private Node Replace(Node first, AcceptorCheckpoint log, IReadOnlyList<SinglePaxos.Proposal> registers)
    {
        World.Pass(2 * Schedule.Second);
        foreach (var client in World.Clients)
            client.Crash();
        log = log with { Entries = [.. log.Entries.Select(cluster.Cores.Restored)] };
        cluster.RoleOf(first, Role.RegisterAcceptor).Disk.Begin([.. Epoch.CarryOverRegisters(registers)]);
        cluster.RoleOf(first, Role.Acceptor).Disk.Begin(log);
        cluster.Log.Restart(log, cluster.Nodes.FindAll(n => n != first));
        cluster.Nodes.RemoveAll(n => n != first);
        foreach (var lost in seen.Registers.Keys.Except(registers.Select(r => r.Instance.Name)).ToList())
            World.IsExcused(Excuse.RegisterIsNewerThanTheRestoredState, seen.Registers.Remove(lost));
        first.Start();
        return first;
    }

    /// <summary>Fetches a snapshot piece by piece, as the command <c>backup</c> does.</summary>
    private sealed class BackupTaker(MembersCluster cluster, Node node, NodeId source, Action<Snapshot> taken) : Requester(cluster, node)
    {
        private readonly SnapshotTransfer _transfer = new();
        private bool _isDone;

        protected override RequestTarget? Next()
        {
            if (_isDone)
                return null;
            _transfer.FetchFrom(source, new Effects());
            return new RequestTarget(RoleAddress.Learner(source),
                new FetchBackup(Id, ++Number, source, default, _transfer.Next) { Operator = MembersPlan.OperatorSecret });
        }

        protected override void Answered(IReply reply)
        {
            if (reply is not BackupChunk piece || _transfer.Take(piece.Chunk, new Effects()) is not { } snapshot)
                return;
            _isDone = true;
            taken(snapshot);
        }
    }
}
