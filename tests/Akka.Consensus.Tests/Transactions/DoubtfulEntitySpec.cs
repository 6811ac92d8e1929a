using System.Reflection;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An entity begins nothing that could give a wrong result, and says how to repair that.</summary>
public sealed class DoubtfulEntitySpec(TransactionNode node) : EntitySpec(node)
{
    [Fact]
    public void Each_Persist_of_Akka_should_be_a_compile_error_in_an_entity()
    {
        var hidden = typeof(TransactionalActor<long>).GetMethods().Where(m => m.GetCustomAttribute<ObsoleteAttribute>()?.IsError == true);

        Assert.Equal(NamesOf(typeof(Eventsourced).GetMethods()), NamesOf(hidden));

        static List<string> NamesOf(IEnumerable<MethodInfo> methods) =>
            [.. methods.Where(m => m.IsGenericMethod && m.Name.StartsWith("Persist", StringComparison.Ordinal)).Select(m => m.Name)
                .Distinct().Order()];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_Persist_through_the_base_class_should_end_all_new_work(bool isAsync)
    {
        const string remedy = "Call turn.Persist";
        await RestartAsync<ConvertedCounter>();
        await (await PrepareAsync("a", 100))(Vote.Yes);

        await RunAsync(counter =>
        {
            if (isAsync)
                ((Eventsourced)counter).PersistAsync(new PayIn("", 1000), counter.Reply);
            else
                ((Eventsourced)counter).Persist(new PayIn("", 1000), counter.Reply);
        });

        await AssertRefusesAsync(remedy);
        Assert.Matches(remedy, (await Assert.ThrowsAsync<InvalidOperationException>(() => Actor.Ask<long>("next", Patience))).Message);
        Assert.Matches(remedy, Problem);
    }

    [Fact]
    public async Task A_handler_that_calls_Persist_should_not_decide_again_without_its_event()
    {
        await StoreAsync(new PayIn("", 100));
        await RestartAsync<ConvertedCounter>();
        Action<ConvertedCounter, IActorContext> payOut = (counter, _) =>
        {
            if (counter.Value >= 100)
                ((Eventsourced)counter).Persist(new PayIn("", -100), _ => { });
        };

        for (var i = 0; i < 3; i++)
            Actor.Tell(payOut);

        await Assert.ThrowsAsync<InvalidOperationException>(BalanceAsync);
        await RestartAsync<ConvertedCounter>();
        Assert.Equal((0, 2), (await BalanceAsync(), Node.CountEvents(Id)));
    }

    [Fact]
    public async Task An_event_that_reaches_the_base_method_should_be_refused_before_it_is_stored()
    {
        await RestartAsync<Forwarding>();

        var failure = await RunAsync(counter => counter.Command(turn =>
            counter.Reply(Record.Exception(() => turn.Persist("noted", _ => { }))?.Message ?? "")));

        Assert.Matches("without calling the base method", $"{failure}");
    }

    [Fact]
    public async Task No_snapshot_should_replace_an_event_of_Persist_that_it_lacks()
    {
        await RestartAsync<ConvertedCounter>();

        await RunAsync(counter =>
        {
            ((Eventsourced)counter).PersistAsync(new PayIn("", 1000), _ => { });
            counter.Change(1, () => counter.Reply("changed"));
            counter.SaveSnapshot("own");
        });

        await UntilAsync(async () => await Actor.Ask<string>("others", Patience) != "");
        await AssertHealthyAsync(Converted, 1001);
    }

    [Fact]
    public async Task An_entity_should_refuse_work_while_it_ignores_events()
    {
        await StoreAsync(new PayIn("", 100));

        await StartAsync(Sum);

        await AssertRefusesAsync("Override ApplyFormerEvent");
    }

    [Fact]
    public async Task An_entity_that_expects_its_former_class_should_store_nothing_for_a_transaction()
    {
        await StoreAsync(new PayIn("", 100));
        await RestartAsync<FirstDeployment>();

        var aborted = Assert.IsType<Aborted>(await Node.Begin(new(), (Actor, new Move("a", 1))).ExecuteAsync(Patience));
        var erasure = await RunAsync(counter => counter.Command(turn => counter.Reply(turn.EraseAsync(new PayIn("", -100)).Exception!)));
        await RunAsync(counter =>
        {
            counter.Change(1, () => { });
            counter.Next();
        });

        Assert.Equal(AbortKind.Failed, aborted.Kind);
        Assert.All([aborted.Reason, $"{erasure}"], text => Assert.Matches("SupportsFormerClass returning false", text));
        Assert.Equal((101, 2), (await BalanceAsync(), Node.CountEvents(Id)));
    }

    [Fact]
    public async Task An_entity_with_transactions_should_vote_after_a_rollback_to_the_first_deployment()
    {
        await StoreAsync(new PayIn("", 100), Change(1));

        await RestartAsync<FirstDeployment>();

        Assert.IsType<Committed>(await Node.CommitAsync((Actor, new Move("a", 1))));
    }

    [Fact]
    public async Task A_tagged_event_of_a_command_should_not_stop_transactions()
    {
        await RestartAsync<ConvertedCounter>();

        await RunAsync(counter =>
            counter.Command(turn => turn.Persist(new Tagged(new PayIn("", 1), ["paid"]), _ => counter.Reply("done"))));

        Assert.IsType<Committed>(await Node.CommitAsync((Actor, new Move("a", 1))));
    }

    [Fact]
    public async Task A_state_with_a_part_that_cannot_be_copied_should_be_refused_but_still_open()
    {
        await StoreAsync(Change(1));

        await StartAsync(new Rules<(long Sum, WeakReference Part)>((0, new("")), (s, move) => (s.Sum + move.Amount, s.Part), s => s.Sum));

        await AssertRefusesAsync("WeakReference, which cannot be copied");
        Assert.Null(Problem);
    }

    private async Task AssertRefusesAsync(string remedy)
    {
        var aborted = Assert.IsType<Aborted>(await Node.Begin(new(), (Actor, new Move("new", 1))).ExecuteAsync(Patience));
        Assert.Equal(AbortKind.Failed, aborted.Kind);
        Assert.Matches(remedy, aborted.Reason);
    }

    private Task<object> RunAsync(Action<ConvertedCounter> action) =>
        Actor.Ask<object>(new Action<ConvertedCounter, IActorContext>((counter, _) => action(counter)), Patience);

    private sealed class FirstDeployment(string id) : ConvertedCounter(id)
    {
        protected override bool SupportsFormerClass => true;
    }

    private sealed class Forwarding(string id) : ConvertedCounter(id)
    {
        protected override long ApplyFormerEvent(long state, object formerEvent) => Ignore(state, formerEvent);
    }
}
