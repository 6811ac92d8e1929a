using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal.Postgres;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>Refuses a plugin that could lose a vote, as far as its configuration and its database tell.</summary>
internal static class PluginChecks
{
    private const int SqliteCorrupt = 11;
    private const int SqliteNotADatabase = 26;

    /// <summary>Checks a plugin and its database.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="id">The plugin's id.</param>
    /// <param name="type">The full name of the plugin's expected class.</param>
    /// <param name="key">The setting that names the plugin.</param>
    /// <exception cref="ConsensusConfigurationException">The plugin is not that of Akka.Persistence.Sql, or is misconfigured.</exception>
    /// <exception cref="JournalException">The database could lose a commit, or cannot be reached.</exception>
    public static void Require(Config config, string id, string type, string key)
    {
        var found = id.Length == 0 ? "" : config.GetString($"{id}.class", "");
        if (found.Split(',')[0].Trim() != type)
        {
            throw new ConsensusConfigurationException($"akka.consensus.journal.{key} must name a plugin of the class {type}, but '{id}' "
                + $"has the class '{found}'. Other plugins, such as in-memory ones, can lose votes.");
        }

        // Without a connection string, the application has given the connection in code.
        var (provider, connection) = (config.GetString($"{id}.provider-name", ""), config.GetString($"{id}.connection-string", ""));
        if (string.IsNullOrEmpty(connection))
            return;
        if (provider.StartsWith("PostgreSQL", StringComparison.OrdinalIgnoreCase) || provider is "Npgsql")
            PostgresDatabase.Parse(connection, $"{id}.connection-string");
        else if (!provider.Contains("SQLite", StringComparison.OrdinalIgnoreCase))
            return;
        else if (provider is not "SQLite.MS")
            throw new ConsensusConfigurationException($"{id}.provider-name is '{provider}'. A voter on SQLite needs SQLite.MS.");
        RequireDurable(config.GetConfig(id), id);
    }

    /// <summary>
    /// Whether the database reports damaged content. A duplicate key is none here: a write that has timed out may arrive after all.
    /// </summary>
    public static bool IsDamage(Exception failure) =>
        failure is SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase } or DbException { SqlState: "XX001" or "XX002" };

    private static void RequireDurable(Config plugin, string id)
    {
        try
        {
            PluginDatabase.Of(plugin, ActorSystemSetup.Empty).RequireDurable();
        }
        catch (IOException failure)
        {
            throw new JournalException($"{failure.Message} Check the database, and {id}.connection-string.", failure);
        }
    }
}
