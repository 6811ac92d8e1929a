using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using CsCheck;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>
/// The specification of a conversion: the same handlers give the same replies and states as in a plain persistent actor.
/// <see cref="HabitualCommand.Difference"/> names the exceptions.
/// </summary>
public sealed class ConversionSpec(TransactionNode node) : IClassFixture<TransactionNode>, IDisposable
{
    private static readonly Gen<HabitualCommand> Commands = Gen.Select(Gen.Int[1, 9].Array[0, 3], Gen.Enum<Applier>(), Gen.Enum<Batching>(),
        Gen.Int[0, 63], Gen.Int[0, 63], (amounts, applier, batching, some, others) =>
            new HabitualCommand(amounts, applier, batching, (Habits)(some & others)));

    private readonly RecordedLog _log = new(node.System);

    private enum Interlude
    {
        Restart,
        Transaction,
        Sweep,
    }

    private List<string> Warnings => [.. _log.Warnings.Where(line => line.StartsWith(nameof(ConvertedWallet), StringComparison.Ordinal))];

    [Fact]
    public Task Handlers_with_any_habits_should_agree() => CompareHabitsAsync(iter: 40);

    [Fact]
    [Trait("Tier", "long")]
    public Task Handlers_with_any_habits_should_agree_in_many_histories() => CompareHabitsAsync(iter: 400);

    [Fact]
    public Task Handlers_that_follow_the_guide_should_agree_without_a_warning() =>
        Histories(command => command.IsClean, Interlude.Restart, Interlude.Transaction).SampleSeededAsync(async history =>
        {
            await CompareAsync(history);

            Assert.Empty(Warnings);
        }, iter: 5);

    [Fact]
    public Task A_handler_that_cannot_agree_should_succeed_with_a_warning() =>
        Gen.Select(Commands.Where(command => command.Difference is not null), Gen.Bool, Gen.Bool).SampleSeededAsync(async drawn =>
        {
            var (command, isFirstDeployment, appliesInPlace) = drawn;
            await using var converted = Convert(isFirstDeployment, appliesInPlace);
            await converted.RunAsync(new HabitualCommand([1], default, default, default), hour: 0);

            await converted.RunAsync(command, hour: 2);

            await converted.DescribeAsync(hour: 2);
            Assert.True(Warnings is [_, ..], command.Difference);
        }, iter: 40);

    public void Dispose() => ForgetWarnings();

    /// <summary>A process warns only once, and all histories share one.</summary>
    private void ForgetWarnings()
    {
        Warnings.ForEach(ParticipantProblems.Of(node.System).Resolve);
        _log.Events.Clear();
    }

    private static Gen<History> Histories(Func<HabitualCommand, bool> isChosen, params Interlude[] interludes)
    {
        var steps = Gen.Frequency((3, Commands.Where(isChosen).Select(command => (object)command)),
            (1, Gen.Int[0, interludes.Length - 1].Select(i => (object)interludes[i])));
        return Gen.Select(steps.Array[3, 10], Gen.Bool, Gen.Bool, (script, isFirst, isInPlace) => new History(script, isFirst, isInPlace));
    }

    private Task CompareHabitsAsync(int iter) =>
        Histories(command => command.Difference is null, Enum.GetValues<Interlude>()).SampleSeededAsync(async history =>
        {
            await CompareAsync(history);

            // One for the repeats, and one for all other changes.
            Assert.InRange(Warnings.Count, 0, 2);
        }, iter);

    private async Task CompareAsync(History history)
    {
        await using var plain = new Wallet(node, (id, observe) => Props.Create<PlainWallet>(id, observe));
        await using var converted = Convert(history.IsFirstDeployment, history.AppliesInPlace);
        foreach (var (hour, step) in history.Steps.Append(Interlude.Restart).Index())
        {
            switch (step)
            {
                case HabitualCommand command:
                    var (expected, actual) = (plain.RunAsync(command, hour), converted.RunAsync(command, hour));
                    Assert.Equal(await expected, await actual);
                    break;
                case Interlude.Restart:
                    await Task.WhenAll(plain.RestartAsync(), converted.RestartAsync());
                    break;
                case Interlude.Transaction:
                    await plain.RunAsync(new HabitualCommand([3], default, default, default), hour);
                    await converted.CommitAsync(new Spent(hour, "article-0", 3));
                    break;
                default:
                    Array.ForEach([plain, converted], wallet => wallet.Tell(actor => actor.Purse.DropExpired(hour)));
                    break;
            }

            Assert.Equal(await plain.DescribeAsync(hour), await converted.DescribeAsync(hour));
        }
    }

    private Wallet Convert(bool isFirstDeployment, bool appliesInPlace)
    {
        ForgetWarnings();
        return new Wallet(node, (id, observe) => Props.Create<ConvertedWallet>(id, observe, isFirstDeployment, appliesInPlace));
    }

    private sealed record History(object[] Steps, bool IsFirstDeployment, bool AppliesInPlace)
    {
        public override string ToString() =>
            $"first deployment: {IsFirstDeployment}, in place: {AppliesInPlace}\n{string.Join('\n', Steps)}";
    }

    /// <summary>Drives one actor of either class.</summary>
    private sealed class Wallet : IAsyncDisposable
    {
        private readonly Channel<object> _others = Channel.CreateUnbounded<object>();
        private readonly string _id = $"wallet-{Guid.NewGuid():N}";
        private readonly TransactionNode _node;
        private readonly Props _props;
        private IActorRef _actor;

        public Wallet(TransactionNode node, Func<string, Action<object>, Props> propsOf)
        {
            (_node, _props) = (node, propsOf(_id, message => _others.Writer.TryWrite(message)));
            _actor = node.System.ActorOf(_props, _id);
        }

        public void Tell(Action<IWallet> action) => _actor.Tell(action);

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
            await RunAsync(new HabitualCommand([], default, default, default), spent.Hour);
        }

        public Task<string> DescribeAsync(int hour) =>
            _actor.Ask<string>(new Action<IWallet>(wallet => wallet.Reply(wallet.Purse.Describe(hour))), Patience);

        public async Task RestartAsync()
        {
            await _node.CrashAsync(_actor);
            _actor = _node.System.ActorOf(_props, _id);
        }

        public async ValueTask DisposeAsync() => await _node.CrashAsync(_actor);
    }
}
