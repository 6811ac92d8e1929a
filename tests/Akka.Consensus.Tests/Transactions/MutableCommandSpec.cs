using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>No code outside Apply and ApplyFormerEvent can reach a mutable state.</summary>
public sealed class MutableCommandSpec : EntitySpec
{
    private static readonly PayIn One = new("", 1);

    // Each copy of the state that ApplyFormerEvent has seen.
    private readonly HashSet<Drawer> _copies = [];

    public MutableCommandSpec(TransactionNode node)
        : base(node) => Start(mayChangeInPlace: true);

    [Fact]
    public async Task State_should_throw_with_the_mutable_member_and_the_remedy()
    {
        var failure = await RunAsync<Exception>((till, _) => till.Reply(Record.Exception(() => till.Drawer) ?? (object)"no exception"));

        Assert.Matches("Till cannot use State, because Drawer.Coins is mutable.*ReadState", failure.Message);
    }

    [Fact]
    public async Task A_change_of_what_was_read_should_not_reach_the_state()
    {
        await RunAsync<long>((till, turn) =>
        {
            till.Read(drawer => drawer.Take(1));
            turn.Persist(One, _ =>
            {
                till.Read(drawer => drawer.Coins)[0].Amount += 100;
                till.Reply();
            });
        });

        Assert.Equal(1, await BalanceAsync());
    }

    [Fact]
    public async Task A_change_of_an_event_should_not_reach_the_state()
    {
        var seen = new List<long>();

        await RunAsync<long>((till, turn) => turn.PersistAll([new Coin { Amount = 1 }, new Coin { Amount = 10 }], coin =>
        {
            coin.Amount += 100;
            seen.Add(till.Total);
            if (seen.Count == 2)
                till.Reply();
        }));

        Assert.Equal([1, 11], seen);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Many_events_should_share_one_copy(bool isOneCall)
    {
        await RunAsync<long>((till, turn) =>
        {
            var left = 500;
            foreach (var batch in Enumerable.Repeat(One, left).Chunk(isOneCall ? left : 1))
            {
                turn.PersistAll(batch, _ =>
                {
                    if (--left == 0)
                        till.Reply();
                });
            }
        });

        Assert.Equal((500, 1), (await BalanceAsync(), _copies.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_event_that_fails_should_leave_no_half_effect_beside_pending_writes(bool changesFirst)
    {
        var total = await RunAsync<long>((till, turn) =>
        {
            if (changesFirst)
                till.Tip();
            turn.Persist(One, _ => { });
            Assert.Throws<OverflowException>(() => turn.PersistAll([new PayIn("", 10), new PayIn("", -1000)], _ => { }));
            turn.Persist(One, _ => till.Reply());
        });

        Assert.Equal(changesFirst ? 102 : 2, total);
    }

    [Fact]
    public async Task Each_callback_should_see_only_the_writes_up_to_its_own()
    {
        var seen = new List<long>();

        await RunAsync<long>((till, turn) =>
        {
            turn.Persist(One, _ => seen.Add(till.Total));
            till.Tip(0, () => seen.Add(till.Total));
            turn.Persist(One, _ => seen.Add(till.Total));
            till.Tip(100, () => seen.Add(till.Total));
            turn.PersistAll([One, One], _ => seen.Add(till.Total));
            turn.Persist(One, _ => till.Reply());
            seen.Add(till.Total);
        });

        Assert.Equal([0, 1, 1, 2, 102, 103, 104], seen);
    }

    [Fact]
    public async Task A_snapshot_for_the_former_class_should_lack_the_pending_events()
    {
        await RunAsync<SaveSnapshotSuccess>((till, turn) =>
        {
            turn.Persist(One, _ => till.SaveAndReply());
            turn.Persist(new PayIn("", 10), _ => { });
        });

        Assert.Equal(1, Assert.IsType<Drawer>((await LoadSnapshotAsync())?.Snapshot).Total);
    }

    [Fact]
    public async Task A_state_that_is_declared_never_to_change_should_be_read_without_a_copy()
    {
        await Node.CrashAsync(Actor);
        Start(mayChangeInPlace: false);

        Assert.True(await RunAsync<bool>((till, _) => till.Reply(till.Read(drawer => drawer) == till.Read(drawer => drawer))));
        await RunAsync<Exception>((till, _) => till.Reply(Record.Exception(() => till.Drawer) ?? (object)"no exception"));
    }

    private void Start(bool mayChangeInPlace) => Actor = System.ActorOf(Props.Create<Till>(Id, _copies, mayChangeInPlace), Id);

    private Task<T> RunAsync<T>(Action<Till, ICommandTurn> handler) => Actor.Ask<T>(handler, Patience);

    private sealed class Coin
    {
        public long Amount { get; set; }
    }

    private sealed class Drawer
    {
        public List<Coin> Coins { get; init; } = [];

        public long Total => Coins.Sum(coin => coin.Amount);

        public Drawer Take(long amount)
        {
            Coins.Add(new Coin { Amount = amount });
            return amount < 0 ? throw new OverflowException() : this;
        }
    }

    private sealed class Till(string id, HashSet<Drawer> copies, bool mayChangeInPlace) : TransactionalActor<Drawer>(new Drawer())
    {
        private IActorRef? _saver;

        public override string PersistenceId => id;

        public Drawer Drawer => State;

        public long Total => ReadState(drawer => drawer.Total);

        protected override bool MayChangeStateInPlace => mayChangeInPlace;

        public T Read<T>(Func<Drawer, T> read) => ReadState(read);

        public void Reply(object? value = null) => Sender.Tell(value ?? Total);

        public void Tip(long amount = 100, Action? done = null) => TryChange(new PayIn("", amount), done ?? (() => { }), out _);

        public void SaveAndReply()
        {
            _saver = Sender;
            SaveSnapshot(ReadState(drawer => drawer));
        }

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(Drawer state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override Drawer Apply(Drawer state, object operation) =>
            operation is PayIn { Amount: > 0 } tip ? state.Take(tip.Amount) : state;

        protected override Drawer ApplyFormerEvent(Drawer state, object formerEvent)
        {
            copies.Add(state);
            if (formerEvent is not Coin coin)
                return state.Take(((PayIn)formerEvent).Amount);
            state.Coins.Add(coin);
            return state;
        }

        protected override void OnMessage(object message)
        {
            if (message is Action<Till, ICommandTurn> handler)
                RunCommand(turn => handler(this, turn));
            else if (message is ISnapshotResponse)
                _saver.Tell(message);
            else
                Reply();
        }
    }
}
