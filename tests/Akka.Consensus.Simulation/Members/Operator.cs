using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// While faults are injected, requests random membership changes and abandons some of them. Afterwards requests the change that the run
/// needs.
/// </summary>
internal sealed class Operator(MembersCluster cluster, Node node, Func<MembershipChange?> wanted) : Requester(cluster, node)
{
    private static readonly RoleAddress Any = RoleAddress.Proposer(LockClient.AnyNode);

    private MembershipChange? _change;

    protected override RequestTarget? Next()
    {
        if (World.Faults.IsOver)
            _change = wanted();
        else if (Random.Percent(3))
            return new RequestTarget(Any, new TransferLeadership(Id, ++Number, Cluster.AnyNode()));
        else if (Random.Percent(_change is null ? 30 : 5))
            _change = Draw(Cluster.Membership);
        return _change is null ? null : new RequestTarget(Any, new ChangeMembers(Id, ++Number, _change));
    }

    protected override void Answered(IReply reply)
    {
        if (reply is RequestRefused refused && refused.Reason.Contains("under way", StringComparison.Ordinal))
            World.Probes.Hit(MembersProbe.SecondChangeWasRefused);
        if (reply is MembersAnswer answer && _change is { } change)
        {
            if (!Cluster.Cores.IsDone(change, answer))
                return;
            foreach (var voter in change.Voters.Where(id => !Cluster.Log.HasVoted(id)))
                World.Violate("R8", $"an operator is told that {voter} votes, and it has never voted");
        }

        _change = null;
    }

    private MembershipChange? Draw(Membership present)
    {
        var others = Shuffled(Cluster.Nodes.Select(n => n.Id).Except(present.Voters).Except(Random.Percent(85) ? present.Retired : []));
        var count = Random.Pick([1, 1, 1, 2, 3]);
        var voters = Shuffled(present.Voters);
        return Random.Below(10) switch
        {
            0 => new MembershipChange([], [.. others.Take(1)], []),
            1 => new MembershipChange([], [], [.. present.With(MemberRole.Learner).Select(m => m.Id).Take(1)]),
            2 or 3 => new MembershipChange([.. others.Take(count)], [], []),
            4 or 5 when voters.Count - count >= (Cluster.Plan.LosesDisks ? 3 : 0) => new MembershipChange([], [], [.. voters.Take(count)]),
            _ => others.Count < count ? null : new MembershipChange([.. others.Take(count)], [], [.. voters.Take(count)]),
        };
    }

    private List<NodeId> Shuffled(IEnumerable<NodeId> ids) => [.. ids.OrderBy(_ => Random.Next())];
}
