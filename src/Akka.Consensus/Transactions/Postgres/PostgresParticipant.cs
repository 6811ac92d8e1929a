using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>Runs the statements of an operation. Without a refusal, the vote is yes.</summary>
internal delegate Task<(ParticipantRefusal? Refusal, object? Result)> SqlOperation(DbTransaction transaction, object operation,
    CancellationToken abort);

/// <summary>
/// A PostgreSQL database as a participant. Each operation runs in a database transaction, which is prepared (<c>PREPARE TRANSACTION</c>)
/// before the vote, and committed or rolled back after the decision. The server must allow prepared transactions: see
/// <see cref="CheckAsync"/>. With Akka.Hosting, start it with <c>WithPostgresParticipant</c>, which makes it a cluster singleton.
/// </summary>
/// <remarks>
/// <para>
/// A prepared transaction keeps its row locks until it ends, even if this process or the server crashes. So limit the time that operations
/// wait: with <c>lock_timeout</c> on the connections, a long wait becomes a no vote. Otherwise an operation waits, perhaps in a deadlock
/// across two databases, until its transaction is aborted. While the database is unavailable, decisions wait. Transactions that were
/// prepared without a vote are rolled back when the participant starts, and once a minute.
/// </para>
/// <para>
/// Run only one participant per persistence id at a time, and use each id only once per server. A new incarnation ends the sessions of the
/// earlier one, and rolls back what that prepared without a vote. It counts its incarnations in the table <c>akka_consensus_participant</c>
/// of the database. Create the table yourself (<c>participant TEXT PRIMARY KEY, life BIGINT NOT NULL</c>) if the connections' user may not
/// create tables. The participant does not vote until it has reached the database for the first time. Do not manually end an
/// <c>akka-consensus:...</c> transaction in <c>pg_prepared_xacts</c> while its participant may come back. A prepared transaction that is
/// missing, also after a failover or a restore of the database, is logged as an error and degrades health. If the journal is lost, its
/// transactions stay prepared until their commits arrive, and are reported.
/// </para>
/// <para>
/// Each connection must keep its session between statements. Connect directly to the server, or through a pooler that pools sessions
/// (PgBouncer's <c>pool_mode = session</c>, not <c>transaction</c>), and leave Npgsql's multiplexing off. If the session changes during an
/// operation, the participant votes no and says so. An operation may begin with <c>SET TRANSACTION ISOLATION LEVEL</c>, and may take
/// another role with <c>SET LOCAL ROLE</c>.
/// </para>
/// <para>Operations use up to 16 connections of the data source, and decisions up to 4. Tested with Npgsql on PostgreSQL 15.</para>
/// <para>A decision that has waited 250 ms for the pool also tries an extra connection, and closes it after its statements. While the
/// pool stays exhausted, the next ones do not wait, and reuse theirs. An extra connection has the data source's settings, password
/// provider and connection initializer. If the server refuses it, or if the data source is not an <c>NpgsqlDataSource</c> of Npgsql 8 to
/// 11, the participant warns, and the decision keeps waiting for the pool.</para>
/// <para>Replicate the database synchronously, or a failover can lose a prepared transaction. The participant cannot notice that loss after
/// it has sent <c>COMMIT PREPARED</c>, or if it restarts between the decision and that statement. So an asynchronous standby refuses the
/// first participant of a database, and later degrades health. With <c>fsync</c> off, it votes no. <c>AssumeDurable</c> waives both.</para>
/// </remarks>
[SuppressMessage("Design", "CA1001",
    Justification = "Nothing has a timer, or is waited for by its handle; and what is under way may outlive the actor.")]
