using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Tests.Wires;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Migrations;

/// <summary>The store <c>postgresql</c>.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresImportSpec(PostgresServer server) : ImportSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Settings => SettingsFor(server.ConnectionTo(_database));

    private protected override ReleasedVoter Released => ReleasedVoter.Postgres;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Execute(await File.ReadAllTextAsync(Path.Combine(Folder, "database.sql")));

        // As after a graceful stop. Otherwise each start would wait for the killed process.
        Execute("UPDATE public.akka_consensus_voter SET holder = NULL");
    }

    [Fact]
    public async Task A_holder_that_has_lost_its_connection_should_be_fenced()
    {
        Execute("UPDATE akka_consensus_voter SET holder = 'former'");

        await ContinueAsync(Settings, Application);

        Assert.Equal("replaced", Execute("SELECT holder FROM akka_consensus_voter"));
    }

    [Fact]
    public void A_database_that_a_running_voter_holds_should_be_refused()
    {
        using var holder = new NpgsqlConnection($"{server.ConnectionTo(_database)};Pooling=false");
        holder.Open();
        using var command = new NpgsqlCommand("SELECT pg_advisory_lock(1097548659)", holder);
        command.ExecuteNonQuery();

        Assert.Contains("in use by another process", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_directory_should_not_take_the_rows_of_its_id()
    {
        Directory.Delete(VoterFolder, recursive: true);

        Assert.Contains(OtherDirectory, Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void Another_voters_database_should_be_refused()
    {
        Execute("UPDATE akka_consensus_voter SET voter = 'default/node-2'");

        Assert.Contains("does not have the journal of the voter 'default/node-1'", Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_former_id_should_import_its_own_tables()
    {
        Execute("ALTER TABLE journal RENAME TO former_first_journal; ALTER TABLE snapshot RENAME TO former_first_snapshot;"
            + "UPDATE akka_consensus_voter SET voter = 'default/node-1~0000000b'");

        await ContinueAsync(Settings, Application);

        Assert.True(Execute("SELECT to_regclass('former_first_journal') IS NULL AND count(*) > 0 FROM former_first_moved_journal") is true);
    }

    [Fact]
    public async Task An_older_copy_of_the_directory_should_not_import_the_outdated_rows_again()
    {
        await ContinueAsync(Settings, Application);
        Directory.Delete(Folder, recursive: true);
        await Released.ExtractAsync(Folder);

        Assert.Contains("is outdated", Assert.Throws<JournalException>(() => ReleasedVoter.Start(Folder, Settings)).Message);
    }

    [Fact]
    public void A_copy_should_not_be_used_while_its_source_may_have_later_votes()
    {
        InterruptBeforeRetirement();

        Assert.Contains("was interrupted", Refusal(settings: ""), StringComparison.Ordinal);
    }

    [Fact]
    public Task A_new_id_should_bootstrap_no_second_group() => AssertNoSecondGroupAsync();

    [Fact]
    public void A_setting_that_was_removed_too_early_should_be_named() =>
        Assert.Contains("its former akka.consensus.journal.store", Refusal(settings: ""), StringComparison.Ordinal);

    [Fact]
    public void An_unreachable_database_should_be_named_without_its_password()
    {
        var settings = SettingsFor($"Host=127.0.0.1;Port={FreePorts.Take(1)};Database=voter1;Password=hidden");

        var refusal = Assert.Throws<JournalException>(() => ReleasedVoter.Start(Folder, settings)).ToString();

        Assert.Contains("/voter1' cannot be imported", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal, StringComparison.Ordinal);
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);

    protected override bool IsRetired() => Execute("SELECT voter LIKE 'moved %' FROM akka_consensus_voter") is true;

    private static string SettingsFor(string connection) => $"journal.store = postgresql, journal.connection-string = {Quoted(connection)}";
}
