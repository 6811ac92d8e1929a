using Akka.Actor.Setup;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>What the start of a seat says about a database that it cannot use, and whether it keeps trying.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class SeatStartSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    private string Connection => server.ConnectionTo(_database);

    [Fact]
    public void A_missing_right_should_be_named_in_the_words_of_the_database_until_it_is_granted()
    {
        var user = $"{_database}_user";
        server.Execute(_database, $"CREATE USER {user}; REVOKE CREATE ON SCHEMA public FROM PUBLIC");
        using var database = DatabaseOf(SqlPlugins.For("PostgreSQL", $"{Connection};Username={user}"));

        Assert.Contains("permission denied for schema", Assert.Throws<IOException>(database.Prepare).Message, StringComparison.Ordinal);

        server.Execute(_database, $"GRANT CREATE ON SCHEMA public TO {user}");
        database.Prepare();

        server.Execute(_database, $"REVOKE CREATE ON SCHEMA public FROM {user}; REVOKE SELECT ON snapshot FROM {user}");
        Assert.Contains("denied for table snapshot", Assert.Throws<IOException>(database.Prepare).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("journal.sql.default.schema-name = sales", "journal plugin cannot be created (3F000: schema \"sales\" does not exist")]
    [InlineData("snapshot-store.sql.default.schema-name = sales", "snapshot plugin cannot be created (3F000: schema \"sales\"")]
    [InlineData("journal.sql.auto-initialize = off", "\"journal\" of the journal plugin does not exist")]
    [InlineData("snapshot-store.sql.auto-initialize = off", "\"snapshot\" of the snapshot plugin does not exist")]
    public void A_missing_schema_or_table_should_be_named_as_worth_a_retry(string setting, string words)
    {
        Configuration.Config changed = $"akka.persistence.{setting}";
        using var database = DatabaseOf(changed.WithFallback(SqlPlugins.For("PostgreSQL", Connection)));

        Assert.Contains(words, Assert.Throws<IOException>(database.Prepare).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("postgresql", "", "is 'postgresql'")]
    [InlineData("PostgreSQL", "Options=-c colour=red", "unrecognized configuration parameter \"colour\"")]
    [InlineData("PostgreSQL.15", "Options=-c work_mem=much", "invalid value for parameter \"work_mem\"")]
    [InlineData("PostgreSQL", "Target Session Attributes=primary", "only supported with multiple hosts")]
    public async Task A_wrong_provider_or_option_should_end_the_start(string provider, string option, string words)
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => StartAsync(provider, option));

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_database_should_be_explained_by_the_order_of_the_start()
    {
        var config = Configuration.ConfigurationFactory.ParseString($"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}")
            .WithFallback(SqlPlugins.For("PostgreSQL", server.ConnectionTo("missing"))).WithFallback(Consensus.DefaultConfig());

        var refusal = Assert.Throws<JournalException>(() =>
            SeatStart.Open(ConsensusSettings.Create(config), config, ActorSystemSetup.Empty, waitsForDatabase: () => false));

        Assert.Contains("database \"missing\" does not exist", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("before the host starts, and before it uses a lock", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_seat_should_accept_a_connection_string_with_several_lines()
    {
        await using var replica = await StartAsync("PostgreSQL.15", "\n  Timeout=20;\n  Minimum Pool Size=1\n");

        await replica.TokenAsync();
    }

    internal static SeatDatabase DatabaseOf(Configuration.Config config) =>
        new(config, ActorSystemSetup.Empty, new JournalSettings(JournalSettings.File, "", "", ""), "default");

    private Task<Replica> StartAsync(string provider, string option) =>
        Replica.StartAsync(akka => akka.WithSqlPersistence($"{Connection};{option}", provider), Folder, "seats.takeover-wait = 60s");
}
