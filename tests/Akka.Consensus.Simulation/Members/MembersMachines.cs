using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The map of a run with an operator: its trouble, the deployments that bring and end it, and what must hold afterwards.</summary>
internal sealed class MembersMachines
{
    public const string Flagged = "a copy that differs is flagged";
    public const string Equal = "all copies are equal and serve";

    private const long Second = Schedule.Second;
    private const long HandOver = 600 * Schedule.Millisecond;

    // A stall is reported after ten election timeouts, and a failed command is tried again after thirty.
    private const long Limit = 60 * Second;

    private readonly MembersCluster _cluster;
    private readonly Deployment _deployment;
    private readonly MachineChecker _checker;
    private bool _hasPoison;
    private long _heavyAt;
    private long _redeployedAt;

    public MembersMachines(MembersCluster cluster, Deployment deployment)
    {
        (_cluster, _deployment) = (cluster, deployment);
        _checker = new MachineChecker(cluster.Group, deployment, cluster.Plan.Group, TableLimits.Standard)
        {
            IsChecked = cluster.Log.IsChecked,
        };
        _hasPoison = Plan.Trouble is Trouble.PoisonFails or Trouble.PoisonHangs;
        cluster.Log.Chose += _checker.Chosen;
        cluster.Log.Restarted += _checker.Restart;
        deployment.Begin(PickVictim, (nodes, change) => Redeploy(nodes, change));
    }

    public MachinePlan Plan => _deployment.Plan;

    public MapHistory History => _checker.History;

    /// <summary>How many results applications have got.</summary>
    public int Results { get; set; }

    private World World => _cluster.World;

    /// <summary>Adds two stopped applications, and an operator.</summary>
    public void AddClients()
    {
        _cluster.AddClient(node => new MapUser(_cluster, node, this, isFickle: false));
        _cluster.AddClient(node => new MapUser(_cluster, node, this, isFickle: true));
        _cluster.AddClient(node => new MachineOperator(_cluster, node, this));
    }

    /// <summary>The command that no node can apply, once, or a heavy one now and then; null if none is due.</summary>
    public ApplyCommand? TakePoison()
    {
        var now = World.Schedule.Now;
        if (now < Plan.From || (!Plan.IsCalm && History.Lane is null) || World.Faults.IsOver)
            return null;
        if (Plan.Trouble == Trouble.Uneven && now >= _heavyAt)
        {
            _heavyAt = now + World.Random.Between(2, 6) * Second;

            // Soon, so that a member forgets a command that it has completed before a saved state includes it.
            if (Plan.IsCalm && World.Random.Percent(40))
                Redeploy([PickVictim()], _ => { }, after: World.Random.Between(0, Second));
            return new ApplyCommand(MapRequests.Name, MapRequests.Heavy);
        }

        var isDue = _hasPoison;
        _hasPoison = false;
        return isDue ? new ApplyCommand(MapRequests.Name, MapRequests.Poison) : null;
    }

    /// <summary>Ends the trouble, after the other faults have ended.</summary>
    public void Cure()
    {
        World.PassUntil(_redeployedAt);
        if (Plan.Trouble == Trouble.Abandoned)
            return;
        List<Node> afflicted = [.. World.Nodes.Where(_deployment.Afflicted.Contains)];

        // A skip is refused once a member has joined, left, or lost its mark. Then the manual's remedy needs a deployment.
        _deployment.RejectsPoison = !Plan.IsCalm && Plan.Trouble is Trouble.PoisonFails or Trouble.PoisonHangs;
        if (_deployment.RejectsPoison)
            Redeploy([.. World.Nodes], _deployment.Cure);
        else if (Plan.Trouble is Trouble.Hangs or Trouble.Missing or Trouble.RollOut or Trouble.RollBack or Trouble.Uneven
            or Trouble.LacksLocale)
            Redeploy(afflicted, _deployment.Cure);
        else
            afflicted.ForEach(_deployment.Cure);
        World.PassUntil(_redeployedAt);
    }

    /// <summary>Requires that the members compare what they have now, and that they end with equal copies.</summary>
    /// <param name="isExcused">Whether the group may be unable to choose anything.</param>
    public void Demand(Func<bool> isExcused)
    {
        var (since, results) = (new LogIndex(_cluster.Log.Last), Results);
        bool IsChecked(List<MachineReport?> all) => all.TrueForAll(r => r?.Checked > since && r.Checked == all[0]?.Checked);
        bool IsRunning(MachineReport? report) => report?.Condition == StateMachineCondition.Running;
        int Digests(IEnumerable<MachineReport?> some) => some.Select(r => r?.Digest).Distinct().Count();

        if (Plan.Trouble == Trouble.Differs)
            Demand(Flagged, isExcused, all => IsChecked(all) && Digests(all.Where(IsRunning)) <= 1);
        Demand(Equal, isExcused, all => Plan.Trouble == Trouble.Abandoned
            ? all.TrueForAll(r => r is null)
            : Results > results && IsChecked(all) && Digests(all) == 1 && all.TrueForAll(IsRunning));
    }

    private void Demand(string what, Func<bool> isExcused, Func<List<MachineReport?>, bool> condition)
    {
        // A check rests fifty times as long as the last one took, and that includes a pause of its node.
        var rest = 50 * (long)Reports().Max(r => r?.SaveTime ?? TimeSpan.Zero).TotalMicroseconds;
        World.Liveness.Demand(what, Limit + rest, () => isExcused() || condition(Reports()), missing: () => string.Join("; ", Reports()));
        World.RunUntilLive();
    }

    private Node PickVictim() => (World.Random.Percent(50) ? _cluster.Leader : null)
        ?? (_cluster.Membership.IsKnown ? _cluster.NodeOf(World.Random.Pick(Members())) : World.Random.Pick(_cluster.Nodes));

    private List<NodeId> Members() => [.. _cluster.Membership.Members.Where(m => m.Role != MemberRole.Leaving).Select(m => m.Id)];

    private List<MachineReport?> Reports() => [.. Members().Select(_cluster.NodeOf).Select(node =>
        (_cluster.RoleOf(node, Role.Learner).Core as ReplicaRole)?.Table.Machines.Machines.GetValueOrDefault(MapRequests.Name)
            ?.Report(node.Now, node.Id, resultBytes: 0))];

    /// <summary>A rolling restart: each member hands over first, and is back before the next one stops.</summary>
    private void Redeploy(IReadOnlyList<Node> nodes, Action<Node> change, long after = 0)
    {
        _redeployedAt = Math.Max(_redeployedAt, World.Schedule.Now + after);
        foreach (var node in nodes.Intersect(_cluster.Nodes))
        {
            World.Schedule.At(_redeployedAt, () => _cluster.RoleOf(node, Role.Proposer)
                .Call<AdministeredLeader>((core, now, effects) => core.Leader.Leave(now, effects)));
            World.Schedule.At(_redeployedAt + HandOver, () =>
            {
                change(node);
                if (!node.IsUp)
                    return;
                node.Crash();
                node.Start();
            });
            _redeployedAt += HandOver + (_cluster.Membership.IsVoter(node.Id) ? Second : 1);
        }
    }
}
