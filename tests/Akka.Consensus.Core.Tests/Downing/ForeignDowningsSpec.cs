using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>The other member is down from second 5, and is removed after second 7.</summary>
public sealed class ForeignDowningsSpec
{
    private static readonly ClusterMember Other = new("app@other:1#2", new NodeId("voter"));
    private static readonly HeldLock Registered = Held(ClusterLocks.Member(Other.Id), "Up voter");
    private static readonly HeldLock Decided = Held(ClusterLocks.Downed(Other.Id), "why");

    private readonly DowningRule _rule =
        new(new ClusterMember("app@self:1#1", Node: null), new DowningSettings(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(20)));

    [Theory]
    [InlineData("without leases", 22)]
    [InlineData("registered", 0)]
    [InlineData("decided", 0)]
    [InlineData("exiting", 0)]
    public void Leases_should_wait_for_Akkas_margin_only_after_a_foreign_downing_of_a_member_without_leases(string kind, int seconds)
    {
        HeldLock[] held = kind switch { "registered" => [Registered], "decided" => [Decided], _ => [] };

        var closed = Run(held, isConfirmed: _ => true, isDown: kind != "exiting").Count(_ => !_rule.Foreign.AllowsLeases);

        Assert.Equal(seconds, closed);
    }

    [Fact]
    public void Leases_should_not_wait_for_a_member_with_leases_that_crashed_before_it_registered()
    {
        _rule.Step(TimeSpan.Zero, [Other with { IsGoing = true, IsDown = true, HasLeases = true }], isConfirmed: true, new Effects());

        Assert.True(_rule.Foreign.AllowsLeases);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_later_read_of_the_members_lock_or_of_a_decision_should_end_the_wait(bool isDecided)
    {
        foreach (var (now, _) in Run([], isConfirmed: _ => true, isDown: true).Take(11))
        {
            Assert.Equal(now.TotalSeconds is < 5 or > 9, _rule.Foreign.AllowsLeases);
            if (now.TotalSeconds == 9)
                _rule.Read(new Registry("app", [isDecided ? Decided : Registered], []));
        }
    }

    [Theory]
    [InlineData(0, 20)]
    [InlineData(15, 30)]
    [InlineData(25, null)]
    [InlineData(99, null)]
    public void A_member_should_stop_if_it_lacks_a_quorum_while_a_removed_voter_runs(int quorumUntil, int? second) =>
        Assert.Equal(second, SecondOfStop([Registered], now => now <= quorumUntil, answersUntil: 99));

    [Theory]
    [InlineData(-1)]
    [InlineData(16)]
    public void The_last_member_should_keep_running_without_a_quorum_if_the_others_have_exited(int exitedAt) =>
        Assert.Null(SecondOfStop([Registered], _ => false, answersUntil: exitedAt));

    [Fact]
    public void A_voter_that_the_log_has_downed_should_stop_nobody() =>
        Assert.Null(SecondOfStop([Registered, Decided], _ => false, answersUntil: 99));

    private static HeldLock Held(string name, string value) => new(name, default, default, "", Waiting: 0) { Value = value };

    /// <summary>The process answers each probe while it runs, and the stop follows in the next step.</summary>
    private int? SecondOfStop(HeldLock[] held, Func<int, bool> isConfirmed, int answersUntil)
    {
        foreach (var (now, outcomes) in Run(held, isConfirmed, isDown: true))
        {
            if (outcomes.Any(outcome => outcome is DownMember down && down.Id != Other.Id))
                return (int)now.TotalSeconds - 1;
            if (outcomes.Contains(new ProbeMember(Other.Id)) && now.TotalSeconds <= answersUntil)
                _rule.Foreign.Answered(now, ClusterLocks.AddressOf(Other.Id));
        }

        return null;
    }

    private IEnumerable<(TimeSpan Now, List<IOutcome?> Outcomes)> Run(HeldLock[] held, Func<int, bool> isConfirmed, bool isDown)
    {
        _rule.Read(new Registry("app", held, []));
        for (var second = 0; second < 90; second++)
        {
            var (now, effects) = (TimeSpan.FromSeconds(second), new Effects());
            ClusterMember[] others = second < 5 ? [Other] : second <= 7 ? [Other with { IsGoing = true, IsDown = isDown }] : [];
            _rule.Step(now, others, isConfirmed(second), effects);
            yield return (now, [.. effects.Items.Select(effect => effect.Outcome)]);
        }
    }
}
