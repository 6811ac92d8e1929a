using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>
/// The specification of a conversion: handlers that follow the guide are never refused, and give the same replies and states as in a plain
/// persistent actor, whatever the type of the state.
/// </summary>
public sealed class ConversionSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static readonly object[] Purses = [new Purse(), new SharingPurse(0, []), new ArrayPurse([]), new ViewPurse([])];

    private static readonly Gen<object> Commands = Gen.Select(Gen.Int[1, 9].Array[0, 4], Gen.Enum<Batching>(), Gen.Int[0, 31],
        object (amounts, batching, habits) => new HabitualCommand(amounts, batching, (Habits)habits));

    private static readonly Gen<History> Histories = Gen.Select(
        Gen.Frequency((3, Commands), (1, Gen.Enum<Interlude>().Select(object (interlude) => interlude))).Array[3, 10],
        Gen.Bool, Gen.Int[0, Purses.Length - 1], (steps, isFirst, purse) => new History(steps, isFirst, Purses[purse]));

    private readonly RecordedLog _log = new(node.System);

    private enum Interlude
    {
        Restart,
        Transaction,
    }

    [Fact]
    public Task Sound_handlers_should_agree() => Histories.SampleSeededAsync(CompareAsync, iter: 30);

    [Fact]
    [Trait("Tier", "long")]
    public Task Sound_handlers_should_agree_in_many_histories() => Histories.SampleSeededAsync(CompareAsync, iter: 200);

    private async Task CompareAsync(History history)
    {
        var (type, isFirstDeployment) = (typeof(ConvertedWallet<>).MakeGenericType(history.Purse.GetType()), history.IsFirstDeployment);
        await using var plain = new Wallet(node, (id, observe) => Props.Create<PlainWallet>(id, observe));
        await using var converted = new Wallet(node, (id, observe) => Props.Create(type, id, observe, isFirstDeployment, history.Purse));
        foreach (var (hour, step) in history.Steps.Append(Interlude.Restart).Index())
        {
            if (step is HabitualCommand command)
            {
                var (expected, actual) = (plain.RunAsync(command, hour), converted.RunAsync(command, hour));
                Assert.Equal(await expected, await actual);
            }
            else if (step is Interlude.Transaction && !isFirstDeployment)
            {
                await plain.RunAsync(new HabitualCommand([3]), hour);
                await converted.CommitAsync(new Spent(hour, 3));
            }
            else
            {
                isFirstDeployment &= step is Interlude.Restart;
                await Task.WhenAll(plain.RestartAsync(), converted.RestartAsync());
            }

            Assert.Equal(await plain.DescribeAsync(), await converted.DescribeAsync());
        }

        Assert.Empty(ParticipantProblems.Of(node.System).Degrading);
        Assert.DoesNotContain(_log.Warnings, line => line.Contains("wallet", StringComparison.OrdinalIgnoreCase));
    }

    private sealed record History(object[] Steps, bool IsFirstDeployment, object Purse)
    {
        public override string ToString() => $"first deployment: {IsFirstDeployment}, {Purse.GetType().Name}\n{string.Join('\n', Steps)}";
    }

    /// <summary>Drives one actor of either class.</summary>
    private sealed class Wallet : IAsyncDisposable
    {
        private readonly Channel<object> _others = Channel.CreateUnbounded<object>();
        private readonly string _id = $"wallet-{Guid.NewGuid():N}";
        private readonly TransactionNode _node;
        private readonly Func<Props> _props;
        private IActorRef _actor;

        public Wallet(TransactionNode node, Func<string, Action<object>, Props> propsOf)
        {
            (_node, _props) = (node, () => propsOf(_id, message => _others.Writer.TryWrite(message)));
            _actor = node.System.ActorOf(_props(), _id);
        }

        public async Task<HabitualCommand.Response> RunAsync(HabitualCommand command, int hour)
        {
            var response = await _actor.Ask<HabitualCommand.Response>(new Action<IWallet>(wallet => command.Run(wallet, hour)), Patience);
            for (var i = 0; i < response.Snapshots; i++)
                Assert.IsType<SaveSnapshotSuccess>(await _others.Reader.ReadAsync().AsTask().WaitAsync(Patience));
            return response;
        }

        public async Task CommitAsync(Spent spent)
        {
            Assert.IsType<Committed>(await _node.CommitAsync((_actor, spent)));

            // A command waits for the transaction's last write.
            await RunAsync(new HabitualCommand([]), spent.Hour);
        }

        public Task<string> DescribeAsync() =>
            _actor.Ask<string>(new Action<IWallet>(wallet => wallet.Reply(wallet.Describe())), Patience);

        public async Task RestartAsync()
        {
            await _node.CrashAsync(_actor);
            _actor = _node.System.ActorOf(_props(), _id);
        }

        public async ValueTask DisposeAsync() => await _node.CrashAsync(_actor);
    }
}
