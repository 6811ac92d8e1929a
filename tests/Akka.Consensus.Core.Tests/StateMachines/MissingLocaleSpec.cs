using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>Members restart on hosts that lack the culture or the time zone of a state machine.</summary>
public sealed class MissingLocaleSpec
{
    // A step takes about 130 bytes, so a sixteenth of the limit is about eight steps.
    private static readonly GroupSettings Settings = new() { MachineBytes = 16 * 1024, MaxPendingBytes = 1024, SnapshotInterval = 3 };

    private readonly MachineGroup _group = new(settings: Settings);

    [Theory]
    [InlineData(true, 40, StateMachineCondition.Differs)]
    [InlineData(false, 2, StateMachineCondition.Running)]
    public void A_return_to_the_former_hosts_should_repair_the_state(bool usesSubstitute, int commands, StateMachineCondition condition)
    {
        _group.Add(1000);
        Move(_group.Nodes, usesSubstitute, fee: 7);
        Add(commands);
        Assert.All(_group.Nodes.Select(_group.ReportOf), report => Assert.Equal(condition, report.Condition));
        Assert.All(_group.Nodes.Select(_group.ReportOf), r => Assert.Equal(usesSubstitute, r.Problem.Contains(MachineGroup.NoLocale)));

        Return(_group.Nodes);

        Assert.Equal([1000 + 10 * (commands + 1)], Sums());
        Assert.All(_group.Nodes.Select(_group.ReportOf), report => Assert.Empty(report.Problem));
    }

    [Fact]
    public void No_result_that_has_used_the_substitute_should_leave_its_node()
    {
        Move(_group.Nodes[1..], usesSubstitute: false, fee: 7);
        _group.Nodes[1..].ForEach(node => node.UsesSubstitute = true);

        Assert.Equal([10], Sums());
    }

    [Fact]
    public void A_state_machine_that_uses_no_locale_should_never_be_refused_or_report_a_problem()
    {
        Move(_group.Nodes, usesSubstitute: false, fee: 0);

        Add(400);

        Assert.All(_group.Nodes.Select(_group.ReportOf), report => Assert.Empty(report.Problem));
        Assert.All(_group.Nodes, node => Assert.Equal(MachineGroup.NoLocale, node.Reported[^1].Warning));
        Assert.Null(_group.FindRefusal(MachineGroup.Name));
        Assert.All(_group.Nodes, node => Assert.InRange(_group.ReportOf(node).Backlog, 0, Settings.MachineBytes / 8));
    }

    /// <summary>Otherwise a rollout could pass a node that has replayed its commands wrongly, and has not saved its state yet.</summary>
    [Fact]
    public void A_use_of_the_substitute_should_be_reported_before_the_next_save()
    {
        var node = _group.Nodes[1];
        Move(_group.Nodes, usesSubstitute: false, fee: 0);
        var before = node.Reported[^1];

        node.UsesSubstitute = true;
        Add(1);

        Assert.Equal(before.Checked, node.Reported.First(report => report.Problem.Contains(MachineGroup.NoLocale)).Checked);
    }

    [Fact]
    public void Commands_should_be_refused_without_a_complete_host_and_an_idle_group_should_write_nothing()
    {
        Move(_group.Nodes, usesSubstitute: true, fee: 0);
        Add(130);
        var entries = _group.Log.Count;

        _group.Pass(seconds: 60);

        Assert.Equal((Refusal.Stopped, entries), (_group.FindRefusal(MachineGroup.Name), _group.Log.Count));
    }

    [Fact]
    public void Kept_commands_should_not_make_the_checks_more_frequent()
    {
        Move(_group.Nodes, usesSubstitute: true, fee: 0);
        Add(20);
        var checks = _group.Log.OfType<CheckMachine>().Count();

        for (var second = 0; second < 10; second++)
            _group.Pass(seconds: 1, eachStep: () => _group.Add(1));

        Assert.InRange(_group.Log.OfType<CheckMachine>().Count() - checks, 1, 10);
    }

