using System.Collections.Concurrent;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>An application state machine on three voters, registered in HOCON.</summary>
public sealed class ReplicatedCounterSpec : IAsyncLifetime
{
    private const string Name = "counter";

    // Small enough that a restarted node must load its state from a snapshot.
    private readonly TestCluster _cluster = TestCluster.With(
        $"state-machines.{Name} = \"{typeof(Counter).FullName}, Akka.Consensus.Tests\", "
        + $"snapshot-interval = 100, log-tail = 10, trim-interval = 100, {TestCluster.QuickFailover}");

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "Each increment should be counted once while leaders are killed and restarted")]
    [Trait("Tier", "gate")]
    public async Task Each_increment_should_be_counted_once()
    {
        const int workers = 8;
        const int increments = 150;
        const int crashes = 3;
        var outside = _cluster.Outsider("akka.consensus.client.session-ttl = 5m");
        var counters = ReplicatedStateMachines.Get(outside);
        var answers = new ConcurrentQueue<long>();
        var milestones = Enumerable.Range(1, crashes).Select(_ => new TaskCompletionSource()).ToArray();
        async Task WorkAsync()
        {
            for (var i = 0; i < increments; i++)
            {
                answers.Enqueue(Counter.Read(await counters.ApplyAsync(Name, Counter.Write(1), Patience)));
                if (answers.Count * (crashes + 1) / (workers * increments) is var passed and > 0 && passed <= crashes)
                    milestones[passed - 1].TrySetResult();
            }
        }

        var work = Task.WhenAll(Enumerable.Range(0, workers).Select(_ => Task.Run(WorkAsync)));
        foreach (var milestone in milestones)
        {
            await await Task.WhenAny(milestone.Task, work);
            await _cluster.CrashAsync(await LeaderAsync());
        }

        await work;

        Assert.Equal(Enumerable.Range(1, workers * increments).Select(i => (long)i), answers.Order());
        foreach (var consistency in new[] { Consistency.Linearizable, Consistency.Eventual })
        {
            await UntilAsync(async () =>
                Counter.Read(await counters.QueryAsync(Name, default, consistency, Patience)) == answers.Count);
        }
    }

    [Fact(DisplayName = "A voter that lacks the state machine should vote, and leave its requests to the other voters")]
    public async Task A_voter_without_the_state_machine_should_vote()
    {
        var counters = ReplicatedStateMachines.Get(_cluster.Outsider("akka.consensus.client.session-ttl = 5m"));
        async Task<long> CountAsync() => Counter.Read(await counters.ApplyAsync(Name, Counter.Write(1), Patience));
        Assert.Equal(1, await CountAsync());
        var lacking = await LeaderAsync();

        await _cluster.CrashAsync(lacking, settings: TestCluster.QuickFailover);
        Assert.Equal(2, await CountAsync());

        // One of the remaining voters lacks the state machine, and may become leader first.
        await _cluster.CrashAsync(Enumerable.Range(0, 3).First(i => i != lacking));
        Assert.Equal(3, await CountAsync());
        Assert.False(Consensus.Get(_cluster.Node(lacking)).Failed.IsCompleted);
        await _cluster.CrashAsync(lacking);
    }

    private async Task<int> LeaderAsync()
    {
        var leader = "";
        await UntilAsync(async () =>
            (leader = (await ReplicatedLocks.Get(_cluster.Node(0)).GetStatusAsync(Patience)).Leader ?? "").Length > 0);
        return leader[^1] - '1';
    }
}
