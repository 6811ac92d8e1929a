using System.Globalization;
using System.Text;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions.Postgres;
using CsCheck;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The statements that a participant sends to PostgreSQL.</summary>
[Collection(PostgresSpecs.Name)]
[Trait("Tier", "gate")]
public sealed class PreparedTransactionsSpec : IAsyncLifetime
{
    private readonly PostgresServer _server;
    private readonly string _database;
    private readonly NpgsqlDataSource _source;
    private readonly PreparedTransactions _prepared;

    public PreparedTransactionsSpec(PostgresServer server)
    {
        _server = server;
        _database = server.CreateDatabase();
        _source = NpgsqlDataSource.Create(server.ConnectionTo(_database));
        _prepared = new PreparedTransactions(_source, _source, "orders");
        server.Execute(_database, "CREATE TABLE t (x INT)");
    }

    [Fact(DisplayName = "Transaction names should be short, safe in SQL, and unique for each participant and id")]
    public void Names_should_be_short_safe_and_different() =>
        Gen.Select(Gen.String[1, 128], Gen.String[1, 128], Gen.String[1, 20], Gen.String[1, 20])
        .SampleSeeded((id, otherId, participant, otherParticipant) =>
        {
            var name = new PreparedTransactions(_source, _source, participant).NameOf(new(id));
            var other = new PreparedTransactions(_source, _source, otherParticipant).NameOf(new(otherId));

            Assert.InRange(Encoding.UTF8.GetByteCount(name), 1, 199);
            Assert.All(name, c => Assert.True(char.IsAsciiLetterOrDigit(c) || c is ':' or '-' or '_' or '.' or '#'));
            Assert.Equal((id, participant) == (otherId, otherParticipant), name == other);
        });

    [Fact(DisplayName = "Ids that look alike or are not valid UTF-16 should have different names")]
    public void Ids_that_look_alike_should_have_different_names()
    {
        string[] ids = ["a", "A", "a ", "a:b", "a_b", "a'b", "\ud800", "\udfff", "\ufffd", "a\0", "#"];

        Assert.Equal(ids.Length, ids.Select(id => _prepared.NameOf(new(id))).Distinct().Count());
    }

    [Fact(DisplayName = "The longest ids should be prepared, listed and committed")]
    public async Task The_longest_ids_should_be_prepared()
    {
        foreach (var id in new[] { new string('x', TransactionId.MaxLength), new string('ä', TransactionId.MaxLength) })
        {
            var name = _prepared.NameOf(new(id));
            Assert.Equal(new Preparation(null, MayBeLeft: true), await PrepareAsync(name));
            Assert.Equal([name], await _prepared.ListAsync(CancellationToken.None));
            Assert.True(await _prepared.EndAsync(name, Decision.Commit, CancellationToken.None));
        }

        Assert.Equal(2L, Count());
    }

    [Theory(DisplayName = "Ending a transaction that has already ended or was never prepared should have no effect")]
    [InlineData(Decision.Commit, 1)]
    [InlineData(Decision.Abort, 0)]
    public async Task To_end_it_twice_should_do_no_harm(Decision decision, long expected)
    {
        var name = _prepared.NameOf(new("twice"));
        await PrepareAsync(name);

        Assert.True(await _prepared.EndAsync(name, decision, CancellationToken.None));
        Assert.False(await _prepared.EndAsync(name, decision, CancellationToken.None));
        Assert.False(await _prepared.EndAsync(_prepared.NameOf(new("never")), decision, CancellationToken.None));

        Assert.Equal(expected, Count());
    }

    [Fact(DisplayName = "Transactions that other participants prepared, or that are in another database, should not be listed")]
    public async Task What_others_have_prepared_should_not_be_listed()
    {
        var elsewhere = _server.CreateDatabase();
        await using var source = NpgsqlDataSource.Create(_server.ConnectionTo(elsewhere));
        var (others, away) = (new PreparedTransactions(_source, _source, "stock"), new PreparedTransactions(source, source, "orders"));
        await others.BeginIncarnationAsync(CancellationToken.None);
        await away.BeginIncarnationAsync(CancellationToken.None);
        var (mine, theirs, far) = (_prepared.NameOf(new("1")), others.NameOf(new("1")), away.NameOf(new("2")));
        await PrepareAsync(mine);
        await PrepareAsync(theirs, others);
        Assert.Null((await away.PrepareAsync(far, _ => Task.FromResult<string?>(null), CancellationToken.None)).Refusal);
        _server.Execute(_database, "BEGIN; INSERT INTO t VALUES (1); PREPARE TRANSACTION 'akka-consensus:an operator''s'");

        Assert.Equal([mine], await _prepared.ListAsync(CancellationToken.None));
        Assert.Equal([theirs], await others.ListAsync(CancellationToken.None));
        Assert.Equal([far], await away.ListAsync(CancellationToken.None));

        Assert.True(await away.EndAsync(far, Decision.Abort, CancellationToken.None));
    }

    [Fact(DisplayName = "A refusal, or a cancellation before the prepare, should leave nothing prepared")]
    public async Task A_refusal_should_leave_nothing()
    {
        var name = _prepared.NameOf(new("refused"));
        using var cancelled = new CancellationTokenSource();

        Assert.Equal(new Preparation("no", MayBeLeft: false, AbortCause.Refused),
            await _prepared.PrepareAsync(name, _ => Task.FromResult<string?>("no"), CancellationToken.None));
        var late = await _prepared.PrepareAsync(name, async _ =>
        {
            await cancelled.CancelAsync();
            return null;
        }, cancelled.Token);

        Assert.NotNull(late.Refusal);
        Assert.False(late.MayBeLeft);
        Assert.Empty(await _prepared.ListAsync(CancellationToken.None));
    }

