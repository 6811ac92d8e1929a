using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Inspection;

namespace Akka.Consensus.WebConsole;

/// <summary>The actions on the nodes of the group, and on the members of an Akka cluster.</summary>
internal static class NodeActions
{
    public static async Task<Plan> TransferAsync(ActorSystem system, string id, string ballot)
    {
        var (node, group) = await FindAsync(system, id, ballot).ConfigureAwait(false);
        if (node.IsDrained)
            throw new OperationRefusedException(ConsensusMembers.DrainedCannotLead(id));
        if (node is not { Role: MemberRole.Voter, Answers: true })
            throw new OperationRefusedException($"{id} is not a reachable voter, so it cannot become the leader.");
        return new Plan("Make leader", [$"{group.Leader} transfers the leadership to {id}.", "Requests pause briefly. No lock is lost."],
            async _ =>
            {
                await ConsensusMembers.Get(system).TransferLeadershipAsync(id).ConfigureAwait(false);
                return $"{id} leads.";
            });
    }

    public static async Task<Plan> DrainAsync(ActorSystem system, string id, string ballot)
    {
        var (node, group) = await FindAsync(system, id, ballot).ConfigureAwait(false);
        return new Plan("Drain",
        [
            $"{id} {(id == group.Leader ? "hands over its leadership, and " : "")}avoids leading until it restarts.",
            "It still votes, unless a learner takes its vote. No lock is lost.",
            AfterDrain(node, group),
        ], async _ =>
        {
            await ConsensusMembers.Get(system).DrainAsync(id).ConfigureAwait(false);
            return $"{id} is drained, and can be stopped safely.";
        });
    }

    public static async Task<Plan> RemoveAsync(ActorSystem system, string name, bool isGraceful)
    {
        var removal = new MemberRemoval(ReplicatedLocks.Get(system), name, isGraceful, isForced: false);
        var member = await removal.CheckAsync(CancellationToken.None).ConfigureAwait(false);
        var own = ((ExtendedActorSystem)system).Provider.DefaultAddress;
        return new Plan(isGraceful ? "Leave" : "Down",
        [
            isGraceful
                ? $"{member.Name} hands over its singletons and shards, and leaves the Akka cluster."
                : $"{member.Name} is downed. Its singletons and shards start elsewhere when their leases are released or expire.",
            "Its process exits, and rejoins if it is restarted. The group keeps its quorum.",
        ], by => removal.RunAsync(by, CancellationToken.None))
        {
            EndsConsole = member.Address == $"{own.Host}:{own.Port}",
        };
    }

    /// <summary>What stopping the node would cost. The node itself checks the same when it is drained.</summary>
    private static string AfterDrain(GroupMember node, GroupMembers group)
    {
        var voters = group.Members.Where(m => m.Role == MemberRole.Voter).Select(m => new NodeId(m.Id)).ToList();
        var others = group.Members.Where(m => m != node && m is { Health: MemberHealth.Healthy, IsDrained: false }).ToList();
        var remaining = others.Where(m => m.Role == MemberRole.Voter).Select(m => new NodeId(m.Id)).ToList();
        if (VoterPolicy.KeepsQuorum(voters.Count, remaining))
            return $"You can then stop it. Without it, {HealthReading.Tolerance(remaining.Count - (voters.Count / 2 + 1))}.";
        return node.Role != MemberRole.Voter ? "It has no vote, so you can then stop it."
            : others.Count > remaining.Count ? "Too few other voters are available. It is refused unless a learner takes the vote."
            : throw new OperationRefusedException(DrainRefusal.Of(new NodeId(node.Id), voters, remaining));
    }

    private static async Task<(GroupMember Node, GroupMembers Group)> FindAsync(ActorSystem system, string id, string ballot)
    {
        if ((await ReplicatedLocks.Get(system).GetStatusAsync().ConfigureAwait(false)).Ballot != ballot)
            throw new OperationRefusedException("The leader has changed since that page was shown. This request has changed nothing.");
        var group = await ConsensusMembers.Get(system).ListAsync().ConfigureAwait(false);
        return (group.Members.FirstOrDefault(m => m.Id == id) ?? throw new OperationRefusedException("That node is not a member."), group);
    }
}
