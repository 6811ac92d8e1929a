using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The faults that nodes with names meet while they store a pledge, and just after they are added.</summary>
internal sealed class TemplateFaults(MembersCluster cluster, Pods pods) : Observer
{
    private const long Second = Schedule.Second;

    private readonly HashSet<Node> _struck = [];
    private bool _hasLostAFirstVoter;

    /// <summary>A newcomer that an operator wants to remove; null if there is none.</summary>
    public NodeId? Unwanted { get; private set; }

    private World World => cluster.World;

    private Prng Random => cluster.World.Random;

    private bool IsWhole => !cluster.Membership.IsChanging && cluster.Membership.Members.All(m => pods.All.Contains(cluster.NodeOf(m.Id)));

    /// <summary>Wipes any learners, and a minority of the voters. A group that loses a majority of them needs an operator.</summary>
    /// <returns>The stopped successors.</returns>
    public List<Node> LoseVolumes(int percent)
    {
        if (!IsWhole || cluster.Membership.Voters.Length < 3)
            return [];
        var lost = pods.All.Where(_ => Random.Percent(percent)).OrderBy(_ => Random.Next()).ToLookup(p => cluster.Membership.IsVoter(p.Id));

        // A promotion that is proposed and not yet chosen may make voters of the learners, and a demotion may shrink the majority.
        var isSteady = cluster.Membership.Voters.SequenceEqual(pods.All.Take(pods.Voters).Select(pod => pod.Id));
        var victims = lost[true].Take((cluster.Membership.Voters.Length - 1) / 2).Concat(lost[false]);
        return [.. victims.Take(isSteady ? int.MaxValue : 1).Select(pods.Wipe)];
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        if (message is not StorePledge || World.Faults.IsOver || !_struck.Add(to.Node) || Random.Percent(60))
            return;
        to.Disk.NextWriteTakes = Random.Between(Second / 10, 9 * Second);
        if (Random.Percent(50))
            World.Schedule.After(Random.Between(1, 4 * Second), () => Crash(to.Node));
    }

    /// <summary>Sometimes a newcomer crashes before it has read the entry that added it, and an operator removes it.</summary>
    public void Changed(Membership before)
    {
        if (Unwanted is not null || World.Faults.IsOver || cluster.Membership.Members.ExceptBy(before.UsedIds, m => m.Id).ToList() is not
            [var added, ..] || !Random.Percent(25))
            return;
        Unwanted = added.Id;
        var node = cluster.NodeOf(added.Id);
        World.Schedule.After(Random.Between(1, 20 * Schedule.Millisecond), () => node.Crash());
        World.Schedule.After(Random.Between(Second, 3 * Second), node.Start);
    }

    private void Crash(Node node)
    {
        if (World.Faults.IsOver || node.IsLost)
            return;
        var losesVolume = !_hasLostAFirstVoter && !cluster.Membership.IsKnown && Random.Percent(50);
        _hasLostAFirstVoter |= losesVolume;
        node.Crash();
        World.Schedule.After(Random.Between(1, 6 * Second), (losesVolume ? pods.Wipe(node) : node).Start);
    }
}

/// <summary>An operator who removes one learner, while faults are injected.</summary>
internal sealed class Remover(MembersCluster cluster, Node node, Func<NodeId?> unwanted) : Requester(cluster, node)
{
    protected override RequestTarget? Next() => unwanted() is { } id && !World.Faults.IsOver
        && Cluster.Membership.Find(id)?.Role == MemberRole.Learner
            ? new RequestTarget(RoleAddress.Proposer(LockClient.AnyNode),
                new ChangeMembers(Id, ++Number, new MembershipChange([], [], [id])))
            : null;

    protected override void Answered(IReply reply) => World.Trace.Note(Node.Name, "is answered", reply);
}
