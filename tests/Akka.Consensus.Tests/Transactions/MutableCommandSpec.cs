using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Commands that change a mutable state themselves, as their former class did.</summary>
public sealed class MutableCommandSpec : EntitySpec
{
    private static readonly PayIn One = new("", 1);

    public MutableCommandSpec(TransactionNode node)
        : base(node) => Actor = System.ActorOf(Props.Create<Till>(Id), Id);

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_handler_that_anticipates_its_event_should_fail_and_store_nothing(int earlier)
    {
        for (var i = 0; i < earlier; i++)
            await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply()));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync((till, turn) =>
        {
            till.Drawer.Coins.Add(1);
            turn.Persist(One, _ => till.Reply());
        }));

        Assert.Matches("changed Drawer.Coins itself before an event.*only in ApplyFormerEvent", failure.Message);
        Assert.Equal((earlier, earlier), (await BalanceAsync(), Node.CountEvents(Id)));
    }

    [Fact]
    public async Task A_change_before_the_command_should_fail_it_too()
    {
        await RunAsync((till, turn) => turn.Persist(One, _ => till.Reply()));

        await Assert.ThrowsAsync<InvalidOperationException>(() => Actor.Ask<long>(One, Patience));

        Assert.Equal(1, await BalanceAsync());
    }

    [Fact]
    public async Task An_event_without_an_effect_should_hide_no_change()
    {
        await RunAsync((till, turn) => turn.PersistAll<object>([One, "noted"], stored =>
        {
            if (stored is PayIn)
                till.Drawer.Coins.Add(1);
            else
                till.Reply();
        }));
        Assert.Equal(1, await BalanceAsync());

        await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync((till, turn) =>
        {
            till.Drawer.Coins.Add(1);
            turn.PersistAll<object>(["noted", One], _ => till.Reply());
        }));

        Assert.Equal(1, await BalanceAsync());
    }

    [Fact]
    public async Task A_change_between_two_events_should_fail_the_second()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync((till, turn) =>
        {
            turn.Persist("noted", _ => { });
            till.Drawer.Coins.Add(1);
            turn.Persist(One, _ => till.Reply());
        }));

        Assert.Equal(0, await BalanceAsync());
    }

    [Fact]
    public async Task A_handler_that_catches_that_failure_should_have_its_former_state()
    {
        var total = await RunAsync((till, turn) =>
        {
            till.Drawer.Coins.Add(1);
            Record.Exception(() => turn.Persist(One, _ => { }));
            till.Reply();
        });

        Assert.Equal((0, 0), (total, Node.CountEvents(Id)));
    }

    [Fact]
    public async Task The_change_of_a_callback_should_reach_neither_the_next_command_nor_a_snapshot()
    {
        var log = new RecordedLog(System);
        foreach (var saves in new[] { false, true, false })
        {
            await Actor.Ask<long>("visit", Patience);
            await RunAsync((till, turn) => turn.Persist(One, _ =>
            {
                till.Drawer.Coins.Add(1);
                if (saves)
                    till.SaveSnapshot(till.Drawer);
                till.Reply();
            }));
        }

        Assert.Equal(3, await BalanceAsync());
        await RestartAsync<Till>();
        Assert.Equal(3, await BalanceAsync());
        await log.FirstAsync<Warning>("The change is undone");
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

    private sealed class Drawer
    {
        [NonSerialized]
        private int _visits;
        private readonly Dictionary<long, string> _labels = [];
        private string? _currency;
        private (int Count, long Sum) _summed;

        public List<long> Coins { get; } = [];

        public long Tips { get; set; }

        public long LastAmount { get; set; }

        public int Visits { get => _visits; set => _visits = value; }

        public long Total => (_summed = _summed.Count == Coins.Count ? _summed : (Coins.Count, Coins.Sum())).Sum;

        public string Label(long amount) => _labels[amount] = $"{amount} {_currency ??= "EUR"}";
    }

    private sealed class Till(string id) : TransactionalActor<Drawer>(new Drawer())
    {
        public override string PersistenceId => id;

        public Drawer Drawer => State;

        public void Reply() => Sender.Tell(State.Total + State.Tips);

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(Drawer state, object operation, out string? reason) => throw new NotSupportedException();

        protected override Drawer Apply(Drawer state, object operation) => throw new NotSupportedException();

        protected override Drawer RestoreFormerSnapshot(object snapshot) => (Drawer)snapshot;

        protected override Drawer ApplyFormerEvent(Drawer state, object formerEvent)
        {
            if (formerEvent is PayIn paid)
                state.Coins.Add(state.LastAmount = paid.Amount);
            return state;
        }

        protected override void OnMessage(object message)
        {
            if (message is "visit")
                State.Visits++;
            if (message is "tip")
                State.Tips += 100;
            if (message is PayIn early)
                State.Coins.Add(early.Amount);
            if (message is PayIn)
                RunCommand(turn => turn.Persist(message, _ => Reply()));
            else if (message is Action<Till, ICommandTurn> handler)
                RunCommand(turn => handler(this, turn));
            else if (message is not ISnapshotResponse)
                Reply();
        }
    }
}
