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
    private readonly Dictionary<(Node Client, int Incarnation), long> _met = [];
    private readonly Dictionary<NodeId, long> _lineages = [];
    private readonly HashSet<(RoleHost Proposer, int Incarnation)> _haveMetMember = [];
    private readonly HashSet<(NodeId Node, long Group)> _pledges = [];
    private readonly Dictionary<long, Membership> _proposed = [];
    private readonly List<Membership> _groups = [];

    /// <summary>How many groups were bootstrapped.</summary>
    public int Groups => _groups.Count;

    /// <summary>Whether a member runs, and every node reaches it.</summary>
    public bool IsMemberReachable { get; set; }

    /// <summary>Whether some running nodes want another number of voters than the others.</summary>
    public bool IsDisputed { get; set; }

    /// <summary>Whether a voter is restarting, and nothing else happens.</summary>
    public bool IsRestarting { get; set; }

    private World World => cluster.World;

    public void Changed(Membership before)
    {
        var after = cluster.Membership;
        var (added, dropped) = (after.Voters.Except(before.Voters).ToList(), before.Voters.Except(after.Voters).ToList());
        var replaced = dropped.FindAll(id => after.Find(id)?.Role != MemberRole.Learner);
        if (dropped.Count > 1 || replaced.Exists(id => !added.Exists(other => NodeName.Of(other) == NodeName.Of(id))))
            World.Violate("R11", $"{string.Join(", ", added)} takes the place of {string.Join(", ", dropped)}");
        if (IsRestarting && dropped.Count > 0)
            World.Violate("R11", $"{dropped[0]} is replaced during a quick restart");
        if (IsDisputed && after.Voters.Length != before.Voters.Length)
            World.Violate("R11", $"there are {after.Voters.Length} voters now, although the nodes do not agree on that number");
        Hit(MembersProbe.LostVolumeWasHealed, replaced.Count > 0);
        Hit(MembersProbe.VoterBecameALearner, dropped.Count > replaced.Count);
        Hit(MembersProbe.FormerVoterVotedAgain, added.Exists(cluster.Log.HasVoted));
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is not StorePledge { First: var first })
            return;
        if (IsMemberReachable || _haveMetMember.Contains((from, from.Incarnation)))
            World.Violate("R10", $"{from.Node.Name} pledges a new group, and can reach a member of another");
        var hasKnownNames = _proposed.Values.Any(known => known.Voters.Select(NodeName.Of).SequenceEqual(first.Voters.Select(NodeName.Of)));
        if (!_proposed.TryAdd(first.Group, first) || hasKnownNames)
            return;
        var (voters, listed) = cluster.Templates[from.Node];
        if (first.Voters.Length != voters || !first.Voters.All(id => listed.Contains(NodeName.Of(id))))
            World.Violate("R10", $"{from.Node.Name} proposes {first}, and is configured for {voters} of [{string.Join(", ", listed)}]");
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not Appended { Previous.Value: 0, Entries: [Reconfigure first], Committed.Value: 0 })
            return;
        Hit(MembersProbe.PledgeWasGivenUp, _pledges.Any(pledge => pledge.Node == role.Node.Id));
        _pledges.Add((role.Node.Id, first.Next.Group));
        foreach (var complete in _proposed.Values.Where(p => p.Voters.All(id => _pledges.Contains((id, p.Group)))))
        {
            var deserters = _pledges.Where(p => complete.IsVoter(p.Node) && _proposed[p.Group].Revision > complete.Revision).ToList();
            if (deserters is [var deserter, ..] && !IsExcusedByALostVolume(complete))
                World.Violate("R10", $"all voters of {complete} have stored it, and {deserter.Node} has given it up");
        }
    }

    public void AcceptorStepped(Node node, Acceptor acceptor)
    {
        var first = acceptor.Membership;
        if (first.IsKnown)
            _lineages[node.Id] = first.Lineage;
        if (first is not { IsKnown: true, Epoch: 0 } || _groups.Exists(known => known.Group == first.Group))
            return;
        foreach (var voter in first.Voters.Where(id => !_pledges.Contains((id, first.Group))))
            World.Violate("R10", $"{node.Name} begins a group to which {voter} has not committed");
        foreach (var earlier in _groups)
            RequireExcuse(earlier, first);
        _groups.Add(first);
        if (Groups == 1)
            cluster.Log.Found(new Reconfigure(first, IsStopSign: true));
        else
            Abandon();
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (message is Hello { IsMember: true })
            _haveMetMember.Add((to, to.Incarnation));

        // Only members send these, so the sender had its group already. It may have lost that in a crash since.
        if (to.Address.Role != Role.Client || message is not (SessionAnswers or ReplicaAnswer))
            return;
        var (client, group) = ((to.Node, to.Node.Incarnation), _lineages.GetValueOrDefault(from.Node));
        if (!_met.TryAdd(client, group) && _met[client] != group)
            World.Violate("R9", $"{to.Name} takes {TraceFormat.Of(message)} from {from}, which is of another lineage than it has met");
    }

    /// <summary>Each voter of the later group was empty and had met no member, which <see cref="Sent"/> has checked.</summary>
    private void RequireExcuse(Membership earlier, Membership later)
    {
        var shared = earlier.Voters.Intersect(later.Voters).ToList();
        if (!World.IsExcused(Excuse.EmptyNodesReachNoMember, shared.Count == 0) && !IsExcusedByALostVolume(earlier))
            World.Violate("R10", $"{string.Join(", ", shared)} has committed to two groups");
    }

    private bool IsExcusedByALostVolume(Membership first) =>
        World.IsExcused(Excuse.VolumeWasLostDuringTheBootstrap, first.Voters.Any(id => cluster.NodeOf(id).IsLost));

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
