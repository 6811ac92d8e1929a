using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Commands that change a mutable state themselves, in ways that <see cref="ConversionSpec"/> does not draw.</summary>
public sealed class MutableCommandSpec : EntitySpec
{
    private static readonly PayIn One = new("", 1);

    public MutableCommandSpec(TransactionNode node)
        : base(node) => Actor = System.ActorOf(Props.Create<Till>(Id), Id);

    [Fact]
    public async Task A_handler_that_applies_each_event_through_one_reference_should_count_each_once()
    {
        var total = await RunAsync((till, turn) =>
        {
            var drawer = till.Drawer;
            for (var amount = 1; amount <= 3; amount++)
            {
                drawer.Take(drawer.Total + 1);
                turn.Persist(new PayIn("", drawer.LastAmount), _ => { });
            }

            turn.Persist("noted", _ => till.Reply());
        });

        Assert.Equal((7, 7), (total, await BalanceAsync()));
        await RestartAsync<Till>();
        Assert.Equal(7, await BalanceAsync());
    }

    [Fact]
    public async Task A_handler_that_applies_only_its_second_event_should_count_each_once()
    {
        var total = await RunAsync((till, turn) =>
        {
            turn.Persist(One, _ => { });
            till.Drawer.Take(10);
            turn.Persist(new Tagged(new PayIn("", 10), ["paid"]), _ => till.Reply());
        });

        Assert.Equal(11, total);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(0, false)]
    [InlineData(1, false)]
    public async Task An_event_that_a_handler_applies_should_not_overtake_an_earlier_one(int coins, bool appliesBoth)
    {
        if (coins > 0)
            await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply()));

        var total = await RunAsync((till, turn) =>
        {
            if (appliesBoth)
                till.Drawer.Empty();
            turn.Persist("emptied", _ => { });
            till.Drawer.Take(10);
            turn.Persist(new PayIn("", 10), _ => till.Reply());
        });

        await RestartAsync<Till>();
        Assert.Equal((10, 10), (total, await BalanceAsync()));
    }

    [Fact]
    public async Task A_repeated_event_that_the_next_one_overwrites_should_not_be_applied_again()
    {
        await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply()));

        var total = await RunAsync((till, turn) =>
        {
            till.Drawer.Take(1);
            till.Drawer.Empty();
            turn.Persist(One, _ => { });
            turn.Persist("emptied", _ => till.Reply());
        });

        Assert.Equal(0, total);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeat_after_a_first_event_without_an_effect_should_count_once(bool closes)
    {
        var total = await RunAsync((till, turn) =>
        {
            var drawer = till.Drawer;
            turn.Persist("noted", _ => { });
            if (closes)
                drawer.Close();
            else
                drawer.Take(1);
            if (Record.Exception(() => turn.Persist<object>(closes ? "closed" : One, _ => till.Reply())) is not null)
                till.Reply(-1);
        });

        Assert.Equal((1, 2), (total, Node.CountEvents(Id)));
    }

    [Fact]
    public async Task A_callback_that_applies_each_event_after_storing_it_should_count_each_once_if_one_equals_its_own()
    {
        await RunAsync((till, turn) => turn.Persist(One, _ =>
        {
            foreach (var amount in (int[])[1, 10, 100])
            {
                turn.Persist(new PayIn("", amount), _ => { });
                till.Drawer.Take(amount);
            }

            till.Reply();
        }));

        Assert.Equal(112, await BalanceAsync());
    }

    [Fact]
    public async Task A_cache_that_is_filled_after_a_repeat_should_not_count_as_another_change()
    {
        var seen = await RunAsync((till, turn) =>
        {
            till.Drawer.Take(1);
            turn.Persist(One, _ => { });
            till.Reply();
        });

        Assert.Equal((1, 1), (seen, await BalanceAsync()));
    }

    [Fact]
    public async Task The_change_of_an_earlier_message_should_stay_although_it_equals_the_next_event()
    {
        await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply()));
        await Actor.Ask<long>(One, Patience);

        Assert.Equal(3, await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply())));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_repeat_beside_TryChange_should_count_once(bool isInHandler)
    {
        await RunAsync((till, turn) =>
        {
            if (isInHandler)
            {
                till.Tip();
                till.Drawer.Take(1);
            }

            turn.Persist(One, _ =>
            {
                if (!isInHandler)
                {
                    till.Drawer.Take(1);
                    till.Tip();
                }

                till.Reply();
            });
        });

        Assert.Equal(101, await RunAsync((till, _) => till.Reply()));
    }

    [Fact]
    public async Task A_repeat_that_fills_a_private_field_should_count_once()
    {
        await RunAsync((till, turn) =>
        {
            till.Drawer.Note("first");
            turn.Persist(new Noted("first"), _ => till.Reply());
        });

        Assert.Equal(1, await RunAsync((till, _) => till.Reply(till.Drawer.CountNotes())));
    }

    [Fact]
    public async Task A_callback_that_drops_the_result_of_its_repeat_should_count_once()
    {
        await RunAsync((till, turn) => turn.Persist(new Rounded(5), rounded =>
        {
            till.Drawer.With(rounded);
            till.Reply();
        }));

        Assert.Equal(105, await BalanceAsync());
    }

    [Fact]
    public async Task Changes_beside_pending_writes_should_stay()
    {
        await RunAsync((till, turn) =>
        {
            turn.Persist(One, _ => till.Drawer.Tips += 1000);
            till.DeferAsync("between", _ => till.Drawer.Tips += 10_000);
            turn.Persist(One, _ =>
            {
                till.Drawer.Take(10);
                turn.Persist(new PayIn("", 10), _ => till.Reply());
            });
            till.Tip();
            till.Drawer.Tips += 100_000;
        });

        Assert.Equal(111_112, await BalanceAsync());
    }

    [Fact]
    public async Task A_command_should_continue_from_the_result_of_a_TryChange()
    {
        await RunAsync((till, _) =>
        {
            till.Tip();
            till.Reply();
        });

        Assert.Equal(101, await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply())));
    }

    [Fact]
    public async Task A_snapshot_should_have_the_state_that_its_command_leaves()
    {
        await StoreAsync(Change(0));
        await RestartAsync<Till>();

        await SaveAndRestartAsync(balance: 11, (till, turn) =>
        {
            turn.Persist(One, _ => { });
            till.Drawer.Tips += 10;
            till.SaveAndReply("own");
        });
        await SaveAndRestartAsync(balance: 12, (till, turn) =>
        {
            till.Drawer.Take(1);
            till.SaveAndReply("own");
            turn.Persist(One, _ => { });
        });
        await SaveAndRestartAsync(balance: 113, (till, turn) => turn.Persist(One, _ =>
        {
            till.SaveAndReply("own");
            till.Drawer.Tips += 100;
        }));

        async Task SaveAndRestartAsync(long balance, Action<Till, ICommandTurn> handler)
        {
            Assert.Null((await SaveAsync(handler) as SaveSnapshotFailure)?.Cause);
            await RestartAsync<Till>();
            Assert.Equal(balance, await BalanceAsync());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_snapshot_for_the_former_class_should_lack_a_later_repeat(bool isWrapped)
    {
        await RunAsync((till, turn) =>
        {
            till.Drawer.Take(1);
            turn.Persist(One, _ => till.Reply());
        });

        var reply = await SaveAsync((till, turn) =>
        {
            var drawer = till.Drawer;
            till.SaveAndReply(isWrapped ? new Counted(drawer.Coins) : drawer);
            drawer.Take(1);
            turn.Persist(One, _ => { });
        });

        Assert.IsType<SaveSnapshotSuccess>(reply);
        await RestartAsync<Till>();
        Assert.Equal(2, await BalanceAsync());
    }

    [Fact]
    public async Task An_actor_that_changes_nothing_in_place_should_store_its_very_snapshot()
    {
        await SaveAsync((till, turn) => turn.Persist(One, _ => till.SaveAndReply(new Priced(Tariff.Free))));

        Assert.True(Assert.IsType<Priced>((await LoadSnapshotAsync())?.Snapshot).WasFree);
    }

    [Fact]
    public async Task A_snapshot_for_the_former_class_should_lack_pending_events_that_the_handler_has_not_applied()
    {
        var reply = await SaveAsync((till, turn) =>
        {
            turn.Persist(One, _ => till.SaveAndReply(till.Drawer));
            turn.Persist(new PayIn("", 10), _ => { });
            till.Drawer.IsSigned = true;
            turn.Persist("signed", _ => { });
        });

        Assert.IsType<SaveSnapshotSuccess>(reply);
        await RestartAsync<Till>();
        Assert.Equal(11, await BalanceAsync());
    }

    [Fact]
    public async Task A_snapshot_that_has_an_event_before_it_is_durable_should_not_be_stored()
    {
        var reply = await SaveAsync((till, turn) =>
        {
            till.Drawer.Take(1);
            turn.Persist(One, _ => till.SaveAndReply(till.Drawer));
            till.Drawer.Take(10);
            turn.Persist(new PayIn("", 10), _ => { });
        });

        await RestartAsync<Till>();
        Assert.Equal(11, await BalanceAsync());
        Assert.Matches("not stored yet", Assert.IsType<SaveSnapshotFailure>(reply).Cause.Message);
    }

    [Fact]
    public async Task A_snapshot_should_not_be_stored_if_its_repeat_would_only_fill_a_private_field()
    {
        var reply = await SaveAsync((till, turn) =>
        {
            till.Drawer.Take(1);
            turn.Persist(One, _ => till.SaveAndReply(till.Drawer));
            till.Drawer.HandOver();
            turn.Persist("handed over", _ => { });
        });

        Assert.IsType<SaveSnapshotFailure>(reply);
    }

    [Fact]
    public async Task A_snapshot_that_is_derived_from_a_repeat_should_not_be_stored()
    {
        var reply = await SaveAsync((till, turn) => turn.Persist(One, _ =>
        {
            till.Drawer.Take(1);
            till.SaveAndReply(till.Drawer.Total);
        }));

        Assert.Matches("Remove that line", Assert.IsType<SaveSnapshotFailure>(reply).Cause.Message);
        Assert.Equal(1, await BalanceAsync());
        Assert.Null(await LoadSnapshotAsync());
    }

    [Fact]
    public async Task A_change_that_a_later_event_cannot_follow_should_lose_no_event()
    {
        var total = await RunAsync((till, turn) =>
        {
            turn.Persist(One, _ => till.Drawer.Tips += 100);
            till.Drawer.Take(10);
            turn.Persist(new PayIn("", 10), _ => till.Reply());
            till.Drawer.IsClosed = true;
        });

        Assert.Equal(111, total);
    }

    [Fact]
    public async Task An_event_that_cannot_be_applied_twice_should_be_stored_after_its_repeat()
    {
        var total = await RunAsync((till, turn) =>
        {
            till.Drawer.Close();
            if (Record.Exception(() => turn.Persist("closed", _ => till.Reply())) is not null)
                till.Reply(-1);
        });

        Assert.Equal((1, 1), (total, Node.CountEvents(Id)));
    }

    [Fact]
    public async Task A_private_field_that_is_filled_beside_an_event_without_an_effect_should_stay()
    {
        await RunAsync((till, turn) => turn.Persist("noted", _ =>
        {
            till.Drawer.Note("first");
            till.Reply();
        }));

        Assert.Equal(1, await RunAsync((till, _) => till.Reply(till.Drawer.CountNotes())));
    }

    [Fact]
    public async Task A_change_that_no_event_repeats_should_be_accepted()
    {
        for (var i = 1; i <= 3; i++)
        {
            await Actor.Ask<long>("tip", Patience);
            var total = await RunAsync((till, turn) =>
            {
                (till.Drawer.LastAmount, till.Drawer.Visits) = (1, till.Drawer.Visits + 1);
                till.Drawer.Label(till.Drawer.Total);
                till.Drawer.Tips += 10;
                turn.Persist(One, _ =>
                {
                    till.Drawer.Tips += 1000;
                    till.Reply();
                });
            });

            Assert.Equal((1111 * i, 1111 * i), (total, await BalanceAsync()));
        }
    }

    private Task<long> RunAsync(Action<Till, ICommandTurn> handler) => Actor.Ask<long>(handler, Patience);

    private Task<ISnapshotResponse> SaveAsync(Action<Till, ICommandTurn> handler) => Actor.Ask<ISnapshotResponse>(handler, Patience);

    private sealed record Noted(string Text);

    private sealed record Counted(List<long> Coins);

    private sealed class Tariff
    {
        public static readonly Tariff Free = new();

        public long Price { get; set; }
    }

    /// <summary>The serializer reads <see cref="IsFree"/>, which a copy of the tariff would turn false.</summary>
    private sealed class Priced(Tariff? tariff)
    {
        public bool IsFree { get => tariff == Tariff.Free; set => WasFree = value; }

        internal bool WasFree { get; private set; }
    }

    private sealed record Rounded(long Amount);

    private sealed class Drawer
    {
        [NonSerialized]
        private int _visits;
        private readonly Dictionary<long, string> _labels = [];
        private string? _currency;
        private string? _formerClerk;
        private List<string>? _notes;
        private (int Count, long Sum) _summed;

        public List<long> Coins { get; init; } = [];

        public long Tips { get; set; }

        public long LastAmount { get; set; }

        public bool IsClosed { get; set; }

        public bool IsSigned { get; set; }

        public string? Clerk { get; set; }

        public int Visits { get => _visits; set => _visits = value; }

        public long Total => (_summed = _summed.Count == Coins.Count ? _summed : (Coins.Count, Coins.Sum())).Sum;

        public void Take(long amount) => Coins.Add(LastAmount = IsClosed ? throw new InvalidOperationException("It is closed.") : amount);

        public void Close()
        {
            Take(1);
            IsClosed = true;
        }

        public void Empty()
        {
            Coins.Clear();
            _summed = default;
        }

        public void Note(string text) => (_notes ??= []).Add(text);

        public long CountNotes() => _notes?.Count ?? 0;

        public Drawer With(Rounded rounded)
        {
            Coins.Add(rounded.Amount);
            var next = (Drawer)MemberwiseClone();
            next.Tips += 100;
            return next;
        }

        public void HandOver() => (_formerClerk, Clerk) = (Clerk ?? _formerClerk, "ada");

        public string Label(long amount) => _labels[amount] = $"{amount} {_currency ??= "EUR"}";
    }

    private sealed class Till(string id) : TransactionalActor<Drawer>(new Drawer())
    {
        private IActorRef? _saver;

        public override string PersistenceId => id;

        public Drawer Drawer => State;

        protected override IEqualityComparer<Drawer> SnapshotComparer =>
            EqualityComparer<Drawer>.Create((one, other) => (one!.Total, one.Tips) == (other!.Total, other.Tips));

        public void Reply(long? value = null) => Sender.Tell(value ?? State.Total + State.Tips);

        public void Tip() => TryChange(new PayIn("", 100), () => { }, out _);

        public void SaveAndReply(object snapshot)
        {
            _saver = Sender;
            SaveSnapshot(snapshot);
        }

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(Drawer state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Drawer Apply(Drawer state, object operation)
        {
            state.Tips += operation is PayIn tip ? tip.Amount : 0;
            return state;
        }

        protected override Drawer RestoreFormerSnapshot(object snapshot) =>
            snapshot is Counted counted ? new Drawer { Coins = counted.Coins } : (Drawer)snapshot;

        protected override Drawer ApplyFormerEvent(Drawer state, object formerEvent)
        {
            if (formerEvent is PayIn paid)
                state.Take(paid.Amount);
            if (formerEvent is "closed")
                state.Close();
            if (formerEvent is "handed over")
                state.HandOver();
            if (formerEvent is "signed")
                state.IsSigned = true;
            if (formerEvent is "emptied")
                state.Empty();
            if (formerEvent is Noted noted)
                state.Note(noted.Text);
            return formerEvent is Rounded rounded ? state.With(rounded) : state;
        }

        protected override void OnMessage(object message)
        {
            if (message is "tip")
                State.Tips += 100;
            if (message is PayIn unstored)
                State.Take(unstored.Amount);
            if (message is Action<Till, ICommandTurn> handler)
                RunCommand(turn => handler(this, turn));
            else if (message is ISnapshotResponse)
                _saver.Tell(message);
            else
                Reply();
        }
    }
}
