using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Configures Akka.Persistence.Sql for an application that stores only seats with it.</summary>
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

        // The plugin's script for MySQL needs this option. A later value in the application's string takes precedence.
        var (provider, options) = database switch
        {
            ConsensusDatabase.PostgreSql => ("PostgreSQL", ""),
            ConsensusDatabase.MySql => ("MySqlConnector", "Allow User Variables=true;"),
            ConsensusDatabase.SqlServer => ("SqlServer", ""),
            _ => ("SQLite.MS", ""),
        };
        akka.WithSqlPersistence(options + connectionString, provider, autoInitialize: replica.CreateTables ?? true);

        // The journal and the snapshots keep the plugin's names, so that an application which moves here from the separate calls finds its
        // group. Seats have no tags, but the plugin deletes from that table, which must not be the application's own "tags".
        akka.AddHocon(new Hocon("akka.persistence")
            .Add("journal.sql.default.journal.table-name", $"{prefix}journal")
            .Add("journal.sql.default.tag.table-name", $"{prefix}journal_tags")
            .Add("snapshot-store.sql.default.snapshot.table-name", $"{prefix}snapshot").ToConfig(), HoconAddMode.Prepend);
    }
}
