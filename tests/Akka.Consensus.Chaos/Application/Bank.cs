using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Npgsql;

namespace Akka.Consensus.Chaos.Application;

/// <summary>An amount of zero only reads the account.</summary>
internal sealed record Deposit(Guid Transfer, long Amount);

/// <param name="Number">The account.</param>
/// <param name="Balance">The account's balance.</param>
/// <param name="Applied">The transfers that have changed it.</param>
/// <param name="IsHeld">Whether a transfer is in doubt.</param>
internal sealed record Statement(string Number, long Balance, Guid[] Applied, bool IsHeld = false);

/// <summary>Accounts that are sharded entities, a singleton or rows in PostgreSQL, and the callers that move money between them.</summary>
internal sealed class Bank(ActorSystem system)
{
    public const int Accounts = 100;
    public const long Initial = 1000;

    /// <summary>The account that is a singleton.</summary>
    public const string Treasury = "treasury";

    /// <summary>The timeout of a call.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly string Connection = ConnectionTo(Environment.CurrentDirectory);

    private readonly IActorRef _region = ActorRegistry.For(system).Get<Account>();
    private Task _background = Task.CompletedTask;
    private volatile bool _isClosed;

    private enum Submission
    {
        Commit,
        Execute,
        ExecuteWithId,
    }

    private bool IsUp => Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Up;

    /// <summary>The connection string for the database of a run's folder.</summary>
    public static string ConnectionTo(string folder) => $"Host={folder};Username=postgres";

