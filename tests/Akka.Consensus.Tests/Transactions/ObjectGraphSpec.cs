using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Consensus.Objects;
using Akka.Consensus.Transactions;
using Newtonsoft.Json;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Copies and comparisons of the application's objects.</summary>
public sealed class ObjectGraphSpec
{
    [Fact]
    public void A_change_in_place_should_reach_only_the_result()
    {
        Check(new Cell(), s => ++s.Value);
        Check(Cell.Closed, s => ++s.Value);
        Check((Cell.Open, new Cell()), s => s.Open == Cell.Open ? ++s.Item2.Value : 0);
        Check((1, new Cell()), s => ++s.Item2.Value);
        Check(Tuple.Create<Base>(new Cell()), s => ++((Cell)s.Item1).Value);
        Check(ImmutableArray.Create(new Cell()), s => ++s[0].Value);
        Check(ImmutableDictionary<string, Cell>.Empty.Add("a", new Cell()), s => ++s["a"].Value);
        Check(new Dictionary<Cell, int> { [new Cell()] = 0 }, s => ++s[s.Keys.First()]);
        Check(new HashSet<Cell> { new(), new() }, s => s.Remove(s.First()) ? 2 - s.Count : 0);
        Check(new ConcurrentDictionary<string, int> { ["a"] = 0 }, s => ++s["a"]);
        Check(new SortedDictionary<string, int> { ["a"] = 0 }, s => ++s["a"]);
        Check(new LinkedList<int>(new int[20_000]), s => ++s.Last!.Value);
        Check(Tuple.Create(new Lazy<Cell>(() => new Cell())), s => ++s.Item1.Value.Value);
        Check(new StringBuilder(), s => s.Append('a').Length);
        Check(new JsonObject { ["a"] = 0 }, s => (int)(s["a"] = (int)s["a"]! + 1));
        Check(new[] { ImmutableList<int>.Empty }, s => (s[0] = s[0].Add(1)).Count);
        Check(new byte[1], s => ++s[0]);
        Check<IReadOnlyList<Cell>>([new Cell(), new Cell()], s => ++s[0].Value);
        Check(new DataTable { Columns = { "name" } }, s => s.Rows.Add("x").Table.Rows.Count);
        Check(new Finalized(), s => ++s.Value);
        Check<IProducerConsumerCollection<int>>(new ConcurrentBag<int>(), s => s.TryAdd(1) ? s.Count : 0);
        var builder = ImmutableDictionary.CreateBuilder<string, int>();
        builder["a"] = 0;
        Check(builder, s => ++s["a"]);

        static void Check<T>(T first, Func<T, int> increment)
        {
            var result = new StateFold<T>(first, isProtected: true).Add((state, _) => increment(state) > 0 ? state : default!, "");
            Assert.Equal((typeof(T), 1, 2), (typeof(T), increment(first), increment(result)));
        }
    }

    [Fact]
    public void A_change_that_passes_through_the_copy_to_the_original_should_be_refused()
    {
        var cell = new Cell();

        Check((Cell: cell, Add: new Action(() => cell.Value++)), s => s.Add());
        Check(Tuple.Create(Cell.Open), s => s.Item1.Value++);

        static void Check<T>(T first, Action<T> change) => Assert.Throws<EntityStateException>(() =>
            new StateFold<T>(first, isProtected: true).Add((state, _) =>
            {
                change(state);
                return state;
            }, ""));
    }

    [Fact]
    public void Code_that_changes_no_state_should_see_the_original_objects_and_an_unused_operation()
    {
        var (key, operation) = (new Cell(), new Cell());
        var fold = new StateFold<Dictionary<Cell, int>>(new() { [key] = 40 }, isProtected: true);

        Assert.Equal(41, fold.Add((state, cell) => new() { [key] = state[key] + ++((Cell)cell).Value }, operation)[key]);
    }

    [Fact]
    public void An_immutable_state_should_be_neither_copied_nor_inspected_again()
    {
        var state = Enumerable.Range(0, 20_000).ToImmutableDictionary(i => i, object (_) => (new Base(), ActorRefs.Nobody));
        Assert.Same(state, ObjectCopy.Of(state));
        state = state.SetItem(7, "changed");
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(ObjectCopy.IsImmutable(state));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 200_000);
    }

    [Fact]
    public void A_round_trip_should_differ_only_if_it_loses_something()
    {
        Assert.Null(Loss((40m, DateTime.UtcNow, DateTimeOffset.UtcNow, Guid.NewGuid(), new Uri("urn:a"), TimeSpan.MaxValue, 0.1)));
        Assert.Null(Loss<IReadOnlyList<Cell>>([new Cell { Value = 1 }, new Cell()]));
        Assert.Null(Loss(new HashSet<Cell> { new() { Value = 1 }, new() }));
        Assert.Null(Loss(Enumerable.Range(0, 100).ToImmutableDictionary(i => $"{i}", i => ImmutableArray.Create(i))));
        Assert.Null(Loss(new ConcurrentDictionary<string, int>(Enumerable.Range(0, 100).ToDictionary(i => $"{i}"))));
        Assert.Null(Loss(new Dictionary<string, int>(StringComparer.Ordinal)));
        Assert.Null(Loss(new Cell { Cache = 1 }));
        Assert.Null(Loss(new Cell { Ignored = 1 }, ObjectComparison.Scope.Operation));

        Assert.Equal("Cell.Ignored", Loss(new Dictionary<int, Cell> { [1] = new() { Ignored = 1 } }));
        Assert.NotNull(Loss(new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase)));
        Assert.NotNull(Loss(new Stack<int>([1, 2])));
        Assert.NotNull(Loss<Base>(new Cell()));

        static string? Loss<T>(T value, ObjectComparison.Scope scope = ObjectComparison.Scope.State) =>
            ObjectComparison.FindDifference(value, JsonConvert.DeserializeObject<T>(JsonConvert.SerializeObject(value)), scope);
    }

    [Fact]
    public void Only_a_state_should_differ_by_the_kind_of_a_time_by_a_split_object_or_by_what_cannot_be_compared()
    {
        var (cell, time) = (new Cell(), DateTime.UnixEpoch);
        (object, object)[] pairs =
        [
            (time, DateTime.SpecifyKind(time, DateTimeKind.Unspecified)),
            ((cell, cell), (new Cell(), new Cell())),
            (new Finalized { Value = 1 }, new Finalized()),
            (new WeakReference(cell), new WeakReference(null)),
        ];

        Assert.All(pairs, p => Assert.NotNull(ObjectComparison.FindDifference(p.Item1, p.Item2, ObjectComparison.Scope.MutableState)));
        Assert.All(pairs, p => Assert.Null(ObjectComparison.FindDifference(p.Item1, p.Item2, ObjectComparison.Scope.Operation)));
    }

    [Fact]
    public void A_read_only_collection_expression_should_need_no_copy() => Assert.True(ObjectCopy.IsImmutable((IReadOnlyList<int>)[1, 2]));

    private class Base;

    private sealed class Finalized
    {
        ~Finalized() => Value = 0;

        public int Value { get; set; }
    }

    private sealed class Cell : Base
    {
        public static Cell Open { get; } = new();

        public static Cell Closed { get; } = new();

        public int Value { get; set; }

        [JsonIgnore]
        public int Ignored { get; set; }

        [JsonIgnore]
        [field: NonSerialized]
        public int Cache { get; set; }
    }
}
