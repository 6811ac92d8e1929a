using Akka.Consensus.Tests.Journal;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A voter in the application's plugins, on PostgreSQL.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "long")]
public sealed class PostgresPluginSpec(PostgresServer server) : PluginVoterSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Provider => "PostgreSQL.15";

    protected override string Connection => server.ConnectionTo(_database);

    [Theory]
    [InlineData("UPDATE journal SET message = set_byte(message, 9, get_byte(message, 9) # 1)", "= 2")]
    [InlineData("DELETE FROM journal", "= 2")]
    public async Task A_voter_should_refuse_an_altered_or_missing_row(string change, string rows)
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();
        Execute($"{change} WHERE persistence_id = {Acceptor} AND sequence_number {rows}");

        await using var next = Voter();

        Assert.Contains("'akka.persistence.journal.sql' is damaged", await next.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_voter_whose_journal_has_lost_its_end_should_not_start()
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();
        Execute($"DELETE FROM journal WHERE persistence_id = {Acceptor} AND sequence_number > 2");

        Assert.Contains("'akka.persistence.journal.sql' is damaged", Refusal(() => Voter()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_that_does_not_sync_should_be_refused()
    {
        Execute($"ALTER DATABASE {_database} SET synchronous_commit = off");

        Assert.Contains("synchronous_commit is 'off'", Refusal(() => Voter()), StringComparison.Ordinal);
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);

    protected override void RefuseInserts(string table) => Execute($"ALTER TABLE {table} ADD CONSTRAINT refuse CHECK (false) NOT VALID");

    protected override void AllowInserts(string table) => Execute($"ALTER TABLE {table} DROP CONSTRAINT refuse");

    protected override void Close()
    {
        using var connection = new NpgsqlConnection(Connection);
        NpgsqlConnection.ClearPool(connection);
    }
}
