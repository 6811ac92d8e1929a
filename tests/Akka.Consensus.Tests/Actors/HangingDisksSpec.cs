using Akka.Consensus.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The journals of all voters hang for longer than their backlogs have room.</summary>
[Trait("Tier", "gate")]
[StartsEarly]
public sealed class HangingDisksSpec : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.With($"{TestCluster.QuickFailover}, max-backlog = 10");

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_held_lock_should_stay_held()
    {
        var locks = _cluster.Client("session-ttl = 10s");
        await using var held = await locks.Get("held").AcquireAsync(Patience);
        var repaired = new TaskCompletionSource();
        foreach (var node in Enumerable.Range(0, 3).Select(_cluster.Node))
            JournalExtension.Get(node).Journal.Thread.Post(repaired.Task.Wait);

        var failure = await Record.ExceptionAsync(async () => await locks.Get("other").AcquireAsync(TimeSpan.FromSeconds(15)));
        repaired.SetResult();

        Assert.IsType<ConsensusUnavailableException>(failure);
        await using var next = await locks.Get("next").AcquireAsync(Patience);
        Assert.False(held.Lost.IsCancellationRequested);
    }
}
