using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Consensus.Objects;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A collection in a state is often read back as another one. Only some differences may cost the state its snapshots.</summary>
public sealed class StateCollectionsSpec
{
    private static readonly Line[] Lines = [new("tea", [1]), new("cup", [2, 3])];
    private static readonly Dictionary<string, int> Stock = new() { ["tea"] = 1, ["cup"] = 2 };

    [Fact]
    public void Any_list_behind_an_interface_should_equal_its_copy()
    {
        AssertKept<IReadOnlyList<Line>>(Lines.ToImmutableArray(), ImmutableArray<Line>.Empty, new ArraySegment<Line>(Lines, 1, 1), [],
            [Lines[0]], [.. Lines], Lines.ToImmutableList(), Lines.AsReadOnly());
        AssertKept<IImmutableList<Line>>(Lines.ToImmutableArray());
    }

    [Fact]
    public void A_set_or_dictionary_behind_a_read_only_interface_should_equal_its_copy()
    {
        AssertKept<IReadOnlyDictionary<string, int>>(Stock.ToFrozenDictionary(), Stock.ToImmutableDictionary(), Stock.AsReadOnly(),
            Stock.ToImmutableSortedDictionary(), Stock.ToImmutableSortedDictionary(StringComparer.Ordinal));
        AssertKept<IReadOnlyCollection<string>>(Stock.Keys, Stock.Keys.ToHashSet(), Stock.Keys.ToFrozenSet(),
            Stock.Keys.ToImmutableSortedSet());
        AssertKept<IEnumerable<KeyValuePair<string, int>>>(Stock);
        AssertKept(new Dictionary<int, IReadOnlyCollection<int>> { [1] = ImmutableHashSet.Create(1) });
    }

    [Fact]
    public void A_set_of_records_that_compare_their_lists_by_reference_should_equal_its_copy() =>
        AssertKept(Enumerable.Range(0, 50).Select(i => new Line("tea", [i])).ToImmutableHashSet());

    [Fact]
    public void An_immutable_array_should_have_no_identity()
    {
        var shared = ImmutableArray.Create(1, 2);

        AssertKept(new List<ImmutableArray<int>> { shared, shared });
    }

    [Fact]
    public void A_collection_that_behaves_differently_should_differ()
    {
        var anyCase = new Dictionary<string, int>(Stock, StringComparer.OrdinalIgnoreCase);

        Assert.NotNull(Difference<IReadOnlyDictionary<string, int>>(anyCase));
        Assert.NotNull(Difference<IReadOnlyDictionary<string, int>>(anyCase.AsReadOnly()));
        Assert.NotNull(Difference<IImmutableDictionary<string, int>>(Stock.ToImmutableSortedDictionary()));
        Assert.NotNull(Difference<ICollection<int>>(new HashSet<int> { 1 }));
        Assert.NotNull(Difference<IReadOnlyList<ICollection<int>>>([new HashSet<int> { 1 }]));
        Assert.NotNull(Compare<IReadOnlyList<int>>(ImmutableArray.Create(1, 2), [2, 1]));
        Assert.NotNull(Compare<IReadOnlyCollection<int>>(new SortedSet<int> { 1, 2 }, [2, 1]));
        Assert.NotNull(Compare<ImmutableArray<int>>(default, []));
        Assert.NotNull(Difference(new ConcurrentStack<int>([1, 2])));
    }

    private static void AssertKept<T>(params T[] values) => Assert.All(values, value => Assert.Null(Difference(value)));

    private static string? Difference<T>(T value) => Compare(value, JsonSerializer.Deserialize<T>(JsonSerializer.Serialize(value)));

    private static string? Compare<T>(T value, T copy) =>
        ObjectComparison.FindDifference(new State<T>(value), new State<T>(copy), ObjectComparison.Scope.MutableState);

    private sealed record State<T>(T Items);

    private sealed record Line(string Article, IReadOnlyList<int> Sizes);
}
