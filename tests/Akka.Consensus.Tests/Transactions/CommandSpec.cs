using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A handler in RunCommand keeps the meaning that it had in a persistent actor.</summary>
public sealed class CommandSpec : EntitySpec
{
    public CommandSpec(TransactionNode node)
        : base(node) => Actor = System.ActorOf(Props.Create<ConvertedCounter>(Id), Id);

    [Fact]
    public async Task Each_command_should_see_the_one_before_and_store_one_row_of_the_application()
    {
        var numbers = await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => NextAsync()));

        Assert.Equal(Enumerable.Range(1, 25).Select(i => (long)i), numbers);
        Assert.Equal(Enumerable.Repeat(new PayIn("", 1), 25), await JournalRangeActor.ReadAsync(System, "", Id, 1, 100));
        await AssertHealthyAsync(Converted, 25);
    }

    [Theory]
    [InlineData(Vote.Yes, 100)]
    [InlineData(Vote.No, 0)]
    public async Task A_command_and_the_messages_behind_it_should_wait_for_the_decision_in_their_order(Vote vote, long decided)
    {
        var decide = await PrepareAsync("a", 100);
        var (first, between) = (NextAsync(), BalanceAsync());
        Actor.Tell("next");
        Actor.Tell("next");
        var last = NextAsync();

        await decide(vote);

        Assert.Equal((decided + 1, decided + 1, decided + 4), (await first, await between, await last));
    }

    [Fact]
    public async Task Commands_and_transactions_under_load_should_each_get_another_number()
    {
        var numbers = await Task.WhenAll(Enumerable.Range(0, 6).Select(async caller =>
        {
            List<long> own = [];
            while (own.Count < 8)
                own.Add(await (caller % 2 == 0 ? NextAsync() : AddAsync()));
            return own;
        }));

        Assert.Equal(Enumerable.Range(1, 48).Select(i => (long)i), numbers.SelectMany(own => own).Order());
        await AssertHealthyAsync(Converted, 48);

        async Task<long> AddAsync() =>
            Assert.IsType<Committed>(await Node.Begin(new(), (Actor, new Move("a", 1))).ExecuteAsync(Patience)).ResultOf<long>(0);
    }

    [Fact]
    public async Task Commands_from_a_callback_or_from_one_message_should_follow_each_other()
    {
        var seen = new List<long>();
        await RunAsync((counter, _) => counter.Change(10, () =>
        {
            counter.Command(turn => turn.PersistAll([new PayIn("", 1), new PayIn("", 2)], _ => seen.Add(counter.Value)));
            counter.Command(turn => turn.Persist(new PayIn("", counter.Value), first => turn.Persist(first, counter.Reply)));
        }));

        Assert.Equal([11, 13], seen);
        Assert.Equal(40, await NextAsync());
        Assert.Equal(40, await BalanceAsync());
    }

    [Fact]
    public async Task An_event_that_cannot_be_applied_should_store_nothing_and_lose_no_later_message()
    {
        var decide = await PrepareAsync("a", 100);
        _ = RunAsync((counter, _) => counter.Command(turn => turn.PersistAll([new PayIn("", 1), new PayIn("", long.MaxValue)], _ => { })));
        var later = Task.WhenAll(NextAsync(), NextAsync());

        await decide(Vote.Yes);

        Assert.Equal([101, 102], (await later).AsEnumerable());
    }

    [Fact]
    public async Task A_handler_that_throws_after_its_wait_should_fail_for_its_sender()
    {
        var decide = await PrepareAsync("a", 100);
        var failing = RunAsync((counter, _) => counter.Command(_ => throw new ArgumentException("It is not allowed.")));

        await decide(Vote.Yes);

        Assert.Equal("It is not allowed.", (await Assert.ThrowsAsync<InvalidOperationException>(() => failing)).Message);
        Assert.Equal(101, await NextAsync());
    }

    [Fact]
    public async Task A_waiting_command_should_not_run_after_a_restart()
    {
        var (decide, hasRun) = (await PrepareAsync("a", 100), false);
        var refusal = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = RunAsync((counter, _) =>
        {
            counter.Command(_ => throw new ArgumentException("It restarts the actor."));
            counter.Command(_ => hasRun = true, reason => refusal.TrySetResult(reason));
        });
        var balance = BalanceAsync();

        await decide(Vote.Yes);

        Assert.Equal((100, false), (await balance, hasRun));
        Assert.Matches("Send it again", await refusal.Task.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_waiting_command_should_still_cancel_a_timer_and_leave_the_stash_alone()
    {
        var deliveries = 0;
        var decide = await PrepareAsync("a", 100);
        _ = RunAsync((counter, _) =>
        {
            if (deliveries++ == 0)
                counter.Stash.Stash();
        });
        await RunAsync((counter, context) =>
        {
            var sender = context.Sender;
            counter.Timers.StartSingleTimer("expiry", "expired", TimeSpan.Zero);
            context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(1), sender, "the timer has fired", sender);
            counter.Command(_ => counter.Timers.Cancel("expiry"));
        });

        await decide(Vote.Yes);

        Assert.Equal(("", 1), (await Actor.Ask<string>("others", Patience), deliveries));
        _ = RunAsync((counter, _) => counter.Stash.UnstashAll());
        await BalanceAsync();
        Assert.Equal(2, deliveries);
    }

    [Fact]
    public async Task A_stop_should_refuse_the_waiting_commands()
    {
        await PrepareAsync("a", 100);

        var refused = RunAsync((counter, context) =>
        {
            counter.Command(_ => counter.Reply("ran"), reason => reason);
            context.Stop(context.Self);
        });

        Assert.Matches("has not run the command.* Send it again", (string)await refused);
    }

    [Fact]
    public async Task A_passivating_entity_should_get_the_decision_for_which_its_command_waits()
    {
        var region = await ClusterSharding.Get(System).StartAsync("counters", id => Props.Create<ConvertedCounter>(id),
            ClusterShardingSettings.Create(System), HashCodeMessageExtractor.Create(1, _ => null));
        var (id, gate) = ($"sharded-{Id}", System.ActorOf(Props.Create<Gate>(Id)));
        var transaction = Node.Begin(new(), (gate, "wait"));
        transaction.EnlistEntity(region, id, new Move("a", 100));
        _ = transaction.CommitAsync(Patience);
        await UntilAsync(() => Node.CountEvents(id) > 0);

        var number = region.Ask<long>(new ShardingEnvelope(id, new Action<ConvertedCounter, IActorContext>((counter, context) =>
        {
            context.Parent.Tell(new Passivate("stop"));
            counter.Next();
            gate.Tell(Vote.Yes);
        })), Patience);

        Assert.Equal(101, await number);
    }

    [Fact]
    public async Task The_message_of_WatchWith_should_outlast_a_write()
    {
        var watched = System.ActorOf(Props.Empty);
        await watched.GracefulStop(Patience);

        await RunAsync((counter, context) =>
        {
            context.WatchWith(watched, "gone");
            counter.Next();
        });

        await UntilAsync(async () => await Actor.Ask<string>("others", Patience) != "");
        Assert.Equal("gone", await Actor.Ask<string>("others", Patience));
    }

    [Fact]
    public async Task An_event_should_keep_its_tags()
    {
        await RestartAsync<Tagging>();

        await RunAsync((counter, _) => counter.Command(turn => turn.Persist(new Tagged(new PayIn("", 5), [Id]), _ => counter.Reply(0))));

        Assert.Equal(1L, Node.Execute($"SELECT count(*) FROM tags WHERE tag = '{Id}'"));
        Assert.Equal(5, await BalanceAsync());
    }

    [Fact]
    public async Task A_handler_that_awaits_or_keeps_its_turn_should_get_an_exception()
    {
        var failures = await RunAsync((counter, _) =>
        {
            ICommandTurn kept = null!;
            counter.Command(turn => kept = turn);
            counter.Reply($"{Record.Exception(() => kept.Persist(new PayIn("", 1), _ => { }))?.Message} "
                + Record.Exception(() => counter.Command(async _ => await Task.Yield()))?.Message);
        });

        Assert.Matches("has ended.*cannot await", (string)failures);
        Assert.Equal(1, await NextAsync());
    }

    [Fact]
    public async Task A_handler_that_has_waited_should_stash_its_message_and_not_itself()
    {
        var decide = await PrepareAsync("a", 100);
        var runs = 0;
        var reply = RunAsync((counter, context) => counter.Command(_ =>
        {
            if (runs++ > 0)
            {
                counter.Reply("the handler");
                return;
            }

            counter.Stash.Stash();
            context.Become(message =>
            {
                counter.Reply(message);
                return true;
            });
            counter.Stash.UnstashAll();
        }));

        await decide(Vote.Yes);

        Assert.IsType<Action<ConvertedCounter, IActorContext>>(await reply);
    }

    [Fact]
    public async Task A_command_of_a_callback_should_run_before_a_waiting_request_to_stop()
    {
        _ = RunAsync((counter, context) =>
        {
            context.Self.Tell("stop");
            counter.Change(10, counter.Next);
            counter.Next();
        });

        await Actor.WatchAsync().WaitAsync(Patience);

        await AssertHealthyAsync(Converted, 12);
    }

    [Fact]
    public async Task An_event_that_cannot_be_serialized_should_leave_no_gap()
    {
        await (await PrepareAsync("a", 100))(Vote.Yes);

        _ = RunAsync((counter, _) => counter.Command(turn =>
        {
            turn.Persist(new Fragile(writes: 0), _ => { });
            turn.Persist(new PayIn("", 10), _ => { });
        }));

        Assert.Equal(101, await NextAsync());
    }

    [Theory]
    [InlineData(DayOfWeek.Monday, "DayOfWeek in the value is read back as Int64")]
    [InlineData((short)1, "Int16 in the value is read back as Int64")]
    [InlineData('a', "Char in the value is read back as String")]
    public async Task A_bare_value_that_is_read_back_as_another_type_should_be_refused(object value, string problem)
    {
        var failure = await RunAsync((counter, _) => counter.Command(turn =>
            counter.Reply(Record.Exception(() => turn.Persist(value, _ => { }))?.Message ?? "")));

        Assert.Matches($"{problem}.*record", $"{failure}");
        Assert.Equal((1, 1), (await NextAsync(), Node.CountEvents(Id)));
    }

    [Fact]
    public async Task A_rejection_by_the_journal_should_stop_the_actor_whatever_it_overrides()
    {
        _ = RunAsync((counter, _) => counter.Command(turn => turn.Persist(new Fragile(writes: 1), _ => { })));

        await Actor.WatchAsync().WaitAsync(Patience);

        await AssertHealthyAsync(Converted, 0);
    }

    private Task<long> NextAsync() => Actor.Ask<long>("next", Patience);

    private Task<object> RunAsync(Action<ConvertedCounter, IActorContext> action) => Actor.Ask<object>(action, Patience);

    private sealed class Tagging(string id) : ConvertedCounter(id);

    private sealed class Fragile(int writes)
    {
        public int Value => writes-- > 0 ? 0 : throw new InvalidOperationException("It cannot be serialized.");
    }
}