    /// <param name="akka">The member.</param>
    /// <param name="connection">Null for the Unix socket.</param>
    public static void AddTo(AkkaConfigurationBuilder akka, string? connection)
    {
        var database = $"provider-name = PostgreSQL, connection-string = \"{connection ?? Connection}\"";

        // Only a lock timeout ends a deadlock between a row and an entity's key early.
        var table = NpgsqlDataSource.Create($"{connection ?? Connection};Options=-c lock_timeout=500ms");
        akka.AddHocon($$"""
            akka.consensus.transactions.snapshot-interval = 100
            akka.persistence {
              journal { plugin = "akka.persistence.journal.sql", sql { {{database}}, replay-filter.mode = off } }
              snapshot-store { plugin = "akka.persistence.snapshot-store.sql", sql { {{database}} } }

              # By default, an open circuit breaker would use up the time for a recovery.
              journal.sql.circuit-breaker.reset-timeout = 2s
            }
            """, HoconAddMode.Prepend)
            .AddHocon(Persistence.Sql.SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithActors((started, _) => started.ActorOf<JournalStarter>())
            .WithSingleton<Bank>(Treasury, ParticipantActor.Supervised(PropsOf(Treasury)))
            .WithPostgresParticipant<TableAccounts>(TableAccounts.Participant, table)
            .WithShardRegion<Account>("account", PropsOf, HashCodeMessageExtractor.Create(20, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData });
    }

    /// <summary>Transfers by these protocols, and passivates some accounts in the middle of it.</summary>
    public void Open(params CommitProtocol[] protocols)
    {
        _isClosed = false;
        _background = Task.WhenAll(protocols.SelectMany(protocol => new[]
        {
            RepeatAsync(TimeSpan.FromSeconds(1), () => Task.WhenAll(
                SubmitAsync(protocol, Transfer.Draw(Random.Shared), Submission.Commit),
                SubmitAsync(protocol, Transfer.Draw(Random.Shared), Submission.Execute),
                SubmitAsync(protocol, Transfer.DrawShared(), Submission.ExecuteWithId))),
            RepeatAsync(TimeSpan.FromSeconds(4), () => CancelAndRepeatAsync(protocol, Transfer.Draw(Random.Shared))),

            // One in three is an overdraft, so that its recipient misses an abort. A lookup of ExecuteAsync would wake the accounts.
            RepeatAsync(DormantAccount.StopsAfter, () => SubmitAsync(protocol,
                Transfer.Between(NewDormant(), NewDormant(), Random.Shared.Next(3) == 0 ? 2 * Initial : 1), Submission.Commit)),
        }));

        static string NewDormant() => $"{DormantAccount.Prefix}{Guid.NewGuid():N}";
    }

    /// <summary>Stops the transfers, waits for their outcomes, and then reads the accounts.</summary>
    public async Task AuditAsync(bool withDormant)
    {
        _isClosed = true;
        await _background;
        var asked = Enumerable.Range(0, Accounts).Select(id => _region.Ask<Statement>(new ShardingEnvelope($"{id}", "audit"), Patience))
            .Append(ActorRegistry.For(system).Get<Bank>().Ask<Statement>("audit", Patience));
        Statement[] accounts = [.. await Task.WhenAll(asked), .. await TableAccounts.ReadAsync(Connection)];
        new Audited(accounts, withDormant ? await ReadDormantAsync() : null).Write();
    }

    public Task LoadAsync(CommitProtocol protocol, int callers, int accounts, double until) =>
        Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (Record.Now < until)
            {
                var from = Random.Shared.Next(accounts);
                var to = (from + Random.Shared.Next(1, accounts)) % accounts;
                await SubmitAsync(protocol, Transfer.Between($"{from}", $"{to}", amount: 1), Submission.Execute);
            }
        }));

    /// <summary>Transfers from the other accounts to one that cannot start. The last call begins before <paramref name="until"/>.</summary>
    public void TransferToBroken(string account, double until)
    {
        _background = Task.WhenAll(_background, TransferAsync());

        async Task TransferAsync()
        {
            for (; Record.Now < until; await Task.Delay(TimeSpan.FromSeconds(2)))
            {
                var protocol = Random.Shared.Next(2) == 0 ? CommitProtocol.TwoPhase : CommitProtocol.PaxosCommit;
                var transfer = Transfer.Between($"{Random.Shared.Next(1, Accounts)}", account, amount: 1);
                if (IsUp)
                    await SubmitAsync(protocol, transfer, Random.Shared.GetItems(Enum.GetValues<Submission>(), 1)[0]);
            }
        }
    }

    /// <summary>Tries both directions in turn, because an account may be empty.</summary>
    public void TransferUntilCommitted(string one, string other, double until)
    {
        _background = Task.WhenAll(_background, TransferAsync());

        async Task TransferAsync()
        {
            for (var amount = 1; Record.Now < until; amount = -amount)
            {
                if (await SubmitAsync(CommitProtocol.PaxosCommit, Transfer.Between(one, other, amount), Submission.Execute))
                    return;
                await Task.Delay(TimeSpan.FromMilliseconds(200));
            }
        }
    }

    private static Props PropsOf(string id) => BrokenAccount.IsName(id) ? BrokenAccount.PropsOf(id)
        : id.StartsWith(DormantAccount.Prefix, StringComparison.Ordinal) ? Props.Create<DormantAccount>(id)
        : Props.Create<Account>(id);

    private async Task<Statement[]> ReadDormantAsync()
    {
        await using var database = NpgsqlDataSource.Create(Connection);
        await using var query = database.CreateCommand(
            $"SELECT array(SELECT DISTINCT (regexp_matches(persistence_id, '{DormantAccount.Prefix}.*'))[1] FROM journal)");
        return await Task.WhenAll(((string[])(await query.ExecuteScalarAsync())!).Select(id =>
        {
            var result = new TaskCompletionSource<Statement>(TaskCreationOptions.RunContinuationsAsynchronously);
            system.ActorOf(Props.Create<AccountReader>(id, result));
            return result.Task;
        }));
    }

    private async Task RepeatAsync(TimeSpan pause, Func<Task> transfer)
    {
        for (; !_isClosed; await Task.Delay(pause))
        {
            if (IsUp)
                await transfer();
        }
    }

    /// <summary>The repeat gives up while the cancelled call's attempt may still wait. No later call could explain a commit.</summary>
    private async Task CancelAndRepeatAsync(CommitProtocol protocol, Transfer transfer)
    {
        using var cancellation = new CancellationTokenSource(Moment());
        await SubmitAsync(protocol, transfer, Submission.ExecuteWithId, 4 * Patience, cancellation.Token);
        await SubmitAsync(protocol, transfer, Submission.ExecuteWithId, Moment(), CancellationToken.None);

        static TimeSpan Moment() => TimeSpan.FromMilliseconds(Random.Shared.Next(1, 50));
    }

    private Task<bool> SubmitAsync(CommitProtocol protocol, Transfer transfer, Submission how) =>
        SubmitAsync(protocol, transfer, how, Patience, CancellationToken.None);

    /// <returns>Whether the transfer is known to be committed.</returns>
    private async Task<bool> SubmitAsync(CommitProtocol protocol, Transfer transfer, Submission how, TimeSpan timeout,
        CancellationToken stop)
    {
        var transactions = AtomicCommit.Get(system);
        var id = how == Submission.Execute ? null : $"{transfer.Id}";
        var transaction = transactions.Begin(new TransactionOptions { Protocol = protocol, Id = id });
        var requested = new Requested(Guid.NewGuid(), transfer.Id, [.. transfer.Parts.Where(p => p.Amount != 0).Select(p => p.Account)]);
        requested.Write();
        try
        {
            foreach (var (account, amount) in transfer.Parts)
                Enlist(transaction, account, new Deposit(transfer.Id, amount));
            var outcome = how == Submission.Commit
                ? await transaction.CommitAsync(timeout, stop)
                : await transaction.ExecuteAsync(timeout, stop);
            while (outcome is InDoubt inDoubt)
                outcome = await transactions.ResolveAsync(inDoubt, Patience, stop);
            var versions = outcome is Committed commit && commit.HasResults()
                ? transfer.Parts.Index().ToDictionary(part => part.Item.Account, part => commit.ResultOf<int>(part.Index))
                : [];
            var name = outcome switch
            {
                Aborted { Kind: AbortKind.Conflict } when how != Submission.Commit => "a conflict",
                Aborted { Kind: AbortKind.Failed } failed when !requested.Writes.Any(BrokenAccount.IsName) =>
                    $"a failure ({failed.Reason})",
                Aborted { Kind: AbortKind.Overloaded } => Transferred.NotRun,
                _ => outcome.GetType().Name,
            };
            var hasTableFailed = outcome is Aborted { Kind: AbortKind.Failed, ParticipantIndex: { } index }
                && TableAccounts.Numbers.Contains(transfer.Parts[index].Account);
            new Transferred(requested.Call, name, requested.At, versions) { HasTableFailed = hasTableFailed }.Write();
            return outcome is Committed;
        }
        catch (ConsensusUnavailableException)
        {
            new Transferred(requested.Call, Transferred.NotRun, requested.At, []).Write();
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            new Transferred(requested.Call, Transferred.Cancelled, requested.At, []).Write();
        }

        return false;
    }

    private void Enlist(IAtomicTransaction transaction, string account, Deposit deposit)
    {
        if (account == Treasury)
            transaction.EnlistSingleton(Treasury, deposit);
        else if (TableAccounts.Numbers.Contains(account))
            transaction.EnlistSingleton(TableAccounts.Participant, new RowDeposit(account, deposit));
        else
            transaction.EnlistEntity(_region, account, deposit);
    }
}
