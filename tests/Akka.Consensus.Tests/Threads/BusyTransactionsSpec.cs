using Akka.Actor;
using Akka.Consensus.Client;
using Xunit;

namespace Akka.Consensus.Tests.Threads;

/// <summary>A flood of transactions keeps their actors busy. Here one busy actor is enough to stop a dispatcher of locks.</summary>
public sealed class BusyTransactionsSpec : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.With("dispatcher.threads = 1, state-dispatcher.threads = 1", voters: 1);

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Theory(DisplayName = "Locks should work while an actor of transactions keeps its thread")]
    [InlineData("/system/consensus/default-roles/coordinator/role")]
    [InlineData("/system/consensus/default-roles/commit-acceptor/role")]
    [InlineData("/system/consensus-requests")]
    public async Task Locks_should_not_need_a_thread_of_transactions(string path)
    {
        var node = _cluster.Node(0);
        _ = Requests.Get(node);
        var busy = await node.ActorSelection(path).ResolveOne(Patience);
        var receiver = new BlockingReceiver((ExtendedActorSystem)node);
        try
        {
            busy.Tell(new Identify(null), receiver);
            await receiver.Entered.Task.WaitAsync(Patience);

            var held = await ReplicatedLocks.Get(node).Get("meanwhile").AcquireAsync().WaitAsync(Patience);
            await held.ReleaseAsync().WaitAsync(Patience);
        }
        finally
        {
            receiver.Released.SetResult();
        }
    }

    /// <summary>Blocks the thread that sends to it.</summary>
    private sealed class BlockingReceiver(ExtendedActorSystem system) : MinimalActorRef
    {
        public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();

        public override ActorPath Path { get; } = system.Provider.TempPath();

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            Entered.SetResult();
            Released.Task.Wait();
        }
    }
}
