using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Partitions;
using Xunit;
using static Akka.Consensus.Core.Partitions.PartitionAction;

namespace Akka.Consensus.Core.Tests.Partitions;

/// <summary>The decisions of one replica. <c>SimulatedPartitionsSpec</c> runs several against the voters.</summary>
public sealed class PartitionPlanSpec
{
    private static readonly FencingToken Own = new(50);
    private static readonly FencingToken Older = new(10);
    private static readonly FencingToken Younger = new(90);

    private PartitionPlan _plan = new(4);
    private TimeSpan _now;

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(2000)]
    public void The_shares_should_be_even_and_none_should_grow_when_a_replica_joins(int count)
    {
        for (var replicas = 1; replicas < 12; replicas++)
        {
            var (shares, more) = (Shares(replicas), Shares(replicas + 1));

            Assert.Equal(count, shares.Sum());
            Assert.InRange(shares.Max() - shares.Min(), 0, 1);

            // Read backwards, this is any replica that leaves.
            for (var gone = 0; gone <= replicas; gone++)
                Assert.All(more.Where((_, rank) => rank != gone).Zip(shares), pair => Assert.True(pair.First <= pair.Second));
        }

        List<int> Shares(int replicas) => [.. Enumerable.Range(0, replicas).Select(rank =>
        {
            var plan = new PartitionPlan(count);
            plan.Participation.Joined(new FencingToken(rank + 1));
            plan.See(Enumerable.Range(1, replicas).Select(token => new FencingToken(token)), otherCount: null);
            return plan.Share!.Value;
        })];
    }

    [Fact]
    public void A_surplus_partition_should_be_released_only_after_its_worker_has_ended()
    {
        RunAll();

        _plan.See([Own, Younger], otherCount: null);
        Expect(new(Cancel, 3), new(Cancel, 2));
        _plan.Ended(2);

        Expect(new PartitionStep(PartitionAction.Release, 2));
    }

    [Fact]
    public void A_failing_worker_should_be_given_up_before_the_others()
    {
        RunAll();
        _plan.Failed(_now, 0, run: TimeSpan.Zero);

        _plan.See([Own, Younger], otherCount: null);

        Expect(new(Cancel, 0), new(Cancel, 3));
    }

    [Fact]
    public void A_grant_beyond_the_share_should_be_released_without_a_start()
    {
        JoinBeside();
        _plan.Listed(new HashSet<int>());
        _plan.Advance(_now);
        _plan.See([Own, Younger], otherCount: null);

        for (var partition = 0; partition < 3; partition++)
            _plan.Acquired(partition);

        Expect(new(Start, 0), new(Start, 1), new(PartitionAction.Release, 2));
    }

    [Fact]
    public void Replicas_should_begin_at_different_free_partitions()
    {
        JoinBeside(Older);

        _plan.Listed(new HashSet<int>());

        Expect(new(PartitionAction.Acquire, 2), new(PartitionAction.Acquire, 3));
    }

    [Fact]
    public void A_replica_should_list_again_only_after_a_change()
    {
        JoinBeside(Older);
        _plan.Listed(new HashSet<int> { 0, 1, 2, 3 });
        Expect();
        Assert.Null(_plan.WakeAt);

        _plan.See([Older, Own], otherCount: null);

        Expect(new PartitionStep(List));
    }

    [Fact]
    public void A_takeover_should_leave_room_for_the_requests_of_the_application()
    {
        _plan = new PartitionPlan(2000);
        JoinBeside();

        _plan.Listed(new HashSet<int>());

        Assert.InRange(_plan.Advance(_now).Count, 1, new Core.Client.ClientSettings().MaxUnanswered / 2);
    }

    [Fact]
    public void A_replica_should_keep_its_partitions_while_it_does_not_know_its_share()
    {
        RunAll();

        _plan.Participation.Lost(Own);
        _plan.See([Younger], otherCount: null);

        Expect(new PartitionStep(Join));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_replica_should_withdraw_if_most_of_its_workers_keep_failing(int failing, bool withdraws)
    {
        RunHalf();

        Fail(failing, seconds: 25);
        Assert.False(_plan.Participation.IsWithdrawn);
        Fail(failing, seconds: 15);

        Assert.Equal(withdraws, _plan.Participation.IsWithdrawn);
    }

    [Fact]
    public void Failures_with_long_gaps_should_not_add_up()
    {
        RunHalf();

        for (var i = 0; i < 10; i++, _now += TimeSpan.FromMinutes(3))
            Fail(workers: 2, seconds: 10);

        Assert.False(_plan.Participation.IsWithdrawn);
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(10, true)]
    public void Failures_after_long_runs_should_count_only_after_minutes(int rounds, bool withdraws)
    {
        RunHalf();
        var run = TimeSpan.FromSeconds(40);

        for (var i = 0; i < rounds; i++, _now += run)
        {
            _plan.Failed(_now, 0, run);
            _plan.Failed(_now, 1, run);
        }

        Assert.Equal(withdraws, _plan.Participation.IsWithdrawn);
    }

    [Fact]
    public void The_last_replica_should_not_withdraw()
    {
        RunAll();

        Fail(workers: 4, seconds: 600);

        Expect();
    }

    [Fact]
    public void A_withdrawn_replica_should_return_immediately_if_no_other_is_left()
    {
        RunHalf();
        Fail(workers: 2, seconds: 40);
        Assert.Contains(new PartitionStep(Leave), _plan.Advance(_now));
        _plan.Participation.Left();
        _plan.See([Younger], otherCount: null);
        Expect();

        _plan.See([], otherCount: null);

        Expect(new PartitionStep(Join));
    }

    private void Expect(params PartitionStep[] steps) => Assert.Equal(steps, _plan.Advance(_now));

    private void JoinBeside(params FencingToken[] others)
    {
        _plan.See(others, otherCount: null);
        Expect(new PartitionStep(Join));
        _plan.Participation.Joined(Own);
        _plan.See([.. others, Own], otherCount: null);
        Expect(new PartitionStep(List));
    }

    private void RunAll() => RunShareBeside();

    private void RunHalf() => RunShareBeside(Younger);

    private void RunShareBeside(params FencingToken[] others)
    {
        JoinBeside(others);
        _plan.Listed(new HashSet<int>());
        foreach (var request in _plan.Advance(_now))
            _plan.Acquired(request.Partition);
        Assert.Equal(_plan.Share, _plan.Advance(_now).Count(step => step.Action == Start));
    }

    private void Fail(int workers, int seconds)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += TimeSpan.FromSeconds(2))
        {
            for (var partition = 0; partition < workers; partition++)
                _plan.Failed(_now, partition, run: TimeSpan.Zero);
        }
    }
}
