using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Partitions;

/// <summary>The plans of several replicas over shared lines. <c>SpreadWorkersSpec</c> runs them against the voters.</summary>
public sealed class BalancePlanSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Line> _lines = [];
    private readonly Dictionary<long, BalancePlan<string>> _plans = [];
    private TimeSpan _now;
    private int _moves;

    [Theory]
    [InlineData(1, 3, 0)]
    [InlineData(2, 3, 1)]
    [InlineData(12, 3, 8)]
    [InlineData(1000, 10, 900)]
    public void Locks_on_one_replica_should_be_spread_with_the_fewest_moves(int locks, int replicas, int moves)
    {
        for (var i = 0; i < locks; i++)
            Add($"lock-{i}", "", holders: 1, [.. Enumerable.Range(1, replicas)]);

        Assert.InRange(Settle(), 0, 2);

        Assert.Equal(moves, _moves);
        AssertEven(_lines.Values);
    }

    [Fact]
    public void Any_lines_should_settle_and_be_even_by_kind_and_in_total()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            AddRandomLines(new Random(seed));

            Settle();

            foreach (var alike in _lines.Values.GroupBy(line => line.Members))
            {
                AssertEven(alike);
                Assert.All(alike.GroupBy(line => line.Kind), AssertEven);
            }
        }
    }

    [Fact]
    public void Any_lines_should_settle_if_some_replicas_never_step_back()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            AddRandomLines(new Random(seed));

            Settle(takesPart: replica => (replica + seed) % 3 > 0);
        }
    }

    [Fact]
    public void A_replica_should_wait_until_it_has_read_its_lines_and_they_are_quiet()
    {
        var plan = new BalancePlan<string>();
        plan.See(TimeSpan.Zero, "a", new Line("a", "", [new(1), new(2)], 1));
        plan.See(TimeSpan.Zero, "b", new Line("b", "", [new(1), new(2)], 1));
        plan.Changed(TimeSpan.Zero, "c");
        Assert.Empty(plan.Advance(5 * Second, new SessionId(1)));

        plan.See(5 * Second, "c", null);

        Assert.Empty(plan.Advance(5.5 * Second, new SessionId(1)));
        Assert.Equal([("a", true)], plan.Advance(6 * Second, new SessionId(1)));
        Assert.Null(plan.WakeAt);
    }

    [Fact]
    public void A_worker_that_keeps_coming_back_should_be_handed_over_ever_more_rarely()
    {
        for (var end = TimeSpan.FromDays(1); _now < end; _now += 30 * Second)
        {
            Add("a", "", holders: 1, [1, 2]);
            Add("b", "", holders: 1, [1, 2]);
            Settle();
        }

        Assert.Equal(7, _moves);
    }

    private static void AssertEven(IEnumerable<Line> lines)
    {
        var loads = lines.First().Sessions.Select(one => lines.Count(line => line.Sessions.Take(line.Holders).Contains(one))).ToList();
        Assert.InRange(loads.Max() - loads.Min(), 0, 1);
    }

    private void AddRandomLines(Random random)
    {
        _lines.Clear();
        _plans.Clear();
        var replicas = random.Next(3, 7);
        for (var i = random.Next(1, 30); i > 0; i--)
        {
            int[] order = [.. Enumerable.Range(random.Next(4) == 0 ? 2 : 1, replicas)];
            if (random.Next(2) == 0)
                random.Shuffle(order);
            var holders = random.Next(1, replicas);
            Add($"line-{i}", $"{holders}-{random.Next(2)}", holders, order);
        }
    }

    private void Add(string name, string kind, int holders, int[] replicas) =>
        _lines[name] = new Line(name, kind, [.. replicas.Select(replica => new SessionId(replica))], holders);

    /// <returns>The number of rounds in which a replica stepped back.</returns>
    private int Settle(Func<long, bool>? takesPart = null)
    {
        for (var round = 0; ; round++)
        {
            Assert.InRange(round, 0, 20);
            foreach (var line in _lines.Values)
            {
                foreach (var session in line.Sessions.Where(one => takesPart?.Invoke(one.Value) != false))
                    (_plans[session.Value] = _plans.GetValueOrDefault(session.Value) ?? new()).See(_now, line.Name, line);
            }

            _now += Second;
            var steps = _plans.SelectMany(plan => plan.Value.Advance(_now, new(plan.Key)).Select(step => (plan.Key, step))).ToList();
            if (steps.Count == 0)
                return round;
            foreach (var (replica, (name, isHolder)) in steps)
            {
                _lines[name] = _lines[name] with { Sessions = [.. _lines[name].Sessions.OrderBy(one => one.Value == replica)] };
                _moves += isHolder ? 1 : 0;
            }
        }
    }
}
