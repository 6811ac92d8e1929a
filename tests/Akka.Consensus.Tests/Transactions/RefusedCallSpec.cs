using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Serialization;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What a call returns if it gets no turn, and what the process learns from a cancelled one.</summary>
public sealed class RefusedCallSpec : IAsyncLifetime
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);

    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ConsensusTestCluster _cluster = null!;
    private IAtomicCommit _transactions = null!;
    private IActorRef _participant = null!;
    private int _fencedQueries;

    public async Task InitializeAsync()
    {
        // One call runs for each participant. With this retry interval, it keeps its place for the whole test.
        const string Settings = "akka.consensus.transactions { max-concurrent = 4, retry-interval = 10s, suspicion-timeout = 40s }";
        _cluster = await ConsensusTestCluster.StartAsync(new()
        {
            Voters = 1,
            ConfigureAkka = (_, akka) => akka.AddHocon(Settings, HoconAddMode.Prepend),
        });
        var system = _cluster[_cluster.Roles[0]].System;
        (_transactions, _participant) = (AtomicCommit.Get(system), system.ActorOf(Props.Create<Hesitant>(this)));
        Assert.IsType<Committed>(await Begin("paid", "work").ExecuteAsync(Patience));
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_repeat_without_a_turn_should_return_the_first_outcome_and_write_nothing()
    {
        _ = Begin("blocking", "wait").ExecuteAsync(Patience);
        await _asked.Task.WaitAsync(Patience);

        Assert.True(Assert.IsType<Committed>(await Begin("paid", "work").ExecuteAsync(Short)).HasResults());
        Assert.Equal(AbortKind.Overloaded, Assert.IsType<Aborted>(await Begin("new", "work").ExecuteAsync(Short)).Kind);
        await Assert.ThrowsAsync<TransactionIdReusedException>(() => Begin("paid", "other work").ExecuteAsync(Short));
        Assert.Equal(0, _fencedQueries);
    }

    [Fact]
    public async Task A_vote_that_a_cancelled_call_has_missed_should_cause_a_probe_before_the_next_attempt()
    {
        using var cancellation = new CancellationTokenSource();
        var cancelled = Begin(id: null, "wait").ExecuteAsync(TimeSpan.FromSeconds(1), cancellation.Token);
        await Task.WhenAny(_asked.Task, cancelled);
        await cancellation.CancelAsync();

        Assert.IsType<Committed>(await Begin(id: null, "work").ExecuteAsync(Patience));

        Assert.NotEqual(0, _fencedQueries);
    }

    private IAtomicTransaction Begin(string? id, string operation)
    {
        var transaction = _transactions.Begin(new() { Id = id });
        transaction.Enlist(_participant, operation);
        return transaction;
    }

    /// <summary>Never votes on "wait".</summary>
    private sealed class Hesitant(RefusedCallSpec spec) : ParticipantActor
    {
        public override string PersistenceId => "hesitant";

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is Packet { Message: ReceiptQuery { IsFenced: true } })
                Interlocked.Increment(ref spec._fencedQueries);
            return base.AroundReceive(receive, message);
        }

        protected override void Prepare(TransactionId id, object operation)
        {
            if (operation is "wait")
                spec._asked.TrySetResult();
            else
                CastVote(id, Vote.Yes);
        }

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
