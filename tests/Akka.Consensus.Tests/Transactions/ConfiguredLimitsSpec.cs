using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The limits below <c>akka.consensus.transactions</c> reach the callers and the participants.</summary>
public sealed class ConfiguredLimitsSpec
{
    private readonly ExternalResource _resource = new("limited");
    private IAtomicCommit _transactions = null!;
    private IActorRef _participant = null!;

    [Fact]
    public async Task A_full_id_memory_should_refuse_new_ids_and_keep_the_old_ones()
    {
        await using var cluster = await StartAsync("max-id-memory = 1KiB");

        var last = await FillIdMemoryAsync();

        AssertOverloaded("max-id-memory", last);
        Assert.IsType<Committed>(await Begin("0").FindOutcomeAsync(Patience));
    }

    [Fact]
    public async Task An_id_should_make_room_after_its_retention_and_still_be_recognized()
    {
        await using var cluster = await StartAsync("max-id-memory = 1KiB, id-retention = 100ms");

        await FillIdMemoryAsync();

        await UntilAsync(async () => await Begin("later").ExecuteAsync(Patience) is Committed);
        Assert.False(Assert.IsType<Committed>(await Begin("0").ExecuteAsync(Patience)).HasResults());
    }

    [Fact]
    public async Task A_call_beyond_the_running_and_the_waiting_ones_should_be_refused()
    {
        // One call runs for each participant. With this retry interval, it keeps its place for the whole test.
        await using var cluster = await StartAsync("max-concurrent = 4, max-waiting = 2, retry-interval = 5s, suspicion-timeout = 20s");
        _resource.Pause();

        var calls = Enumerable.Range(0, 4).Select(_ => Begin(id: null).ExecuteAsync(Patience)).ToList();

        AssertOverloaded("2 calls of this process are waiting", await await Task.WhenAny(calls));
        _resource.Resume();
        Assert.Equal(3, (await Task.WhenAll(calls)).Count(outcome => outcome is Committed));
    }

    [Fact]
    public async Task A_call_that_throws_should_give_up_its_place()
    {
        await using var cluster = await StartAsync("max-concurrent = 4, max-waiting = 2, retry-interval = 5s, suspicion-timeout = 20s");

        for (var i = 0; i < 3; i++)
            await Assert.ThrowsAsync<ArgumentException>(() => Begin(id: null, failures: 5).ExecuteAsync(Patience));

        Assert.IsType<Committed>(await Begin(id: null).ExecuteAsync(Patience));
    }

    private static void AssertOverloaded(string reason, TransactionOutcome outcome)
    {
        var aborted = Assert.IsType<Aborted>(outcome);
        Assert.Equal(AbortKind.Overloaded, aborted.Kind);
        Assert.Contains(reason, aborted.Reason, StringComparison.Ordinal);
    }

    private async Task<TransactionOutcome> FillIdMemoryAsync()
    {
        for (var i = 0; i < 25; i++)
            await Begin($"{i}").ExecuteAsync(Patience);
        return await Begin("last").ExecuteAsync(Patience);
    }

    private IAtomicTransaction Begin(string? id, int? failures = null)
    {
        var transaction = _transactions.Begin(new() { Id = id, Failures = failures });
        transaction.Enlist(_participant, "work");
        return transaction;
    }

    private async Task<ConsensusTestCluster> StartAsync(string settings)
    {
        var cluster = await ConsensusTestCluster.StartAsync(new()
        {
            Voters = 1,
            ConfigureAkka = (_, akka) => akka.AddHocon($"akka.consensus.transactions {{ {settings} }}", HoconAddMode.Prepend),
        });
        var system = cluster[cluster.Roles[0]].System;
        (_transactions, _participant) = (AtomicCommit.Get(system), system.ActorOf(_resource.Props));
        return cluster;
    }
}
