using Akka.Consensus.Core.Client;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The requests of one process arrive in one message, so a queue of eight refuses most of fifty.</summary>
public sealed class BusyLeader : IAsyncLifetime
{
    public TestCluster Cluster { get; } = TestCluster.With("max-pending = 8");

    public Task InitializeAsync() => Cluster.InitializeAsync();

    public Task DisposeAsync() => Cluster.DisposeAsync();
}

/// <summary>Overload, both in the client process and in the cluster.</summary>
public sealed class OverloadSpec(BusyLeader queue) : IClassFixture<BusyLeader>
{
    private readonly TestCluster _cluster = queue.Cluster;

    [Fact(DisplayName = "Requests that an overloaded leader refuses should be retried until all succeed")]
    public async Task What_an_overloaded_leader_refuses_should_be_asked_again()
    {
        var clients = new[] { _cluster.Client(), _cluster.Client(), _cluster.Client() };
        var turns = 0;

        await Task.WhenAll(clients.SelectMany((locks, client) => Enumerable.Range(0, 50).Select(async i =>
        {
            await using var held = await locks.Get($"overload/{client}/{i}").AcquireAsync(Patience);
            Interlocked.Increment(ref turns);
        })));

        Assert.Equal(150, turns);
    }

    [Fact(DisplayName = "Acquires beyond max-operations should be refused immediately, with the remedy, until one ends")]
    public async Task More_acquires_than_a_process_may_have_should_be_refused()
    {
        var locks = _cluster.Client("max-operations = 2");
        await using var first = await locks.Get("first").AcquireAsync(Patience);
        var second = await locks.Get("second").AcquireAsync(Patience);

        var refusal = await Assert.ThrowsAsync<ConsensusOverloadedException>(() => locks.Get("third").AcquireAsync(Patience));
        Assert.Contains("max-operations", refusal.Message, StringComparison.Ordinal);

        await second.DisposeAsync();
        await using var third = await locks.Get("third").AcquireAsync(Patience);
    }

    [Fact(DisplayName = "An acquire that would time out in a lock's queue should fail as it would have at its timeout")]
    public void An_early_failure_should_look_like_a_timeout()
    {
        var early = new NotAcquired(1, AcquireFailure.QueueTooLong);

        Assert.True(AcquireFailures.IsHeldByAnother(early));
        Assert.IsType<TimeoutException>(AcquireFailures.Of(early, "hot", Patience, new LockClientSettings(), CancellationToken.None));
    }

    [Fact(DisplayName = "Calls beyond the process's limits should be refused, even before any has reached the client actor")]
    public async Task More_calls_than_a_process_may_have_should_be_refused()
    {
        var nobody = _cluster.Client("contact-points = [\"akka.tcp://consensus@127.0.0.1:1\"], max-operations = 2, max-queries = 2");
        using var cancel = new CancellationTokenSource();
        var acquires = Enumerable.Range(0, 2).Select(i => nobody.Get($"{i}").AcquireAsync(cancellationToken: cancel.Token)).ToList();
        var questions = Enumerable.Range(0, 2).Select(_ => nobody.GetStatusAsync(Patience, cancel.Token)).ToList();

        var refused = nobody.Get("x").AcquireAsync(Patience);

        // To throw it would make a refusal too expensive for a flood.
        Assert.Null(Assert.IsType<ConsensusOverloadedException>(refused.Exception?.InnerException).StackTrace);
        var refusal = await Assert.ThrowsAsync<ConsensusOverloadedException>(() => nobody.GetStatusAsync(Patience));
        Assert.Contains("max-queries", refusal.Message, StringComparison.Ordinal);

        await cancel.CancelAsync();
        foreach (var call in acquires.Cast<Task>().Concat(questions))
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }
}
