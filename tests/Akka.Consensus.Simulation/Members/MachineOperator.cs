using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// Reads the leader's reports, and does what they advise. It skips as soon as one member advises that, so the leader must refuse what is
/// unsafe. It also moves the leadership now and then, and adds the learner of a calm run.
/// </summary>
internal sealed partial class MachineOperator(MembersCluster cluster, Node node, MembersMachines machines) : Requester(cluster, node)
{
    private static readonly RoleAddress Any = RoleAddress.Proposer(LockClient.AnyNode);

    private ManageMachine? _request;
    private bool _hasSkipBegun;

    protected override RequestTarget? Next()
    {
        if (machines.Plan.HasLearner && !Cluster.Membership.With(MemberRole.Learner).Any())
            return new RequestTarget(Any, new ChangeMembers(Id, ++Number, new MembershipChange([], [Cluster.Nodes[^1].Id], [])));

        // A change of leader during a hold leaves it to the next leader to end.
        var interruptsSkip = _hasSkipBegun && Random.Percent(50);
        _hasSkipBegun = false;
        if (interruptsSkip || (machines.Plan.IsCalm && !World.Faults.IsOver && Random.Percent(2)))
            return new RequestTarget(Any, new TransferLeadership(Id, ++Number, Random.Pick(Cluster.Membership.Voters)));
        if (_request is null && Random.Percent(10) && Cluster.Leader is { } leader
            && Cluster.RoleOf(leader, Role.Proposer).Core is AdministeredLeader { Leader.Machines: { } supervisor })
            _request = Decide(supervisor.Describe(leader.Now));
        return _request is null ? null : new RequestTarget(Any, _request with { Number = ++Number });
    }

    protected override void Answered(IReply reply)
    {
        if (reply is not MachineManaged { IsDone: false })
            _request = null;
        _hasSkipBegun = _request is { Action: MachineAction.Skip };
    }

    [GeneratedRegex(@"state-machines skip map (?<index>\d+)")]
    private static partial Regex SkipAdvice();

    private ManageMachine? Decide(IReadOnlyList<MachineReport> reports)
    {
        if (reports.Count == 0)
            return null;
        var (report, repair) = (Random.Pick(reports), new ManageMachine(Id, ++Number, Number, MapRequests.Name, MachineAction.Repair));
        if (long.TryParse(SkipAdvice().Match(report.Problem).Groups["index"].Value, CultureInfo.InvariantCulture, out var index))
            return repair with { Action = MachineAction.Skip, Index = new LogIndex(index) };
        return report.Condition switch
        {
            StateMachineCondition.Missing when machines.Plan.Trouble == Trouble.Abandoned => repair with { Action = MachineAction.Retire },
            StateMachineCondition.Differs when Random.Percent(70) => repair,

            // A wrong state may have spread to the majority in snapshots. Then the refusal asks for a source.
            StateMachineCondition.Differs => repair with { Source = reports.FirstOrDefault(r => r.IsServing)?.Node },
            StateMachineCondition.Disputed => repair with { Source = report.Node },
            _ => null,
        };
    }
}
