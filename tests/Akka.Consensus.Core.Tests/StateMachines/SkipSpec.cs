using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>No skip takes back a result that a member has given a client.</summary>
public sealed class SkipSpec
{
    private static readonly CommandResult Succeeded = new(new Value(BitConverter.GetBytes(MachineGroup.Poison)));

    private readonly MachineGroup _group = new();

    [Fact]
    public void A_command_that_needs_a_minute_should_complete_in_one_job()
    {
        _group.Nodes.ForEach(node => (node.IsStuck, node.HasMemory) = (true, true));
        _group.Add(MachineGroup.Poison);
        _group.Pass(seconds: 60);
        Assert.All(_group.Nodes, node => Assert.Equal((StateMachineCondition.Stalled, 1), (_group.ReportOf(node).Condition, node.Jobs)));

        _group.Nodes.ForEach(node => node.IsStuck = false);
        _group.Pass(seconds: 1);

        Assert.Equal(Succeeded, Assert.Single(_group.Answers.Distinct()));
    }

    [Fact]
    public void A_command_that_fails_on_every_member_should_wait_for_the_operator()
    {
        var command = Poison(_group);
        _group.Pass(seconds: 60);
        Assert.Empty(_group.Answers);

        Assert.Equal(new MachineManaged(1, IsDone: true), _group.Skip(command));

        Assert.Equal(new CommandFailed(), Assert.Single(_group.Answers.Distinct()));
        Assert.All(_group.Nodes, node => Assert.Equal(StateMachineCondition.Running, _group.ReportOf(node).Condition));
    }

    [Fact]
    public void A_skip_should_be_refused_if_a_learner_has_answered()
    {
        _group.Learner.HasMemory = true;

        AssertRefused("repair sum --from d", _group.Skip(Poison(_group)));
    }

    [Fact]
    public void A_skip_should_be_refused_if_a_member_has_answered_before_its_restart()
    {
        var command = AnswerOnTheLearner();
        _group.Learner.HasMemory = false;
        _group.Learner.Start();
        _group.Pass(seconds: 5);

        AssertRefused($"skip-commands = [{command}]", _group.Skip(command));
    }

    [Fact]
    public void A_restart_from_a_snapshot_should_not_count_as_a_change_of_members()
    {
        var command = Poison(_group);
        _group.Skip(command);

        _group.Learner.Start();
        _group.Pass(seconds: 1);

        Assert.True(_group.Learner.Core.Snapshot?.Index > command);
        Assert.Equal(new LogIndex(2), _group.Learner.Core.MembershipSince);
    }

    [Fact]
    public void A_skip_should_be_refused_if_a_member_has_answered_before_its_removal()
    {
        var command = AnswerOnTheLearner();
        _group.Remove(_group.Learner);
        _group.Pass(seconds: 5);

        AssertRefused("the members have changed", _group.Skip(command));
    }

    [Fact]
    public void A_skip_should_be_given_up_if_a_member_answers_before_it_reads_the_hold()
    {
        var command = Poison(_group);
        (_group.Learner.KnowsUpTo, _group.Learner.HasMemory, _group.Learner.IsStuck) = (_group.Log.Count, true, true);
        _group.Pass(seconds: 35);
        var ask = _group.BeginSkip(command);
        _group.Pass(seconds: 1);

        _group.Learner.IsStuck = false;
        _group.Pass(seconds: 1);
        _group.Learner.KnowsUpTo = long.MaxValue;
        _group.Pass(seconds: 3);

        Assert.Contains(_group.Log, entry => entry is HoldCommand);
        AssertRefused("d is not stuck", ask());
        Assert.Equal(Succeeded, Assert.Single(_group.Answers));
        Assert.All(_group.Nodes, node => Assert.False(_group.ReportOf(node).IsHeld));
    }

    [Fact]
    public void A_call_that_returns_during_a_hold_should_be_answered_only_after_it()
    {
        var command = Poison(_group);
        (_group.Learner.HasMemory, _group.Learner.IsStuck, _group.Nodes[1].IsFull) = (true, true, true);
        _group.Pass(seconds: 35);
        _group.BeginSkip(command);
        _group.Pass(seconds: 1);

        (_group.Learner.KnowsUpTo, _group.Learner.IsStuck) = (_group.Log.Count, false);
        _group.Pass(seconds: 35);
        Assert.Empty(_group.Answers);
        Assert.DoesNotContain(_group.Log, entry => entry is SkipCommand);

        _group.Learner.KnowsUpTo = long.MaxValue;
        _group.Pass(seconds: 1);
        Assert.Equal(Succeeded, Assert.Single(_group.Answers));
    }

    [Fact]
    public void Nodes_that_start_after_the_confirmations_should_not_answer_before_they_read_the_skip()
    {
        var command = Poison(_group);
        _group.Skip(command);
        _group.Learner.Start();
        foreach (var node in (MachineGroup.Node[])[_group.Learner, _group.StartOutsider()])
            (node.KnowsUpTo, node.HasMemory) = (command.Value, true);

        _group.Pass(seconds: 3);

        Assert.DoesNotContain(Succeeded, _group.Answers);
    }

    private static LogIndex Poison(MachineGroup group)
    {
        var command = group.Add(MachineGroup.Poison);
        group.Pass(seconds: 5);
        return command;
    }

    private static void AssertRefused(string reason, IReply reply) =>
        Assert.Contains(reason, Assert.IsType<RequestRefused>(reply).Reason, StringComparison.Ordinal);

    private LogIndex AnswerOnTheLearner()
    {
        _group.Learner.HasMemory = true;
        var command = _group.Add(MachineGroup.Poison);
        _group.Pass(seconds: 1);
        Assert.Equal(Succeeded, Assert.Single(_group.Answers));
        return command;
    }
}
