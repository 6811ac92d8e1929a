using System.Collections.Immutable;
using System.Text.Json;
using Akka.Consensus.Objects;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Which differences between an operation and its copy count as dropped data.</summary>
public sealed class MemberUsageSpec
{
    private static readonly DateTime Noon = new(2030, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void Another_form_of_the_same_data_should_not_count_as_dropped()
    {
        var cached = new Cached([1, 2]);
        Assert.Equal(3, cached.Sum);
        (object?, object?)[] pairs =
        [
            (Noon.AddTicks(7), Noon), (null, ""), (new List<int>(), null), (default(ImmutableArray<int>), null), (1, 1L),
            (ImmutableArray.Create(new Deposit(1)), new List<Deposit> { new(1) }), (cached, new Cached([1, 2])),
            (new Dictionary<string, object> { ["a"] = 1 }, new Dictionary<string, object> { ["a"] = JsonElement.Parse("1") }),
        ];

        Assert.All(pairs, pair => Assert.Null(Dropped(pair.Item1, pair.Item2)));
    }

    [Fact]
    public void A_lost_value_should_be_named()
    {
        Assert.Equal("Content.Amount", Dropped(new Deposit(1), new Deposit(0)));
        Assert.Equal("Content.Notify", Dropped(new Later(1) { Notify = false }, new Later(1)));
        Assert.Equal("Content", Dropped(new List<int> { 1, 2 }, new List<int> { 1 }));
        Assert.Equal("Content", Dropped((1, 2), (0, 0)));
        Assert.Equal("Content", Dropped(new List<(int, int)> { (1, 2) }, new List<(int, int)> { default }));
    }

    [Fact]
    public void An_earlier_release_should_lack_only_a_member_that_is_used()
    {
        Later[] used = [new(1, Tip: 30), new(1, Currency: "NOK"), new(1) { Notify = false }, new(1) { Tags = ["gift"] }];

        Assert.All(used, sent => Assert.True(Lacks(sent, new Deposit(1))));
        Assert.All(used, sent => Assert.True(Lacks(new Box(new[] { sent }), new Box(new[] { new Deposit(1) }))));
        Assert.All(used, sent => Assert.False(Lacks(sent, sent with { })));
        Assert.False(Lacks(new Later(1), new Deposit(1)));
        Assert.False(Lacks(new Deposit(1), new Later(1)));
        Assert.False(Lacks(new Deposit(1), new Renamed(1)));
    }

    [Fact]
    public void Only_the_named_members_should_count_as_retired()
    {
        Assert.False(Lacks(new Box(new[] { new Later(1, Tip: 30) }), new Box(new[] { new Narrowed(1) })));
        Assert.False(Lacks(new Nested(1, new Deposit(2)), new Narrowed(1)));
        Assert.True(Lacks(new Later(1, Tip: 30, Currency: "NOK"), new Narrowed(1)));
    }

    [Fact]
    public void A_renamed_member_beside_a_retired_one_should_not_count_as_missing()
    {
        Assert.False(Lacks(new Later(1, Tip: 30), new RenamedAndNarrowed(1)));
        Assert.True(Lacks(new Later(1, Tip: 30, Currency: "NOK"), new RenamedAndNarrowed(1)));
    }

    [Fact]
    public void An_initializer_should_be_the_default_even_if_the_constructor_validates()
    {
        Assert.False(Lacks(new Validated(1), new Deposit(1)));
        Assert.True(Lacks(new Validated(1) { Notify = false }, new Deposit(1)));
    }

    [Fact]
    public void A_cache_that_creates_its_own_type_should_be_filled_once()
    {
        var copy = new Page(1);

        Assert.Null(Dropped(new Page(1), copy));
        Assert.Equal(2, copy.LastCreated());
    }

    [Fact]
    public void The_stored_hashes_should_never_change() =>
        Assert.Equal("5B4002BA22DF", Convert.ToHexString(new MemberUsage(new Box(new Later(1, 30))).ToHashes()!.Bytes.Span));

    private static string? Dropped(object? original, object? copy) =>
        new MemberUsage(new Box(original)).FindDroppedIn(new MemberUsage(new Box(copy), fillsCaches: true));

    private static bool Lacks(object sent, object read) => new MemberUsage(read).Lacks(new MemberUsage(sent).ToHashes()!);

    private sealed record Box(object? Content);

    private sealed record Deposit(long Amount);

    [RetiredMembers("Tip", "First", "First.Amount")]
    private sealed record Narrowed(long Amount);

    private sealed record Nested(long Amount, Deposit First);

    private sealed record Renamed(long Cents);

    [RetiredMembers("Tip")]
    private sealed record RenamedAndNarrowed(long Cents);

    private sealed record Later(long Amount, long Tip = 0, string Currency = "EUR")
    {
        public bool Notify { get; init; } = true;

        public IReadOnlyList<string> Tags { get; init; } = [];
    }

    private sealed class Validated
    {
        public Validated(long amount) => Amount = amount > 0 ? amount : throw new ArgumentOutOfRangeException(nameof(amount));

        public long Amount { get; }

        public bool Notify { get; init; } = true;
    }

    private sealed class Page(int number)
    {
        private Page? _next;

        public Page? Next => number < 100 ? _next ??= new Page(number + 1) : null;

        public int LastCreated() => _next?.LastCreated() ?? number;
    }

    private sealed class Cached(long[] parts)
    {
        private long? _sum;

        public long Sum => _sum ??= parts.Sum();
    }
}