    [Fact]
    public void A_voter_whose_state_is_confirmed_by_one_with_the_locale_should_not_halt_the_group()
    {
        Move(_group.Nodes[1..3], usesSubstitute: true, fee: 0);

        Add(400);

        Assert.Null(_group.FindRefusal(MachineGroup.Name));
        Assert.All(_group.Nodes, node => Assert.InRange(_group.ReportOf(node).Backlog, 0, Settings.MachineBytes / 8));
    }

    [Theory]
    [InlineData(384, 16)]
    [InlineData(100, 8)]
    [InlineData(16384, 128)]
    public void A_voter_should_keep_no_more_commands_than_fit_its_heap(long heap, long kept)
    {
        const long MiB = 1024 * 1024;
        var group = new MachineGroup(settings: new GroupSettings { HeapBytes = heap * MiB });
        (group.Nodes[1].LacksLocale, group.Nodes[1].Fee) = (true, 7);
        group.Nodes[1].Start();
        group.Add(1);
        group.Pass(seconds: 5);
        var report = group.ReportOf(group.Nodes[1]);

        Assert.False(CommandAdmission.KeepsTooMany(report with { Backlog = kept * MiB }, group.Settings));
        Assert.True(CommandAdmission.KeepsTooMany(report with { Backlog = kept * MiB + 1 }, group.Settings));
    }

    [Fact]
    public void Each_voter_should_be_available_again_as_soon_as_it_has_returned()
    {
        Move(_group.Nodes, usesSubstitute: true, fee: 7);
        Add(2);

        foreach (var node in Enumerable.Reverse(_group.Nodes))
        {
            Return([node]);
            Assert.True(node == _group.Learner || _group.ReportOf(node) is { Condition: StateMachineCondition.Running, Problem: "" });
        }

        Assert.Equal([30], Sums());
    }

    [Fact]
    public void A_learner_that_keeps_too_many_commands_should_start_again_from_the_snapshot_of_a_voter()
    {
        Move([_group.Learner], usesSubstitute: true, fee: 7);

        Add(600);

        Assert.InRange(_group.ReportOf(_group.Learner).Backlog, 0, 4 * Settings.MachineBytes);
        Assert.Null(_group.FindRefusal(MachineGroup.Name));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_voter_with_the_locale_should_prevail_over_a_majority_without_it(bool usesSubstitute)
    {
        Move(_group.Nodes[1..3], usesSubstitute, fee: 7);
        Add(2);
        Add(30);
        Assert.Equal(
            [StateMachineCondition.Running, StateMachineCondition.Differs, StateMachineCondition.Differs, StateMachineCondition.Running],
            _group.Nodes.Select(node => _group.ReportOf(node).Condition));

        Return(_group.Nodes);

        Assert.Equal([330], Sums());
        Assert.All(_group.Nodes.Select(_group.ReportOf), report => Assert.Empty(report.Problem));
    }

    private void Move(List<MachineGroup.Node> nodes, bool usesSubstitute, long fee)
    {
        foreach (var node in nodes)
        {
            (node.LacksLocale, node.UsesSubstitute, node.Fee) = (true, usesSubstitute, fee);
            node.Start();
        }

        _group.Pass(seconds: 3);
    }

    private void Return(List<MachineGroup.Node> nodes)
    {
        foreach (var node in nodes)
        {
            (node.LacksLocale, node.UsesSubstitute, node.Fee) = (false, false, 0);
            node.Start();
        }

        _group.Pass(seconds: 5);
    }

    private void Add(int commands)
    {
        for (var i = 1; i <= commands; i++)
        {
            _group.Add(10);
            if (i % 10 == 0)
                _group.Pass(seconds: 1);
        }

        _group.Pass(seconds: 3);
    }

    /// <summary>The different answers of the members to one more command.</summary>
    private IEnumerable<long> Sums()
    {
        _group.Answers.Clear();
        Add(1);
        return _group.Answers.Cast<CommandResult>().Select(answer => BitConverter.ToInt64(answer.Result.Bytes.Span)).Distinct();
    }
}