public sealed partial class PostgresParticipant : ParticipantActor
{
    private const int MaxPreparing = 16;
    private const int MaxEnding = 4;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LogLimit _logLimit = LogLimit.Of(Context.System);
    private readonly DecisionConnections _decisions;
    private readonly SqlOperation _execute;
    private readonly PreparedTransactions _prepared;
    private readonly Dictionary<TransactionId, CancellationTokenSource> _preparing = [];
    private readonly Dictionary<TransactionId, string> _names = [];
    private readonly HashSet<string> _undoing = [];
    private readonly HashSet<string> _mustBePrepared = [];
    private readonly SemaphoreSlim _preparers = new(MaxPreparing);
    private readonly SemaphoreSlim _enders = new(MaxEnding);
    private readonly CancellationTokenSource _stopping = new();
    private readonly DatabaseWatch? _durability;
    private bool _hasBegun;

    /// <summary>Creates a participant. Use <see cref="Props"/> instead.</summary>
    public PostgresParticipant(string persistenceId, DbDataSource database,
        Func<DbTransaction, object, CancellationToken, Task<string?>> execute)
        : this(persistenceId, database, WithoutResult(execute))
    {
    }

    private PostgresParticipant(string persistenceId, DbDataSource database, SqlOperation execute)
    {
        PersistenceId = persistenceId;
        _decisions = new DecisionConnections(database, WarnOfExhaustedPool, TimeProvider.System);
        _execute = execute;
        _prepared = new PreparedTransactions(database, _decisions, persistenceId);
        OwnRecovery.State = _incarnations;
        if (DatabaseWatch.Applies(Context.System))
            _durability = new PostgresWatch(Context.System, _decisions, persistenceId, _stopping.Token);
    }

    /// <inheritdoc/>
    public override string PersistenceId { get; }

