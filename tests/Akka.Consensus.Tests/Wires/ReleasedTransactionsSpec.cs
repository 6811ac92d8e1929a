using System.IO.Compression;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence.Sql;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>Transactions that earlier releases left in doubt are completed, and their ids are recognized.</summary>
/// <remarks>
/// 2050193e wrote format-4-transactions.zip, which is never written again. A sole voter ran this spec's region with a snapshot interval
/// of 7, and was killed. Each transaction deposits a power of ten into both "ada" and "bob", and the deposit of 1 is finished. The accounts
/// dropped messages in <c>AroundReceive</c>: "ada" the decisions of the committed transactions, and "bob" all of the undecided ones.
/// So "ada" is in doubt about these eight:
/// <code>
///                    two-phase commit         Paxos Commit
///                    committed  undecided     committed  undecided
/// in its snapshot    10^1       10^2          10^3       10^4
/// in later events    10^5       10^6          10^7       10^8
/// </code>
/// 991669fe wrote format-4-requests.zip in the same way, by <c>ExecuteAsync</c> with the ids "pay-AMOUNT". In addition, "ada" has refused
/// -1 before its snapshot and -2 after it, and the deposit of 10^9 is finished after it.
/// </remarks>
public sealed class ReleasedTransactionsSpec : TestBed
{
    [Theory]
    [InlineData("format-4-transactions.zip", 10_101_011, false)]
    [InlineData("format-4-requests.zip", 1_010_101_011, true)]
    public async Task The_committed_transactions_should_be_applied_once_and_the_undecided_ones_aborted(string file, long sum, bool hasIds)
    {
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released", file), Folder);
        var database = $"provider-name = SQLite.MS, connection-string = {Quoted($"Data Source={Folder}/application.db;Pooling=false")}";
        var application = ConfigurationFactory.ParseString($$"""
            akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
            akka.persistence {
              journal { plugin = akka.persistence.journal.sql, sql { {{database}}, replay-filter.mode = off } }
              snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { {{database}} } }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var voter = new SoleVoter(Path.Combine(Folder, "voter"), further: application);
            await voter.LockOnceAsync();
            var accounts = await ClusterSharding.Get(voter.System).StartAsync("account", id => Props.Create<Account>(id),
                ClusterShardingSettings.Create(voter.System), HashCodeMessageExtractor.Create(1, _ => null));

            if (hasIds)
                await RepeatRequestsAsync(AtomicCommit.Get(voter.System), accounts);
            foreach (var id in new[] { "ada", "bob" })
            {
                await UntilAsync(async () => !await accounts.Ask<bool>(new ShardingEnvelope(id, "is held"), Patience));
                await UntilAsync(() => ActiveTransactions.Get(voter.System).List().Count == 0);
                Assert.Equal(sum, await accounts.Ask<long>(new ShardingEnvelope(id, "balance"), Patience));
            }
        }
    }

    private static async Task RepeatRequestsAsync(IAtomicCommit commit, IActorRef accounts)
    {
        foreach (var amount in new long[] { -2, -1, 1, 10, 1_000, 100_000, 10_000_000, 1_000_000_000 })
        {
            var repeat = commit.Begin(new TransactionOptions { Id = $"pay-{amount}" });
            repeat.EnlistEntity(accounts, "ada", amount);
            repeat.EnlistEntity(accounts, "bob", amount);
            var outcome = await repeat.ExecuteAsync(Patience);
            if (amount < 0)
                Assert.Equal(new Aborted("negative"), outcome);
            else
                Assert.Equal($"ada got {amount}", Assert.IsType<Committed>(outcome).ResultOf<string>("ada"));
        }
    }

    private sealed class Account(string id) : TransactionalActor<long>(0)
    {
        public override string PersistenceId => $"account-{id}";

        private bool IsHeld => Enumerable.Range(0, 9).Any(zeros => HolderOf("1" + new string('0', zeros)) is not null);

        protected override IEnumerable<string> KeysOf(object operation) => [$"{operation}"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + (long)operation;

        private protected override bool AwaitsVotes(object message) => message is not "is held";

        protected override void OnMessage(object message) => Sender.Tell(message is "is held" ? IsHeld : State);
    }
}
