using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Config;
using LinqToDB;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The statements beside the plugin, on any database.</summary>
public abstract class PluginDatabaseSpec
{
    protected const string Mapping = "default.journal { table-name = events, columns { persistence-id = who, sequence-number = nr } }";
    protected const string Table = "CREATE TABLE events (place BIGINT PRIMARY KEY, who VARCHAR(255), nr BIGINT)";

    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    protected abstract string Unreachable { get; }

    [Fact]
    public void A_table_without_the_unique_index_should_be_refused_with_a_statement_that_creates_it()
    {
        var database = Database();
        Assert.Contains("does not exist", Assert.Throws<IOException>(database.RequireTable).Message, StringComparison.Ordinal);
        Execute($"{Table}; CREATE UNIQUE INDEX wide ON events (who, nr, place); CREATE INDEX plain ON events (who, nr)");

        Execute(Refusal(database.RequireTable).Split("Create it: ")[1]);

        database.RequireTable();
        database.RequireDurable();
        Assert.Null(database.FindLossRisk());
    }

    [Fact]
    public void Rows_should_be_found_by_the_text_of_a_prefix()
    {
        var database = Database();
        Assert.False(database.HasRows("akka-consensus/"));

        Execute($"{Table}; INSERT INTO events VALUES (1, 'akka-consensus/a-b/#seats', 1), (2, 'akka-consensus/c_%/x', 1), (3, 'order', 1)");

        Assert.True(database.HasRows("akka-consensus/a-b/"));
        Assert.True(database.HasRows("akka-consensus/c_%/"));
        Assert.False(database.HasRows("akka-consensus/a_b/"));
        Assert.False(database.HasRows("akka-consensus/%/"));
    }

    [Fact]
    public void DataOptions_should_replace_the_connection_string()
    {
        Execute($"{Table}; INSERT INTO events VALUES (1, 'akka-consensus/a/x', 1)");
        var (options, several) = (new DataOptions().UseConnectionString(Provider, Connection), new MultiDataOptionsSetup());
        several.AddDataOptions("mine", options);
        var other = new DataOptionsSetup(new DataOptions().UseConnectionString(Provider, Unreachable));

        foreach (var setup in new[] { ActorSystemSetup.Create(new DataOptionsSetup(options)), ActorSystemSetup.Create(other, several) })
        {
            var database = PluginDatabase.Of($"plugin-id = mine, {Mapping}", isJournal: true, setup);
            database.RequireDurable();
            Assert.True(database.HasRows("akka-consensus/a/"));
        }
    }

