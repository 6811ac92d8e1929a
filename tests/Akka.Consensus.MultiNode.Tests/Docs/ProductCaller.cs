using Akka.Actor;
using Akka.Cluster.Sharding;
using Xunit;
using static Manual.Inventory;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>Sends one product bursts of commands that each add one item. None is repeated, and each must get the next number.</summary>
internal sealed class ProductCaller(IActorRef products, string id)
{
    public const int Burst = 4;

    // Leaves processor time for the nodes that start. There is no pause while the test waits for commands.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private int _accepted;
    private volatile int _awaited;
    private Task _sending = Task.CompletedTask;
    private volatile bool _isStopping;

    public string Id => id;

    public int Accepted => Volatile.Read(ref _accepted);

    public void Start()
    {
        _isStopping = false;
        _sending = Task.Run(SendAsync);
    }

    /// <summary>Completes when each command has its reply.</summary>
    public Task StopAsync()
    {
        _isStopping = true;
        return _sending;
    }

    public async Task UntilAcceptedAsync(int count)
    {
        _awaited = count;
        await UntilAsync(() => Accepted >= count || _sending.IsFaulted, () => $"{id} has accepted {Accepted} of {count} commands");
        if (_sending.IsFaulted)
            await _sending;
    }

    public async Task<int?> FindPortAsync() => ((ActorIdentity)await AskAsync(new Identify(id))).Subject!.Path.Address.Port;

    public Task<object> AskAsync(object message) => products.Ask<object>(new ShardingEnvelope(id, message), Patience);

    private async Task SendAsync()
    {
        while (!_isStopping)
        {
            var replies = await Task.WhenAll(Enumerable.Range(0, Burst).Select(_ => AskAsync(new Adjust(1))));
            Assert.Equal(Enumerable.Range(Accepted + 1, Burst), replies.Select(reply => Assert.IsType<Adjusted>(reply).Number).Order());
            Interlocked.Add(ref _accepted, Burst);
            if (Accepted >= _awaited)
                await Task.Delay(Pause);
        }
    }
}
