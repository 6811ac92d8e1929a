using Akka.Configuration;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Tests.Seats;
using Akka.Consensus.Tests.Wires;
using Microsoft.Data.Sqlite;
using MySqlConnector;
using Xunit;

namespace Akka.Consensus.Tests.Migrations;

/// <summary>The store <c>plugin</c>, on any database.</summary>
public abstract class PluginImportSpec : ImportSpec
{
    private bool _hasOwnerFile = true;

    protected override string Settings => "journal.store = plugin";

    protected string SqliteFile => $"Data Source={Folder}/application.db;Pooling=false";

    private string OwnerFile => Path.Combine(VoterFolder, "journal.owner");

    [Fact]
    public void An_empty_directory_should_not_take_the_rows_of_its_id()
    {
        Directory.Delete(VoterFolder, recursive: true);
        _hasOwnerFile = false;

        Assert.Contains(OtherDirectory, Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_directory_should_not_take_the_rows_of_its_id()
    {
        File.WriteAllText(OwnerFile, new string('0', 32));

        Assert.Contains(OtherDirectory, Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_setting_that_was_removed_too_early_should_be_named() =>
        Assert.Contains("akka.consensus.journal.store = plugin", Refusal(settings: ""), StringComparison.Ordinal);

    [Fact]
    public void A_row_that_lacks_a_piece_should_be_refused()
    {
        Execute("DELETE FROM journal WHERE persistence_id LIKE '%/pieces' AND length(message) < 2000000");

        Assert.Contains("is damaged", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public Task A_new_id_should_bootstrap_no_second_group() => AssertNoSecondGroupAsync();

    protected override bool IsRetired() => _hasOwnerFile && !File.Exists(OwnerFile);

    protected override object?[] Content() => [.. base.Content(), Execute("SELECT sum(length(snapshot)) FROM snapshot")];
}

public sealed class SqlitePluginImportSpec : PluginImportSpec
{
    protected override Config Application => SqlPlugins.For("SQLite.MS", SqliteFile);

    private protected override ReleasedVoter Released => ReleasedVoter.PluginOnSqlite;

    [Fact]
    public async Task Rows_that_name_the_serializer_of_this_library_should_be_imported()
    {
        // Format 3 stored them so.
        Execute("UPDATE journal SET identifier = 2711, manifest = 'R1' WHERE persistence_id NOT LIKE '%/pieces'");

        await ContinueAsync(Settings, Application);
    }

    [Fact]
    public Task A_new_id_should_bootstrap_no_group_beside_seats()
    {
        Execute("DELETE FROM journal WHERE ordering > 1; UPDATE journal SET persistence_id = 'akka-consensus/default/#seats'");

        return AssertNoSecondGroupAsync();
    }

    [Theory]
    [InlineData("DELETE FROM journal WHERE persistence_id LIKE '%-proposer'")]
    [InlineData("UPDATE journal SET persistence_id = replace(persistence_id, 'default', 'default2')")]
    public async Task A_new_id_should_bootstrap_after_an_unfinished_bootstrap_or_beside_another_group(string change)
    {
        Execute(change);

        await using var voter = StartFounder();

        await voter.LockOnceAsync();
    }

    protected override object? Execute(string sql) => SqliteStatement.Execute(SqliteFile, sql);
}

[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresPluginImportSpec(PostgresServer server) : PluginImportSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override Config Application => SqlPlugins.For("PostgreSQL.15", $"{server.ConnectionTo(_database)};Pooling=false");

    private protected override ReleasedVoter Released => ReleasedVoter.PluginOnPostgres;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Execute(await File.ReadAllTextAsync(Path.Combine(Folder, "database.sql")));
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);
}

/// <summary>The plugin's rows are the same in each database, so these are copied from SQLite.</summary>
[Trait("Tier", "long")]
public sealed class MariaDbPluginImportSpec(MariaDbServer server) : PluginImportSpec, IClassFixture<MariaDbServer>
{
    private readonly string _connection = $"{server.CreateDatabaseWithTables()};Pooling=false";

    protected override Config Application => ConfigurationFactory
        .ParseString("akka.persistence { journal.sql.auto-initialize = off, snapshot-store.sql.auto-initialize = off }")
        .WithFallback(SqlPlugins.For("MySqlConnector", _connection));

    private protected override ReleasedVoter Released => ReleasedVoter.PluginOnSqlite;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Copy("journal", "ordering, created, deleted, persistence_id, sequence_number, message, manifest, identifier, writer_uuid");
        Copy("snapshot", "persistence_id, sequence_number, created, snapshot, manifest, serializer_id");
    }

    protected override object? Execute(string sql) => MySqlFamilyServer.Execute(_connection, sql);

    private void Copy(string table, string columns)
    {
        using var source = new SqliteConnection(SqliteFile);
        using var target = new MySqlConnection(_connection);
        source.Open();
        target.Open();
        using var select = new SqliteCommand($"SELECT {columns} FROM {table}", source);
        using var rows = select.ExecuteReader();
        while (rows.Read())
        {
            var marks = string.Join(',', Enumerable.Repeat('?', rows.FieldCount));
            using var insert = new MySqlCommand($"INSERT INTO {table} ({columns}) VALUES ({marks})", target);
            for (var i = 0; i < rows.FieldCount; i++)
                insert.Parameters.Add(new MySqlParameter { Value = rows.GetValue(i) });
            insert.ExecuteNonQuery();
        }
    }
}