    /// <summary>
    /// Returns the Props of a participant that restarts if its journal fails: see <see cref="ParticipantActor.Supervised"/>.
    /// </summary>
    /// <remarks>
    /// With more than one replica, run these Props as a cluster singleton. If plain actors share a persistence id, only the one that
    /// started last can vote. If each has its own id, a repeat on another replica reaches another participant, and can take effect again.
    /// </remarks>
    /// <param name="persistenceId">The persistence id under which the journal stores its votes, and which marks its prepared transactions:
    /// unique, and the same after each restart.</param>
    /// <param name="database">The database: an <c>NpgsqlDataSource</c>. It must outlive the actor.</param>
    /// <param name="execute">Runs the statements of an operation in the given transaction. Returns null, or the reason for a no vote; an
    /// exception is a no vote too. It must neither commit nor roll back. Called on any thread, concurrently for several operations;
    /// cancelled when the transaction is aborted.</param>
    public static Props Props(string persistenceId, DbDataSource database,
        Func<DbTransaction, object, CancellationToken, Task<string?>> execute)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        ArgumentNullException.ThrowIfNull(database);
        ArgumentNullException.ThrowIfNull(execute);
        return Supervised(Akka.Actor.Props.Create(() => new PostgresParticipant(persistenceId, database, execute))
            .WithDeploy(Deploy.Local));
    }

    internal static Props PropsFor(string persistenceId, DbDataSource database, SqlOperation execute) =>
        Supervised(Akka.Actor.Props.CreateBy(new Producer(persistenceId, database, execute)).WithDeploy(Deploy.Local));

    /// <summary>
    /// Throws if the server's configuration prevents prepared transactions. Call it when the application starts. A participant on such a
    /// server logs the same as an error, and votes no.
    /// </summary>
    /// <param name="database">The database.</param>
    /// <param name="cancellationToken">Stops waiting for the database.</param>
    /// <exception cref="ConsensusConfigurationException"><c>max_prepared_transactions</c> is 0, which is PostgreSQL's default.</exception>
    /// <exception cref="DbException">The database cannot be reached.</exception>
    public static async Task CheckAsync(DbDataSource database, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(database);
        if (await PreparedTransactions.FindMisconfigurationAsync(database, cancellationToken).ConfigureAwait(false) is { } complaint)
            throw new ConsensusConfigurationException(complaint);
    }

    /// <inheritdoc/>
    protected override void Recovered(IReadOnlySet<TransactionId> known)
    {
        // A transaction that is in doubt now is decided and ended only later. So it must be prepared in the database, unless somebody else
        // has ended it.
        var inDoubt = Role.Branches.Where(b => b is { IsInDoubt: true, IsReadOnly: false }).Select(b => b.Transaction.Id).ToHashSet();
        InBackground(() => UntilDoneAsync("begin", async () =>
        {
            await RequireAcceptedDatabaseAsync().ConfigureAwait(false);
            await _prepared.BeginIncarnationAsync(_stopping.Token).ConfigureAwait(false);
            return (ErrorText: await PreparedTransactions.FindMisconfigurationAsync(_decisions, _stopping.Token).ConfigureAwait(false),
                Found: await _prepared.ListAsync(_stopping.Token).ConfigureAwait(false));
        }), begun => ConfirmJournal(begun.Found, () =>
        {
            if (begun.ErrorText is { } complaint)
                _log.Error("{0} cannot take part in any transaction: {1}.", PersistenceId, complaint);
            foreach (var id in known)
            {
                if (_prepared.FindLatest(begun.Found, id) is { } name)
                    _names.Add(id, name);
                else if (inDoubt.Contains(id))
                    ReportMissing(id.Value);
            }

            _mustBePrepared.UnionWith(_names.Where(name => inDoubt.Contains(name.Key)).Select(name => name.Value));
            Sweep(begun.Found);
            BeginIfClean();
            TakeDeferred();
        }));
    }

    /// <inheritdoc/>
    protected override void Prepare(TransactionId id, object operation)
    {
        if (!_hasBegun)
            return; // see BeginIfClean
        _durability?.RequireDurable();
        var name = _prepared.NameOf(id);
        if (_undoing.Contains(name) || _preparing.ContainsKey(id))
        {
            Reject(id, AbortCause.Conflict, "what was prepared for it before is being rolled back");
            return;
        }

        var abort = new CancellationTokenSource();
        _preparing.Add(id, abort);
        var branch = Role.Find(id)!;
        var (transaction, returnsResult) = (branch.Transaction, branch.Request is not null);
        InBackground(() => PrepareAsync(name, operation, transaction, returnsResult, abort.Token), done => OnPrepared(id, name, done));
    }

    /// <inheritdoc/>
    protected override void Finish(TransactionId id, object operation, Decision decision)
    {
        // BeginIfClean repeats this call only after a yes vote. Any other transaction has not reached the database, and is finished now.
        if (!_hasBegun && Role.Find(id) is { State: BranchState.Finishing })
            return;
        if (_preparing.TryGetValue(id, out var abort))
            _ = abort.CancelAsync(); // the decision can only be to abort: the attempt is rolled back when it ends
        else if (_names.TryGetValue(id, out var name))
        {
            End(name, decision, () =>
            {
                _names.Remove(id);
                Finished(id);
            });
        }
        else
            Finished(id); // it has already ended, or was never prepared
    }

    /// <inheritdoc/>
    protected override void OnMessage(object message)
    {
        if (message is SweepTime)
            Sweep();
        else
            Unhandled(message);
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        // Statements in progress may still take effect. The next incarnation finds what they leave behind.
        foreach (var abort in _preparing.Values)
            _ = abort.CancelAsync();
        _ = _stopping.CancelAsync();
        _decisions.Dispose();
        SetOrphans([]);
        base.PostStop();
    }

    private protected override bool FinishesByOperation => false;

    /// <summary>
    /// An answer to a probe would admit calls, which would hold the keys of other participants while
    /// this one cannot vote. Other queries need only the journal.
    /// </summary>
    private protected override bool Ignores(Core.IMessage message) => !_hasBegun && message is ReceiptQuery { IsProbe: true };

    /// <summary>It precedes the first incarnation, whose row would show that the database has been used.</summary>
    private async Task RequireAcceptedDatabaseAsync()
    {
        await (_durability?.CheckOnceAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        if (_durability?.FirstUseRefusal is { } refusal)
            throw new InvalidOperationException(refusal);
    }

    /// <summary>
    /// Begins when all earlier attempts without a vote are rolled back. If one outlived a new attempt at the same transaction, the next
    /// incarnation could take it for that attempt, and commit the transaction a second time.
    /// </summary>
    private void BeginIfClean()
    {
        if (_hasBegun || _undoing.Count > 0)
            return;
        _hasBegun = true;

        // Processes the calls that arrived before the database was reached. The role remembers those that still matter, within its limit of
        // active transactions. Decisions that are not yet durable follow later.
        var untold = Unfinished.Select(f => f.Transaction.Id).ToHashSet();
        foreach (var branch in Role.Branches.ToList())
        {
            var id = branch.Transaction.Id;
            if (branch.IsPreparing)
                Do(new PrepareBranch(branch.Transaction, branch.Operation));
            else if (branch is { State: BranchState.Finishing, Decision: { } decision } && !untold.Contains(id))
                Finish(id, ReadStored(branch.Operation), decision);
        }
    }

    private async Task<Preparation> PrepareAsync(string name, object operation, Transaction transaction, bool returnsResult,
        CancellationToken abort)
    {
        try
        {
            await _preparers.WaitAsync(abort).ConfigureAwait(false);
        }
        catch (OperationCanceledException cancelled)
        {
            return new Preparation(cancelled.Message, MayBeLeft: false);
        }

        (ParticipantRefusal? Refusal, Operation? Value) vote = default;
        try
        {
            var preparation = await _prepared.PrepareAsync(name, ExecuteAsync, abort).ConfigureAwait(false);
            var isRefused = preparation.Cause == AbortCause.Refused;
            if (isRefused && !vote.Refusal!.IsFinal)
                preparation = preparation with { Cause = AbortCause.Precondition };
            return isRefused || preparation.Refusal is null ? preparation with { Value = vote.Value } : preparation;
        }
        finally
        {
            _preparers.Release();
        }

        // The value is serialized before PREPARE TRANSACTION, so that a failure leaves nothing prepared.
        async Task<string?> ExecuteAsync(DbTransaction inDatabase)
        {
            var (refusal, result) = await _execute(inDatabase, operation, abort).ConfigureAwait(false);
            vote = (refusal, Wiring.WriteResult(transaction, refusal?.Value ?? (returnsResult ? result : null)));
            return refusal is null ? null : refusal.Reason ?? "";
        }
    }

    private void OnPrepared(TransactionId id, string name, Preparation preparation)
    {
        _preparing.Remove(id);
        var isAwaited = Role.Find(id) is { State: BranchState.Voting };
        if (isAwaited && preparation.Refusal is null)
        {
            _mustBePrepared.Add(name);
            _names[id] = name;
            Answer(id, Vote.Yes, reason: null, preparation.Value);
            return;
        }

        ReportIfDuplicate(preparation.HasSuccessor);
        if (preparation.MayBeLeft)
            Undo(name, () => Finished(id));
        if (isAwaited)
            Reject(id, preparation.Cause, preparation.Refusal, preparation.Value);
        else if (!preparation.MayBeLeft)
            Finished(id);

        // A former instance that was paused during its start has taken the database, but not the journal. A restart takes it back.
        if (preparation.Refusal == PreparedTransactions.Superseded && Role.StableName is not null)
            WhenDurable(() => throw new WorkFailedException(new InvalidOperationException(preparation.Refusal)));
    }

    /// <summary>
    /// A plain actor stops before it restarts, so a successor that it sees is a second actor. A singleton may be a former instance that was
    /// paused, which Akka stops.
    /// </summary>
    private void ReportIfDuplicate(bool hasSuccessor)
    {
        if (hasSuccessor && Role.StableName is null)
            Reports.ReportDuplicate();
    }

    /// <summary>Rolls back a prepared transaction that got no yes vote.</summary>
    private void Undo(string name, Action then)
    {
        _undoing.Add(name);
        End(name, Decision.Abort, () =>
        {
            _undoing.Remove(name);
            then();
        });
    }

    private void End(string name, Decision decision, Action then)
    {
        var mayBeLost = _mustBePrepared.Remove(name) && decision == Decision.Commit;

        // A retry finds nothing both after a lost response and after a failover. Only a check before the commit tells them apart.
        InBackground(() => UntilDoneAsync($"{(decision == Decision.Commit ? "commit" : "roll back")} '{name}'",
            () => _prepared.EndAsync(name, decision, _stopping.Token, mayBeLost ? isMissing => mayBeLost = isMissing : null)), wasThere =>
        {
            if (mayBeLost && !wasThere)
                ReportMissing(name);
            then();
        });
    }

    private void WarnOfExhaustedPool(string cause)
    {
        if (_logLimit.TryPass("exhausted pool", PersistenceId))
            _log.Warning("{0} is waiting for the application's pool, and cannot open an extra connection. Its commits may be delayed. "
                + "Leave a connection free on the server, and pass an NpgsqlDataSource of Npgsql 8 to 11. {1}", PersistenceId, cause);
    }

    private void ReportMissing(string transaction)
    {
        _log.Error("{0} voted yes in transaction {1}, but the database has no prepared transaction for it. It was lost in a failover or a "
            + "restore, or ended manually. If the transaction committed, its changes may be missing here. Check the data.",
            PersistenceId, transaction);
        Problems.Report($"The database of the participant {PersistenceId} has lost a prepared transaction, so a commit may be applied "
            + "only in part. The log names the transaction. Repair the data, and then restart this process.", degrades: true);
    }

    private void Sweep()
    {
        InBackground(() => UntilDoneAsync("list its prepared transactions", () => _prepared.ListAsync(_stopping.Token)), Sweep);
        InBackground(() => UntilDoneAsync("look for another instance", () => _prepared.HasSuccessorAsync(_stopping.Token)),
            ReportIfDuplicate);
    }

    /// <summary>Rolls back transactions that an earlier incarnation prepared without a vote: the journal does not know them.</summary>
    private void Sweep(IReadOnlyList<string> found)
    {
        var known = _names.Values.Concat(_preparing.Keys.Select(_prepared.NameOf)).Concat(_undoing);
        var unknown = found.Except(known).Where(name => _prepared.IncarnationOf(name) <= _prepared.Incarnation).ToList();
        SetOrphans([.. unknown.Where(name => !_incarnations.Contains(_prepared.IncarnationOf(name)))]);
        foreach (var name in unknown.Except(_orphans))
        {
            _log.Warning("{0} is rolling back '{1}', which a previous instance prepared but did not vote for.", PersistenceId, name);
            Undo(name, BeginIfClean);
        }

        Timers.StartSingleTimer(new SweepTime(), new SweepTime(), SweepInterval);
    }

    /// <summary>Retries an action with growing back-off until it succeeds, as long as this actor runs.</summary>
    private async Task<T> UntilDoneAsync<T>(string what, Func<Task<T>> action)
    {
        for (var wait = MinWait; ; wait = wait * 2 < MaxWait ? wait * 2 : MaxWait)
        {
            await _enders.WaitAsync(_stopping.Token).ConfigureAwait(false);
            try
            {
                return await action().ConfigureAwait(false);
            }
            catch (Exception away) when (!_stopping.IsCancellationRequested)
            {
                if (_logLimit.TryPass("failed statement", PersistenceId))
                    _log.Warning("{0} could not {1}, and will retry in {2} s: {3}", PersistenceId, what, wait.TotalSeconds, away.Message);
            }
            finally
            {
                _enders.Release();
            }

            await Task.Delay(wait, _stopping.Token).ConfigureAwait(false);
        }
    }

    private static SqlOperation WithoutResult(Func<DbTransaction, object, CancellationToken, Task<string?>> execute) =>
        async (transaction, operation, abort) =>
            (await execute(transaction, operation, abort).ConfigureAwait(false) is { } reason ? new(reason) : null, null);

    // Props.Create calls only public constructors.
    private sealed class Producer(string persistenceId, DbDataSource database, SqlOperation execute) : IIndirectActorProducer
    {
        public Type ActorType => typeof(PostgresParticipant);

        public ActorBase Produce() => new PostgresParticipant(persistenceId, database, execute);

        public void Release(ActorBase actor)
        {
        }
    }

    private sealed record SweepTime;
}
