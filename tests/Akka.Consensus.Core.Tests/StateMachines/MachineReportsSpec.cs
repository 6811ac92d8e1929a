using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>What the members report about a state machine.</summary>
public sealed class MachineReportsSpec
{
    [Fact]
    public void A_learner_that_differs_should_be_listed_and_stop_answering()
    {
        var group = new MachineGroup();
        group.Learner.Fee = 7;
        group.Add(1);
        group.Pass(seconds: 5);
        group.Answers.Clear();

        group.Add(1);
        group.Pass(seconds: 1);

        Assert.Equal(StateMachineCondition.Differs, group.ReportOf(group.Learner).Condition);
        Assert.Equal(3, group.Answers.Count);
        Assert.Single(group.Answers.Distinct());
    }

    [Fact]
    public void A_restarted_node_should_be_catching_up_until_it_has_applied_the_earlier_commands_once()
    {
        var group = new MachineGroup();
        var node = group.Nodes[1];
        group.Add(1);
        node.Start();
        node.IsStuck = true;
        group.Pass(seconds: 3);
        Assert.True(group.ReportOf(node).IsCatchingUp);

        node.IsStuck = false;
        group.Pass(seconds: 1);
        Assert.False(group.ReportOf(node).IsCatchingUp);

        node.IsStuck = true;
        group.Add(1);
        group.Pass(seconds: 3);
        Assert.False(group.ReportOf(node).IsCatchingUp);
    }

    [Fact]
    public void A_leader_that_is_still_installing_a_state_machine_should_not_deny_it()
    {
        var sum = new RegisteredStateMachine("sum", "sum", () => throw new NotSupportedException());
        var leader = new MachineSupervisor(new NodeId("a"), new GroupSettings(), locale: "")
        {
            Membership = Membership.Founded([new NodeId("a")]) with { Level = Versions.Fourth },
            Registered = [sum],
        };
        var table = new StateMachineTable(new LockTable(TableLimits.Standard), [sum], (_, _) => { });

        foreach (var (name, refusal) in new[] { ("sum", Refusal.Busy), ("other", Refusal.NotInstalled) })
        {
            var address = new MachineAddress(name, Version: 2).ToString();
            var command = new SessionRequest(new SessionId(1), 1, 0, new ApplyCommand(address, new Value([])));
            var query = new StateMachineQuery(default, 1, address, new Value([]), IsLinearizable: true);
            var retirement = leader.Manage(default, new ManageMachine(default, 1, 1, name, MachineAction.Retire), _ => true);

            Assert.Equal(command with { Body = new RefuseCommand(refusal) }, leader.Admit(default, command));
            Assert.Equal(new StateMachineQueryAnswer(1, new NoSuchStateMachine(refusal)), table.Answer(default, default, query));
            Assert.Equal(refusal == Refusal.Busy, retirement is MachineManaged { IsDone: false });
        }
    }

    [Fact]
    public void A_node_that_has_differed_since_its_start_should_be_catching_up_after_its_repair()
    {
        var group = new MachineGroup();
        var node = group.Nodes[1];
        node.Fee = 7;
        group.Add(1);
        group.Pass(seconds: 5);
        node.Start();
        group.Pass(seconds: 3);
        Assert.Equal(StateMachineCondition.Differs, group.ReportOf(node).Condition);

        node.IsStuck = true;
        group.Repair(source: group.Nodes[0]);
        group.Pass(seconds: 3);

        Assert.True(group.ReportOf(node) is { Condition: StateMachineCondition.Running, IsCatchingUp: true });
    }

    [Fact]
    public void A_broken_state_machine_should_not_count_as_catching_up()
    {
        var group = new MachineGroup();
        group.Add(MachineGroup.Poison);

        group.Nodes[1].Start();
        group.Pass(seconds: 3);

        Assert.True(group.ReportOf(group.Nodes[1]) is { Condition: StateMachineCondition.Failed, IsCatchingUp: false });
    }
}
