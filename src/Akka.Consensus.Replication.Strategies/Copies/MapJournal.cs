using Akka.Actor;
using Akka.Configuration;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Replication.Copies;

/// <summary>
/// The journal of the copies: the file <c>maps.db</c> in the voter's <c>data-dir</c>, or whatever the application has configured instead.
/// </summary>
internal static class MapJournal
{
    /// <summary>The section of the plugin.</summary>
    public const string PluginId = "akka.persistence.journal.consensus-maps";

    /// <summary>Configures the journal, unless the application has.</summary>
    public static void Configure(ActorSystem system, ConsensusSettings consensus)
    {
        var file = Path.GetFullPath(Path.Combine(consensus.DataDirectory, "maps.db"));
        var connectionString = $"Data Source={file}";
        if (!system.Settings.Config.HasPath($"{PluginId}.connection-string"))
        {
            UseWriteAheadLog(file);
            system.RegisterOnTermination(() => ClosePool(connectionString));
        }

        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($$"""
            {{PluginId}} {
              class = "Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql"
              plugin-id = "{{PluginId}}"
              provider-name = "SQLite.MS"
              connection-string = "{{connectionString.Replace("\\", "\\\\").Replace("\"", "\\\"")}}"
            }
            """));
    }

    // Pooled connections outlive the ActorSystem. Windows could not delete the file, and elsewhere they would keep using a deleted one.
    private static void ClosePool(string connectionString)
    {
        using var connection = new SqliteConnection(connectionString);
        SqliteConnection.ClearPool(connection);
    }

    // The file remembers it. A write then takes one sync of the disk, not two.
    private static void UseWriteAheadLog(string file)
    {
        using var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode=WAL";
        command.ExecuteNonQuery();
    }
}
