using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The state of a transactional actor has each committed operation once, whatever its types and its code.</summary>
public sealed partial class EntityStateSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly Rules<long> Sum = new(0, (sum, move) => sum + move.Amount, sum => sum);
    private static readonly Rules<long> Limited = Sum with { Apply = (sum, move) => checked((sbyte)(sum + move.Amount)) };
    private static readonly Rules<Hidden> Lossy = new(new Hidden(), (state, move) => state.Plus(move.Amount), state => state.Read());

    private readonly string _id = $"entity-{Guid.NewGuid():N}";
    private IActorRef? _entity;

    private ExtendedActorSystem System => (ExtendedActorSystem)node.System;

    private string? Problem => ParticipantProblems.Of(System).Degrading.FirstOrDefault(p => p.Contains(_id, StringComparison.Ordinal));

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
        Assert.IsType<Aborted>(await node.CommitAsync((_entity!, new Move("c", 1000))));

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
        var error = node.ErrorAsync("compare the objects in the state by value");

        _entity.Tell(new Move("a", 40));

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

        Assert.Equal((25, 25), (await BalanceAsync(), node.CountEvents(_id)));
    }

    [Fact]
    public async Task An_operation_that_loses_a_field_should_be_refused()
    {
        await StartAsync(Sum);
        var operation = new Hidden().Plus(1);

        Assert.Contains("Hidden._sum", await _entity.Ask<string>(operation, Patience), StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => node.Begin(new(), (_entity!, operation)).ExecuteAsync(Patience));
        Assert.IsType<Committed>(await node.CommitAsync((_entity!, operation)));
    }

    [Fact]
    public async Task An_operation_should_be_refused_if_it_fails_with_some_of_the_prepared_ones()
    {
        await StartAsync(Limited);
        var (withdrawal, deposit) = (await PrepareAsync("a", -100), await PrepareAsync("b", 100));

        Assert.Contains("undecided transactions", await ChangeAsync(100), StringComparison.Ordinal);
        await StartAsync(Limited);
        Assert.IsType<Aborted>(await node.CommitAsync((_entity!, new Move("c", 100))));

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

    private async Task StartAsync<T>(Rules<T> rules)
    {
        if (_entity is not null)
            await node.CrashAsync(_entity);
        _entity = System.ActorOf(Props.Create<Entity<T>>(_id, rules), _id);
    }

    private Task<long> BalanceAsync() => _entity.Ask<long>("balance", Patience);

    private Task<string> ChangeAsync(long amount) => _entity.Ask<string>(new Move("change", amount), Patience);

    private async Task AssertHealthyAsync<T>(Rules<T> rules, long balance)
    {
        await StartAsync(rules);
        Assert.Equal(balance, await BalanceAsync());
        Assert.Null(Problem);
    }

    private async Task AssertStopsAsync(string problem)
    {
        await Task.WhenAny(_entity.WatchAsync(), BalanceAsync());
        Assert.Matches(problem, Problem);
        await _entity.WatchAsync().WaitAsync(Patience);
    }

    /// <returns>Decides the transaction by another participant's vote, and waits until the entity has stored the decision.</returns>
    private async Task<Func<Vote, Task>> PrepareAsync(string key, long amount)
    {
        var gate = System.ActorOf(Props.Create<Gate>(_id + key));
        var transaction = node.Begin(new(), (_entity!, new Move(key, amount)), (gate, "wait"));
        _ = transaction.CommitAsync(Patience);
        await UntilAsync(() => Events() > 0);
        return vote =>
        {
            gate.Tell(vote);
            return UntilAsync(() => Events() > 1);
        };

        long Events() => (long)node.Execute(
            $"SELECT count(*) FROM journal WHERE persistence_id = '{_id}' AND instr(message, CAST('{transaction.Id}' AS BLOB))")!;
    }

    /// <summary>Its JSON is the same for every sum.</summary>
    private sealed class Hidden
    {
        private long _sum;

        public Hidden Plus(long amount) => new() { _sum = _sum + amount };

        public long Read() => _sum;
    }
}