    [Fact]
    public void A_database_that_cannot_be_reached_should_fail_each_statement()
    {
        var database = Database(Unreachable);
        Action[] calls =
        [
            database.RequireDurable, database.RequireTable, () => database.HasRows("akka-consensus/"),
            database.EnsureTable, () => database.FindLossRisk(),
        ];

        Assert.All(calls, call => Assert.DoesNotContain("secret", Assert.Throws<IOException>(call).ToString(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Password=a;secret=b")]
    [InlineData("Pwd=xyz;;secret;Port=1")]
    [InlineData("Port=1 Password=secret")]
    [InlineData("postgres://shop:secret@localhost/shop?sslmode=require")]
    public void An_invalid_connection_string_should_be_refused_without_quoting_a_password(string connection) =>
        Assert.DoesNotContain("secret", Assert.Throws<ConsensusConfigurationException>(Database(connection).RequireDurable).ToString(),
            StringComparison.Ordinal);

    [Fact]
    public void An_unknown_option_should_be_refused_by_name() => Assert.Contains("colour",
        Assert.Throws<ConsensusConfigurationException>(Database($"colour=red;{Connection};Password=secret").RequireDurable).Message,
        StringComparison.Ordinal);

    protected static string Refusal(Action check) => Assert.Throws<JournalException>(check).Message;

    protected abstract void Execute(string sql);

    private protected PluginDatabase Database(string? connection = null, string? provider = null, string settings = Mapping,
        bool assumeDurable = false) =>
        PluginDatabase.Of(ConfigurationFactory.ParseString(
            $"provider-name = \"{provider ?? Provider}\", connection-string = {Quoted(connection ?? Connection)}, {settings}"),
            isJournal: true, ActorSystemSetup.Empty, assumeDurable);

    /// <summary>Runs a query on a connection that a voter has opened for itself.</summary>
    private protected T OnOwnConnection<T>(string connection, Func<System.Data.Common.DbConnection, T> query)
    {
        using var link = new DatabaseLink(Database(connection).Connector, smallestPool: 0);
        return link.Use(query);
    }
}

public sealed class SqliteDatabaseSpec : PluginDatabaseSpec, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    protected override string Provider => "SQLite.MS";

    protected override string Connection => $"Data Source={Path.Combine(_folder, "application.db")};Pooling=false";

    // A folder cannot be opened as a file. A missing folder would be a mistake, and no outage.
    protected override string Unreachable => $"Data Source={_folder}";

    [Fact]
    public async Task Ten_starts_should_switch_one_file_to_WAL_together()
    {
        using var together = new Barrier(10);

        await Task.WhenAll(Enumerable.Range(0, together.ParticipantCount).Select(_ => Task.Factory.StartNew(() =>
        {
            together.SignalAndWait();
            Database().RequireDurable();
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Equal("wal", SqliteStatement.Execute(Connection, "PRAGMA journal_mode"));
    }

    [Fact]
    public void A_mapping_for_legacy_tables_should_be_followed()
    {
        Execute("CREATE TABLE event_journal (ordering INTEGER PRIMARY KEY, persistence_id, sequence_nr, "
            + "UNIQUE (sequence_nr, persistence_id))");

        Database(settings: "table-mapping = sqlite").RequireTable();
    }

    [Theory]
    [InlineData("Oracle")]
    [InlineData("SQLite.Classic")]
    public void An_unknown_provider_should_be_refused(string provider) => Assert.Contains($"is '{provider}'. A voter needs",
        Assert.Throws<ConsensusConfigurationException>(Database(provider: provider).RequireDurable).Message, StringComparison.Ordinal);

    [Fact]
    public void A_missing_driver_should_be_named() => Assert.Contains("Reference its package",
        Assert.Throws<ConsensusConfigurationException>(Database("Server=127.0.0.1,1", "SqlServer.2022").RequireDurable).Message,
        StringComparison.Ordinal);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    protected override void Execute(string sql) => SqliteStatement.Execute(Connection, sql);
}

[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresPluginDatabaseSpec(PostgresServer server) : PluginDatabaseSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Provider => "PostgreSQL";

    protected override string Connection => $"{server.ConnectionTo(_database)};Pooling=false";

    protected override string Unreachable { get; } = $"{server.ConnectionTo("absent", FreePorts.Take(1))};Password=secret";

    [Fact]
    public void A_database_that_does_not_sync_should_be_refused()
    {
        Execute($"ALTER DATABASE {_database} SET synchronous_commit = off");

        Assert.Contains("synchronous_commit is 'off'", Refusal(Database().RequireDurable), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unlogged_table_or_a_partial_index_should_be_refused_in_any_schema()
    {
        var database = Database(settings: $"default.schema-name = Shop, {Mapping}");
        Execute("""
            CREATE SCHEMA "Shop"; CREATE UNLOGGED TABLE "Shop".events (who TEXT, nr BIGINT);
            CREATE UNIQUE INDEX ON "Shop".events (who, nr) WHERE nr > 5
            """);

        Execute(Refusal(database.RequireTable).Split("Change that: ")[1]);
        Execute(Refusal(database.RequireTable).Split("Create it: ")[1]);

        database.RequireTable();
    }

    [Fact]
    public void The_voter_should_keep_the_options_and_hosts_of_the_application()
    {
        var given = $"{Connection};Host=127.0.0.1:{FreePorts.Take(1)},127.0.0.1;MinPoolSize=5;Options='-c statement_timeout=70s';";

        Assert.Equal("70s akka-consensus", OnOwnConnection(given,
            own => own.Query("SELECT concat_ws(' ', current_setting('statement_timeout'), current_setting('application_name'))")));
    }

    [Fact]
    public void The_voter_should_connect_through_a_unix_socket()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-socket-").FullName;
        var local = new PostgresLauncher(folder);
        local.Create("shared_buffers = 16MB", $"unix_socket_directories = '{folder.Replace(@"\", @"\\", StringComparison.Ordinal)}'");
        try
        {
            var own = OnOwnConnection($"Host={folder};Username=postgres", connection => connection.ConnectionString);

            Assert.DoesNotContain("Keepalive", own, StringComparison.Ordinal);
        }
        finally
        {
            local.Kill();
            Directory.Delete(folder, recursive: true);
        }
    }

    protected override void Execute(string sql) => server.Execute(_database, sql);
}

[Trait("Tier", "long")]
public sealed class MariaDbDatabaseSpec(MariaDbServer server) : PluginDatabaseSpec, IClassFixture<MariaDbServer>
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    protected override string Unreachable { get; } = $"Server=127.0.0.1;Port={FreePorts.Take(1)};User ID=root;Password=secret";

    [Theory]
    [InlineData("innodb_flush_log_at_trx_commit", 2, "innodb_flush_log_at_trx_commit is 2", true)]
    [InlineData("read_only", 1, "is read-only", false)]
    public void A_server_that_could_lose_a_commit_should_be_refused(string variable, int value, string reason, bool canBeVouchedFor)
    {
        Execute($"SET GLOBAL {variable} = {value}");
        var refusal = Record.Exception(Database().RequireDurable);
        var vouched = Record.Exception(Database(assumeDurable: true).RequireDurable);
        Execute($"SET GLOBAL {variable} = DEFAULT");

        Assert.Contains(reason, Assert.IsType<JournalException>(refusal).Message, StringComparison.Ordinal);
        Assert.Equal(canBeVouchedFor, vouched is null);
    }

    [Theory]
    [InlineData(0, 1, true)]
    [InlineData(100, 1, true)]
    [InlineData(0, 3, false)]
    public void A_binary_log_that_is_not_synced_should_be_a_risk_unless_InnoDB_syncs_the_commit(int binlog, int flush, bool isRisk)
    {
        Execute($"SET GLOBAL sync_binlog = {binlog}, GLOBAL innodb_flush_log_at_trx_commit = {flush}");
        var (risk, vouched) = (Database().FindLossRisk(), Database(assumeDurable: true).FindLossRisk());
        Execute("SET GLOBAL sync_binlog = 1, GLOBAL innodb_flush_log_at_trx_commit = 1");

        Assert.Equal(isRisk, risk?.Contains($"sync_binlog is {binlog}", StringComparison.Ordinal) == true);
        Assert.Null(vouched);
    }

    [Fact]
    public async Task A_server_whose_InnoDB_is_read_only_should_be_refused()
    {
        var reader = new MariaDbServer();
        try
        {
            await reader.InitializeAsync();
            var connection = reader.CreateDatabase();
            await reader.RestartAsync("--innodb-read-only");

            Assert.Contains("is read-only", Refusal(Database($"{connection};Pooling=false").RequireDurable), StringComparison.Ordinal);
        }
        finally
        {
            await reader.DisposeAsync();
        }
    }

    [Fact]
    public void A_table_without_transactions_should_be_refused()
    {
        Execute("CREATE TABLE events (who VARCHAR(200), nr BIGINT, UNIQUE (who, nr)) ENGINE = MyISAM");

        Execute(Refusal(Database().RequireTable).Split("Change it: ")[1]);

        Database().RequireTable();
    }

    protected override void Execute(string sql) => MariaDbServer.Execute(Connection, sql);
}
