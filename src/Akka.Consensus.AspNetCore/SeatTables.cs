using Akka.Consensus.Seats.Database;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Names the database and the tables of the seats, in the settings of Akka.Persistence.Sql. It loads no plugin.</summary>
internal static class SeatTables
{
    // PostgreSQL cuts names at 63 bytes, and the plugin derives the names of its indexes from those of the tables.
    private const int MaxPrefixLength = 20;

    public static void Add(AkkaConfigurationBuilder akka, ConsensusDatabase database, string? connectionString, ReplicaOptions replica,
        Func<string, string> key)
    {
        if (string.IsNullOrWhiteSpace(connectionString))
        {
            throw new ConsensusConfigurationException("The connection string of AddConsensus is missing. Check its name in the "
                + $"configuration. For one process without a database, as in a test, set {key(nameof(replica.Development))} to true.");
        }

        var prefix = replica.TablePrefix ?? "";
        if (prefix.Length > MaxPrefixLength || prefix is [>= '0' and <= '9', ..]
            || !prefix.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_'))
        {
            throw new ConsensusConfigurationException($"{key(nameof(replica.TablePrefix))} must have at most {MaxPrefixLength} lower-case "
                + "letters, digits or '_', and must not begin with a digit.");
        }

        var provider = database switch
        {
            ConsensusDatabase.PostgreSql => "PostgreSQL",
            ConsensusDatabase.MySql => "MySqlConnector",
            ConsensusDatabase.SqlServer => "SqlServer",
            _ => SqliteDialect.Provider,
        };
        var settings = new Hocon("akka.persistence");
        foreach (var (kind, type) in new[] { ("journal", PluginSections.JournalClass), ("snapshot-store", PluginSections.SnapshotsClass) })
        {
            settings.Add($"{kind}.plugin", $"akka.persistence.{kind}.sql").Add($"{kind}.sql.class", $"{type}, {SqlPlugin.Name}")
                .Add($"{kind}.sql.provider-name", provider).Add($"{kind}.sql.connection-string", connectionString)
                .Add($"{kind}.sql.auto-initialize", replica.CreateTables ?? true);
        }

        // The journal and the snapshots keep the plugin's names, so that an application which moves here from the separate calls finds its
        // group. Seats have no tags, but the plugin needs that table, which must not be the application's own "tags".
        akka.AddHocon(settings
            .Add("journal.sql.default.journal.table-name", $"{prefix}journal")
            .Add("journal.sql.default.tag.table-name", $"{prefix}journal_tags")
            .Add("snapshot-store.sql.default.snapshot.table-name", $"{prefix}snapshot").ToConfig(), HoconAddMode.Prepend);
    }
}