    [Fact(DisplayName = "An earlier incarnation's work should not be prepared once a new one has begun, even if it started before")]
    public async Task What_an_earlier_life_still_does_should_not_be_prepared()
    {
        var (isAtIt, goOn) = (new TaskCompletionSource(), new TaskCompletionSource());
        var late = _prepared.PrepareAsync(_prepared.NameOf(new("late")), async _ =>
        {
            isAtIt.SetResult();
            await goOn.Task;
            return null;
        }, CancellationToken.None);
        await isAtIt.Task;
        var next = new PreparedTransactions(_source, _source, "orders");

        await next.BeginIncarnationAsync(CancellationToken.None);
        var found = await next.ListAsync(CancellationToken.None);
        goOn.SetResult();

        Assert.NotNull((await late).Refusal);
        Assert.Equal("another life of this participant has begun", (await PrepareAsync(_prepared.NameOf(new("later")))).Refusal);
        Assert.Empty(found);
        Assert.Empty(await next.ListAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_culture_with_its_own_minus_sign_should_not_change_the_statements()
    {
        // The advisory lock of "orders" has a negative number.
        var swedish = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        swedish.NumberFormat.NegativeSign = "\u2212";
        CultureInfo.CurrentCulture = swedish;

        await _prepared.BeginIncarnationAsync(CancellationToken.None);

        Assert.Null((await PrepareAsync(_prepared.NameOf(new("in Sweden")))).Refusal);
    }

    [Fact(DisplayName = "Each incarnation should use its own names, so that a late statement cannot end a later one's transaction")]
    public async Task Each_life_should_have_names_of_its_own()
    {
        var id = new TransactionId("twice");
        var former = _prepared.NameOf(id);
        await PrepareAsync(former);
        var next = new PreparedTransactions(_source, _source, "orders");
        await next.BeginIncarnationAsync(CancellationToken.None);

        Assert.Equal(former, next.FindLatest(await next.ListAsync(CancellationToken.None), id));
        Assert.Null(next.FindLatest(await next.ListAsync(CancellationToken.None), new("another")));
        Assert.True(await next.EndAsync(former, Decision.Abort, CancellationToken.None));
        Assert.Null((await PrepareAsync(next.NameOf(id), next)).Refusal);
        Assert.False(await _prepared.EndAsync(former, Decision.Abort, CancellationToken.None));

        Assert.Equal([next.NameOf(id)], await next.ListAsync(CancellationToken.None));
    }

    [Fact(DisplayName = "FindLatest should prefer the latest incarnation's attempt, and treat a name without an incarnation as oldest")]
    public void The_latest_attempt_should_be_found()
    {
        var first = _prepared.NameOf(new("x"));
        var prefix = first[..(first.LastIndexOf(':', first.LastIndexOf(':') - 1) + 1)];

        Assert.Equal($"{prefix}10:x", _prepared.FindLatest([$"{prefix}9:x", $"{prefix}10:x", $"{prefix}x", $"{prefix}11:y"], new("x")));
        Assert.Equal($"{prefix}x", _prepared.FindLatest([$"{prefix}x"], new("x")));
    }

    [Theory(DisplayName = "An operation that switches role should be committed, and its deferred triggers should run in that role")]
    [InlineData("NOSUPERUSER", "SET LOCAL ROLE")]
    [InlineData("NOSUPERUSER", "SET ROLE")]
    [InlineData("SUPERUSER", "SET LOCAL SESSION AUTHORIZATION")]
    public async Task An_operation_that_takes_another_role_should_be_committed(string kind, string change)
    {
        var (user, tenant) = ($"User of {_database}", $"tenant_of_{_database}");
        _server.Execute(_database, $"""
            CREATE ROLE {tenant}; CREATE ROLE "{user}" LOGIN {kind} IN ROLE {tenant}; CREATE TABLE seen (who TEXT);
            GRANT ALL ON t, seen, akka_consensus_participant TO {tenant};
            CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO seen VALUES (current_user); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER seeing AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION see()
            """);
        await using var source = NpgsqlDataSource.Create($"{_server.ConnectionTo(_database)};Username={user}");
        var prepared = new PreparedTransactions(source, source, "tenants");
        await prepared.BeginIncarnationAsync(CancellationToken.None);
        var name = prepared.NameOf(new("1"));

        Assert.Null((await PrepareAsync(name, prepared, $"{change} {tenant}; INSERT INTO t VALUES (1)")).Refusal);
        Assert.True(await prepared.EndAsync(name, Decision.Commit, CancellationToken.None));

        Assert.Equal(tenant, _server.Execute(_database, "SELECT who FROM seen"));
    }

    public Task InitializeAsync() => _prepared.BeginIncarnationAsync(CancellationToken.None);

    /// <summary>Rolls back leftovers, because all specs share the server's limit of 64 prepared transactions.</summary>
    public async Task DisposeAsync()
    {
        foreach (var name in (string[])_server.Execute(_database,
            "SELECT coalesce(array_agg(gid), '{}') FROM pg_prepared_xacts WHERE database = current_database()")!)
            _server.Execute(_database, $"ROLLBACK PREPARED '{name.Replace("'", "''", StringComparison.Ordinal)}'");
        await _source.DisposeAsync();
    }

    private Task<Preparation> PrepareAsync(string name, PreparedTransactions? by = null, string sql = "INSERT INTO t VALUES (1)") =>
        (by ?? _prepared).PrepareAsync(name, async transaction =>
    {
        await using var command = transaction.Connection!.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
        return null;
    }, CancellationToken.None);

    private long Count() => (long)_server.Execute(_database, "SELECT count(*) FROM t")!;
}
