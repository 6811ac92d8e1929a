using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Checks R9 to R11 in a group whose nodes have names.</summary>
internal sealed class TemplateChecker(MembersCluster cluster) : Observer
{
    private readonly Dictionary<(Node Client, int Incarnation), long?> _met = [];

    /// <summary>How many groups were founded.</summary>
    public int Foundings { get; private set; }

    /// <summary>Whether a further group may be founded, because its nodes may be unable to reach the first.</summary>
    public bool MayFoundAgain { get; set; }

    /// <summary>Whether some running nodes want another number of voters than the others.</summary>
    public bool IsDisputed { get; set; }

    private World World => cluster.World;

    public void Changed(Membership before)
    {
        var after = cluster.Membership;
        var (added, dropped) = (after.Voters.Except(before.Voters).ToList(), before.Voters.Except(after.Voters).ToList());
        var replaced = dropped.FindAll(id => after.Find(id)?.Role != MemberRole.Learner);
        if (dropped.Count > 1 || replaced.Exists(id => !added.Exists(other => NodeName.Of(other) == NodeName.Of(id))))
            World.Violate("R11", $"{string.Join(", ", added)} takes the place of {string.Join(", ", dropped)}");
        if (IsDisputed && after.Voters.Length != before.Voters.Length)
            World.Violate("R11", $"there are {after.Voters.Length} voters now, although the nodes do not agree on that number");
        Hit(MembersProbe.LostVolumeWasHealed, replaced.Count > 0);
        Hit(MembersProbe.VoterBecameALearner, dropped.Count > replaced.Count);
        Hit(MembersProbe.FormerVoterVotedAgain, added.Exists(cluster.Log.HasVoted));
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not Appended { Previous.Value: 0, Entries: [Reconfigure first] } || !first.Next.IsVoter(role.Node.Id))
            return;
        var (nodes, wanted) = (cluster.Nodes.Count(n => n.IsUp || n.Incarnation > 0), cluster.Voters[role.Node]);
        if (nodes < wanted)
            World.Violate("R10", $"{role.Node.Name} founds a group of {wanted} voters, and only {nodes} nodes have ever run");
        if (++Foundings == 1)
            cluster.Log.Found(first);
        else if (MayFoundAgain)
            Abandon();
        else
            World.Violate("R10", $"{role.Node.Name} founds a second group, and can reach a member of the first");
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        // Only members send these, so the sender had its group already.
        if (to.Address.Role != Role.Client || message is not (SessionAnswers or ReplicaAnswer))
            return;
        var (client, group) = ((to.Node, to.Node.Incarnation), cluster.NodeOf(from.Node).Stamp?.Group);
        if (!_met.TryAdd(client, group) && _met[client] != group)
            World.Violate("R9", $"{to.Name} takes {TraceFormat.Of(message)} from {from}, which is of another group than it has met");
    }

    /// <summary>The other oracles are about one group. A client that starts from now on may meet either.</summary>
    private void Abandon()
    {
        cluster.Log.Ignore(cluster.Nodes);
        foreach (var client in World.Clients.Cast<Node>().Where(c => !World.Faults.IsOver || !_met.ContainsKey((c, c.Incarnation))))
            client.Lose();
    }

    private void Hit(MembersProbe probe, bool isHit)
    {
        if (isHit)
            World.Probes.Hit(probe);
    }
}
