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
            plan.Announcement.Joined(new FencingToken(rank + 1));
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
    public void A_grant_beyond_the_share_should_be_released_without_a_start()
    {
        JoinBeside();
        _plan.Listed(new HashSet<int>());
        _plan.Advance(TimeSpan.Zero);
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

        Assert.InRange(_plan.Advance(TimeSpan.Zero).Count, 1, new Core.Client.ClientSettings().MaxUnanswered / 2);
    }

    [Fact]
    public void A_replica_should_keep_its_partitions_while_it_does_not_know_its_share()
    {
        RunAll();

        _plan.Announcement.Lost(Own);
        _plan.See([Younger], otherCount: null);

        Expect(new PartitionStep(Join));
    }

    [Fact]
    public void A_replica_that_steps_back_should_leave_before_it_joins_and_give_up_only_the_remainder()
    {
        _plan = new PartitionPlan(5);
        RunShareBeside(Younger);

        _plan.Announcement.StepBack();
        Expect(new PartitionStep(Leave));
        _plan.See([Younger], otherCount: null);
        Expect();
        _plan.Announcement.Left();
        Expect(new PartitionStep(Join));
        _plan.Announcement.Joined(new FencingToken(100));
        _plan.See([Younger, new FencingToken(100)], otherCount: null);

        Expect(new PartitionStep(Cancel, 2));
    }

    private void Expect(params PartitionStep[] steps) => Assert.Equal(steps, _plan.Advance(TimeSpan.Zero));

    private void JoinBeside(params FencingToken[] others)
    {
        _plan.See(others, otherCount: null);
        Expect(new PartitionStep(Join));
        _plan.Announcement.Joined(Own);
        _plan.See([.. others, Own], otherCount: null);
        Expect(new PartitionStep(List));
    }

    private void RunAll() => RunShareBeside();

    private void RunShareBeside(params FencingToken[] others)
    {
        JoinBeside(others);
        _plan.Listed(new HashSet<int>());
        foreach (var request in _plan.Advance(TimeSpan.Zero))
            _plan.Acquired(request.Partition);
        Assert.Equal(_plan.Share, _plan.Advance(TimeSpan.Zero).Count(step => step.Action == Start));
    }
}
