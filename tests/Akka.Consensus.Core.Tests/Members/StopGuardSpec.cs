using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

public sealed class StopGuardSpec
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    private enum Stage
    {
        Running,
        Waiting,
        Exiting,
        Exited,
        Down,
    }

    [Fact]
    public void Voters_that_are_stopped_in_any_order_should_leave_a_majority()
    {
        var stops = 0;
        Gen.Select(Gen.Int[3, 7], Gen.Int[0, 419].List[200]).SampleSeeded((voters, steps) =>
        {
            var stages = new Stage[voters];
            var queue = new List<NodeId>();
            foreach (var pod in steps.Select(step => step % voters))
            {
                switch (stages[pod])
                {
                    case Stage.Running:
                        queue.Add(Pod(pod));
                        stages[pod] = Stage.Waiting;
                        break;
                    case Stage.Waiting:
                        // A process that has exited still counts as healthy, until its place expires.
                        var view = View(voters, [.. Enumerable.Range(0, voters).Where(p => stages[p] == Stage.Down)]);
                        if (Guard(pod).Decide(TimeSpan.Zero, view with { Stopping = queue, IsFirst = queue[0] == Pod(pod) }).MayStop)
                            stages[pod] = Stage.Exiting;
                        break;
                    case Stage.Exiting:
                        Interlocked.Increment(ref stops);
                        stages[pod] = Stage.Exited;
                        break;
                    case Stage.Exited:
                        queue.Remove(Pod(pod));
                        stages[pod] = Stage.Down;
                        break;
                    default:
                        stages[pod] = Stage.Running;
                        break;
                }

                Assert.True(stages.Count(stage => stage is Stage.Running or Stage.Waiting) > voters / 2);
            }
        });
        Assert.NotEqual(0, stops);
    }

    [Fact]
    public void A_voter_should_wait_while_the_others_reach_only_it()
    {
        var view = View(3) with { Reach = new[] { (1, 0), (1, 1), (2, 0), (2, 2) }.ToLookup(l => Pod(l.Item1), l => Pod(l.Item2)) };

        Assert.False(AfterLong(Guard(0), view).MayStop);
    }

    [Fact]
    public void A_voter_should_wait_while_a_change_needs_it()
    {
        var view = View(5, 1);

        Assert.False(AfterLong(Guard(0), view with { Membership = view.Membership with { Former = [Pod(0), Pod(1), Pod(2)] } }).MayStop);
        Assert.False(AfterLong(Guard(0), view with { Membership = view.Membership with { Target = [Pod(0), Pod(1), Pod(2)] } }).MayStop);
    }

    [Fact]
    public void A_node_that_does_not_vote_or_is_always_needed_should_stop_immediately()
    {
        Assert.True(Guard(3).Decide(TimeSpan.Zero, View(3, 1) with { IsFirst = false }).MayStop);
        Assert.True(Guard(0).Decide(TimeSpan.Zero, View(2)).MayStop);
        Assert.True(Guard(3).Decide(TimeSpan.Zero, view: null, isLearner: true).MayStop);
    }

    [Fact]
    public void A_wait_that_stays_useless_should_end()
    {
        Assert.True(AfterLong(Guard(0), view: null).MayStop);
        Assert.True(AfterLong(Guard(0), View(3, 2) with { Stopping = [Pod(0), Pod(1)] }).MayStop);
        Assert.True(AfterLong(Guard(1), View(3, 1) with { IsFirst = false }).MayStop);
    }

    [Fact]
    public void Two_short_outages_should_not_end_the_wait()
    {
        var guard = Guard(0);
        guard.Decide(TimeSpan.Zero, view: null);
        guard.Decide(Long / 2, View(3, 2));

        Assert.False(guard.Decide(Long, view: null).MayStop);
    }

    private static NodeId Pod(int number) => new($"pod-{number}");

    private static StopGuard Guard(int pod) => new(Pod(pod), Long);

    private static StopVerdict AfterLong(StopGuard guard, StopView? view)
    {
        Assert.False(guard.Decide(TimeSpan.Zero, view).MayStop);
        return guard.Decide(Long, view);
    }

    /// <summary>What pod-0 sees if it is the only one that is stopping.</summary>
    private static StopView View(int voters, params int[] down)
    {
        var all = Enumerable.Range(0, voters).Select(Pod).ToList();
        var up = all.Except(down.Select(Pod)).ToList();
        var health = all.ToDictionary(id => id, id => up.Contains(id) ? MemberHealth.Healthy : MemberHealth.Silent);
        var reach = up.SelectMany(one => up.Select(other => (one, other))).ToLookup(link => link.one, link => link.other);
        return new StopView(Membership.Founded(all), health, reach, [Pod(0)], IsFirst: true);
    }
}
