using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The state of a transactional actor has each committed operation once, whatever its types and its code.</summary>
public sealed partial class EntityStateSpec(TransactionNode node) : EntitySpec(node)
{
    private static readonly Rules<long> Limited = Sum with { Apply = (sum, move) => checked((sbyte)(sum + move.Amount)) };
    private static readonly Rules<Hidden> Lossy = new(new Hidden(), (state, move) => state.Plus(move.Amount), state => state.Read());

    [Theory]
    [InlineData("always")]
    [InlineData("later")]
    [InlineData("through the property")]
    [InlineData("in the check")]
    public async Task A_state_that_is_changed_in_place_should_have_only_what_was_committed(string when)
    {
        var rules = new Rules<Tuple<List<long>>>(new([]), (state, move) =>
        {
            var isInPlace = when == "later" ? state.Item1.Count > 0 : when != "in the check";
            var entries = isInPlace ? state.Item1 : [.. state.Item1];
            entries.Add(move.Amount);
            return move.Amount < 1000 ? new(entries) : throw new OverflowException();
        }, state => state.Item1.Sum());
        rules = rules with { UsesProperty = when == "through the property" };
        await StartAsync(when == "in the check" ? rules with { Check = state => state.Item1.Add(500) } : rules);

        await ChangeAsync(1);
        await (await PrepareAsync("a", 40))(Vote.Yes);
        await (await PrepareAsync("b", 7))(Vote.No);
        Assert.IsType<Aborted>(await Node.CommitAsync((Actor, new Move("c", 1000))));

        Assert.Equal(41, await BalanceAsync());
        await StartAsync(rules);
        Assert.Equal(41, await BalanceAsync());
        Assert.Empty(rules.Initial.Item1);
    }

    [Fact]
    public async Task A_change_in_place_that_a_copy_does_not_show_should_be_discarded()
    {
        long[] plan = [1];
        await StartAsync(new Rules<long[][]>([], (state, move) =>
        {
            if (state.Length == 0)
                return [plan, [move.Amount]];
            state[1][0] += state[0] == plan ? move.Amount : 0;
            return state;
        }, state => state[1][0]));
        await ChangeAsync(1);
        var error = Node.ErrorAsync("compare the objects in the state by value");

        Actor.Tell(new Move("a", 40));

        Assert.Equal(1, await BalanceAsync());
        await error.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_state_that_loses_a_field_should_get_no_snapshot()
    {
        await StartAsync(Lossy);
        for (var i = 0; i < 25; i++)
            await ChangeAsync(1);

        await StartAsync(Lossy);

        Assert.Equal((25, 25), (await BalanceAsync(), Node.CountEvents(Id)));
    }

    [Fact]
    public async Task An_operation_that_loses_a_field_should_be_refused_by_each_call()
    {
        await StartAsync(Sum);
        var operation = new Hidden().Plus(1);

        Assert.Contains("is lost", await Actor.Ask<string>(operation, Patience), StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => Node.Begin(new(), (Actor, operation)).ExecuteAsync(Patience));
        await Assert.ThrowsAsync<ArgumentException>(() => Node.CommitAsync((Actor, operation)));
    }

    [Fact]
    public async Task An_operation_should_be_refused_if_it_fails_with_some_of_the_prepared_ones()
    {
        await StartAsync(Limited);
        var (withdrawal, deposit) = (await PrepareAsync("a", -100), await PrepareAsync("b", 100));

        Assert.Contains("undecided transactions", await ChangeAsync(100), StringComparison.Ordinal);
        await StartAsync(Limited);
        Assert.IsType<Aborted>(await Node.CommitAsync((Actor, new Move("c", 100))));

        await withdrawal(Vote.No);
        await deposit(Vote.No);
        Assert.Equal("done", await ChangeAsync(100));
    }

    [Fact]
    public async Task A_commit_that_cannot_be_applied_should_be_reported_until_the_code_is_repaired()
    {
        await StartAsync(Sum);
        var decide = await PrepareAsync("a", 200);
        await StartAsync(Limited);

        await decide(Vote.Yes);

        await AssertStopsAsync("committed Move of transaction .* Deploy an Apply");
        await AssertHealthyAsync(Sum, 200);
    }

    [Fact]
    public async Task A_writer_should_not_pass_an_undecided_reader()
    {
        await StartAsync(Sum);
        var decide = await PrepareAsync("a", 0);

        Assert.Matches("is held", Assert.IsType<Aborted>(await Node.CommitAsync((Actor, new Move("a", 1)))).Reason);
        await decide(Vote.Yes);
    }

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 0)]
    public async Task A_commit_should_make_at_most_two_copies_however_many_are_undecided(bool mayChangeInPlace, int copies)
    {
        var seen = new HashSet<long[]>();
        var rules = new Rules<(long Sum, long[] Part)>((0, [1]), (state, move) =>
        {
            seen.Add(state.Part);
            return (state.Sum + move.Amount, state.Part);
        }, state => state.Sum);
        await StartAsync(rules with { Check = state => seen.Add(state.Part), MayChangeInPlace = mayChangeInPlace });

        foreach (var decide in new[] { await PrepareAsync("a", 1), await PrepareAsync("b", 1), await PrepareAsync("c", 1) })
            await decide(Vote.Yes);

        Assert.Equal(1 + (3 * copies), seen.Count);
        Assert.Equal(3, await BalanceAsync());
    }

    [Fact]
    public async Task Combinations_of_operations_in_place_should_each_begin_with_the_present_state()
    {
        await StartAsync(new Rules<long[]>([0], (state, move) =>
        {
            state[0] = checked((sbyte)(state[0] + move.Amount));
            return state;
        }, state => state[0]));
        var decide = await PrepareAsync("a", 100);

        Assert.Matches("undecided transactions", await ChangeAsync(28));
        Assert.Equal("done", await ChangeAsync(27));
        await decide(Vote.Yes);
        Assert.Equal(127, await BalanceAsync());
    }

    [Fact]
    public async Task A_state_with_a_cache_should_get_snapshots_by_its_own_comparison()
    {
        var rules = new Rules<Tuple<long, Hidden>>(new(0, new()), (s, move) => new(s.Item1 + move.Amount, s.Item2.Plus(1)), s => s.Item1);
        await StartAsync(rules with { Comparer = EqualityComparer<Tuple<long, Hidden>>.Create((a, b) => a!.Item1 == b!.Item1) });

        for (var i = 0; i < 10; i++)
            await ChangeAsync(1);

        await UntilAsync(() => Node.Execute($"SELECT count(*) FROM snapshot WHERE persistence_id = '{Id}'") is 1L);
        await AssertHealthyAsync(rules, 10);
    }

    [Fact]
    public async Task Two_references_to_one_mutable_object_should_survive_a_restart()
    {
        long[] page = [0];
        var rules = new Rules<Tuple<long[], long[]>>(new(page, page), (state, move) =>
        {
            state.Item1[0] += move.Amount;
            return state;
        }, state => state.Item2[0]);
        await StartAsync(rules);

        for (var i = 0; i < 25; i++)
            await ChangeAsync(1);

        await StartAsync(rules);
        await ChangeAsync(1);
        Assert.Equal(26, await BalanceAsync());
        Assert.Matches("without a snapshot", Problem);
    }

    /// <summary>Its JSON is the same for every sum.</summary>
    private sealed class Hidden
    {
        private long _sum;

        public Hidden Plus(long amount) => new() { _sum = _sum + amount };

        public long Read() => _sum;
    }
}
