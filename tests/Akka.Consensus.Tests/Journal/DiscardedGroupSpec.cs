using Akka.Configuration;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The manual's way to begin again with the store <c>plugin</c>.</summary>
[Trait("Tier", "long")]
public sealed class DiscardedGroupSpec : TestBed
{
    private string Connection => $"Data Source={Path.Combine(Folder, "application.db")};Pooling=false";

    [Fact]
    public async Task A_former_id_should_begin_a_new_group_in_delete_compatibility_mode_once_three_tables_are_cleared()
    {
        await using (var former = Voter("former"))
        {
            await UntilAsync(async () =>
            {
                await former.LockOnceAsync();
                return Execute("SELECT count(*) FROM journal_metadata WHERE sequence_number > 0") is > 0L;
            });
        }

        foreach (var table in new[] { "journal", "snapshot", "journal_metadata" })
            Execute($"DELETE FROM {table} WHERE persistence_id LIKE 'akka-consensus/default/%'");

        await using var next = Voter("next");
        await next.LockOnceAsync();
    }

    private object? Execute(string sql) => SqlitePluginSpec.Execute(Connection, sql);

    private SoleVoter Voter(string folder) => new(Path.Combine(Folder, folder),
        "journal.store = plugin, snapshot-interval = 3, log-tail = 0, trim-interval = 3",
        further: ConfigurationFactory.ParseString("akka.persistence.journal.sql.delete-compatibility-mode = on")
            .WithFallback(PluginVoterSpec.Plugins("SQLite.MS", Connection)));
}
