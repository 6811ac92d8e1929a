using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The faults that depend on the membership: lost disks, stopped nodes, and faults at each step of a change.</summary>
internal sealed class MemberFaults(MembersCluster cluster) : FaultModel(cluster.World)
{
    private const long Ms = Schedule.Millisecond;

    /// <summary>The member that lost its disk most recently; null if none has.</summary>
    public Node? Wiped { get; private set; }

    /// <summary>
    /// Whether the group may lack a majority permanently. Concurrent requests can leave it with so few voters that it needs the wiped one.
    /// </summary>
    public bool MayHaveLostMajority => Wiped is { } node && (cluster.Membership.Voters, cluster.Membership.Former) is var (voters, former)
        && ((voters.Length < 3 && voters.Contains(node.Id)) || (former.Length < 3 && former.Contains(node.Id)));

    public override IReadOnlyList<Node> Voters => World.Nodes;

    public override Node? Leader => cluster.Leader;

    private Prng Random => World.Random;

    public override void Leave(Node node) => node.Run(() => node.Roles.FirstOrDefault(r => r.Address.Role == Role.Proposer)
        ?.Call<AdministeredLeader>((core, now, effects) => core.Leader.Leave(now, effects)));

    public void Begin()
    {
        cluster.Log.Changed += OnChanged;
        for (var i = 0; cluster.Plan.LosesDisks && i < 3; i++)
            Later(World.Plan.FaultyTime, LoseDisk);
    }

    private void OnChanged(Membership before)
    {
        var members = cluster.Membership.Members;
        var injected = Leader is { } leader && Random.Percent(50) ? leader : cluster.NodeOf(Random.Pick(members).Id);
        if (Random.Percent(30))
            Later(Random.Pick([Ms, 20 * Ms, 200 * Ms]), () => Restart(injected, wipe: false));
        else if (Random.Percent(20))
            Later(4 * World.Plan.DelayMax, Split);

        // A removed member "may be stopped". Others keep running, or restart with an empty disk under the old id.
        foreach (var removed in cluster.Membership.Retired.Except(before.Retired).Select(cluster.NodeOf))
        {
            if (Random.Percent(60))
                World.Schedule.After(1, removed.Lose);
            else if (removed.Number >= cluster.Plan.Founders)
                Later(500 * Ms, () => Restart(removed, wipe: true));
        }
    }

    private void LoseDisk()
    {
        var membership = cluster.Membership;
        var isFounded = cluster.Nodes.Take(cluster.Plan.Founders).All(n => !membership.IsVoter(n.Id)
            || cluster.RoleOf(n, Role.Acceptor).Core is Acceptor { Membership.Revision: > 0 });
        if (!isFounded || membership.Voters.Length < 3 || (Wiped is { } last && !membership.Retired.Contains(last.Id)))
            return;
        Wiped = cluster.NodeOf(Random.Pick(membership.Members).Id);
        Restart(Wiped, wipe: true);
    }

    private void Restart(Node node, bool wipe)
    {
        node.Crash();
        if (wipe)
            node.Wipe();
        World.Faults.Note(wipe ? Fault.WipedDisk : Fault.NodeCrash, node.Name, wipe ? "has an empty disk" : "crashes during a change");
        Later(World.Plan.DownMax, node.Start);
    }

    /// <summary>Cuts the voters off from all other nodes. Clients reach both sides.</summary>
    private void Split()
    {
        var voters = cluster.Membership.Voters.Select(cluster.NodeOf).ToList();
        var duration = Random.Between(100 * Ms, 2500 * Ms);
        World.Faults.Note(Fault.Split, "the voters", $"are cut off from the others for {duration / Ms} ms");
        foreach (var (voter, other) in voters.SelectMany(v => World.Nodes.Except(voters).Select(o => (v.Number, o.Number))))
        {
            World.Conditions.Cut(voter, other, duration);
            World.Conditions.Cut(other, voter, duration);
        }
    }

    private void Later(long atMost, Action inject) => World.Schedule.After(Random.Between(1, atMost), () =>
    {
        if (!World.Faults.IsOver)
            inject();
    });
}
