using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Inspection;
using Akka.Consensus.MultiNode.Tests.WebConsole;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>What the commands and the console show while the database of a participant does not respond.</summary>
[Trait("Tier", "gate")]
public sealed class SlowJournalSpec
{
    [Fact]
    public async Task The_cause_should_name_the_participant_that_cannot_store_its_vote()
    {
        const string Cause = "ledger waits for its journal to store its vote";
        const string Failure = "ledger cannot write to its journal. TimeoutException: The database is silent.";
        var settings = $$"""
            akka.persistence.journal.slow { class = "{{typeof(SlowJournal).AssemblyQualifiedName}}", circuit-breaker.call-timeout = 10m }
            akka.persistence.journal.plugin = akka.persistence.journal.slow
            """;
        await using var cluster = await ConsensusTestCluster.StartAsync(new()
        {
            Voters = 1,
            ConfigureAkka = (_, akka) => akka.AddHocon(settings, HoconAddMode.Prepend),
        });
        var node = cluster[cluster.Roles[0]];
        await using var site = await ConsoleSite.StartAsync(node);
        var ledger = node.System.ActorOf(Props.Create<Ledger>(), "ledger");
        Assert.IsType<Committed>(await OrderAsync());
        var blocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        SlowJournal.Blocked = blocked.Task;

        var order = OrderAsync();

        var address = Cluster.Cluster.Get(node.System).SelfAddress;
        await site.UntilShownAsync("transactions", Cause, $"{address.Host}:{address.Port}");
        await UntilAsync(async () =>
            (await new ConsensusCommands(node.Locks).RunAsync("transactions")).Any(line => line.EndsWith(Cause, StringComparison.Ordinal)));
        blocked.SetResult();
        Assert.IsType<Committed>(await order);

        // Now the attempt is aborted, and the call waits outside any attempt.
        using var giveUp = new CancellationTokenSource();
        SlowJournal.Blocked = Task.FromException(new TimeoutException("The database is silent."));
        order = OrderAsync(giveUp.Token);

        await site.UntilShownAsync("transactions", ">waiting<", Failure);
        await site.UntilShownAsync("", Failure);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => order);
        await UntilAsync(async () => !(await site.GetAsync("transactions")).Has(">waiting<"));

        Task<TransactionOutcome> OrderAsync(CancellationToken cancellation = default)
        {
            var transaction = AtomicCommit.Get(node.System).Begin(new() { Protocol = CommitProtocol.PaxosCommit });
            transaction.Enlist(ledger, "order");
            return transaction.ExecuteAsync(3 * Patience, cancellation);
        }
    }

    private sealed class SlowJournal : MemoryJournal
    {
        public static Task Blocked { get; set; } = Task.CompletedTask;

        protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
            CancellationToken cancellationToken)
        {
            await Blocked;
            return await base.WriteMessagesAsync(messages, cancellationToken);
        }
    }

    private sealed class Ledger() : TransactionalActor<int>(0)
    {
        public override string PersistenceId => "ledger";

        protected override IEnumerable<string> KeysOf(object operation) => ["count"];

        protected override Vote Check(int state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override int Apply(int state, object operation) => state + 1;

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
