using System.Data.Common;
using Akka.Actor;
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
    private const string UntestedSqlServer = "This node keeps its data in SQL Server, on which Akka.Consensus is untested. To test it, put "
        + "the connection string of a test server in AKKA_CONSENSUS_SQLSERVER, and run '.ci/long sqlserver' in the repository of "
        + "Akka.Consensus.";

    /// <summary>Checks a plugin and its database.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="id">The plugin's id.</param>
    /// <param name="type">The full name of the plugin's expected class.</param>
    /// <param name="key">The setting that names the plugin.</param>
    /// <param name="assumeDurable">Whether the operator vouches for the database.</param>
    /// <exception cref="ConsensusConfigurationException">The plugin is not that of Akka.Persistence.Sql, or is misconfigured.</exception>
    /// <exception cref="JournalException">The database could lose a commit, or cannot be reached.</exception>
    public static void Require(Config config, string id, string type, string key, bool assumeDurable)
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
        RequireDurable(PluginDatabase.Of(config.GetConfig(id), ActorSystemSetup.Empty, assumeDurable), id);
    }

    /// <summary>Logs the findings that do not stop a voter with the store <c>plugin</c>. Call it when the tables exist.</summary>
    /// <param name="system">The voter's ActorSystem.</param>
    /// <param name="settings">Has the ids of both plugins.</param>
    /// <param name="format">Learns how much the tables hold.</param>
    /// <exception cref="IOException">A database cannot be reached.</exception>
    public static void Inspect(ActorSystem system, JournalSettings settings, PluginFormat format)
    {
        var (journal, snapshots) = (DatabaseOf(settings.JournalPluginId), DatabaseOf(settings.SnapshotPluginId));
        string[] warnings =
        [
            .. WarnOfUntested(system.Settings.Config, system.Settings.Setup, settings),
            .. PluginDatabase.Warnings(journal, snapshots, FindLoss),
            .. format.FitTo(journal, snapshots),
        ];
        foreach (var warning in warnings)
            system.ConsensusLog().Warning("{0}", warning);

        PluginDatabase DatabaseOf(string id) =>
            PluginDatabase.Of(system.Settings.Config.GetConfig(id), system.Settings.Setup, settings.AssumeDurable);
    }

    /// <summary>One warning if either plugin uses a kind of database on which no spec has run. It does not connect.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="setup">May contain the plugins' <c>DataOptions</c>.</param>
    /// <param name="settings">May name the plugins.</param>
    public static IEnumerable<string> WarnOfUntested(Config config, ActorSystemSetup setup, JournalSettings settings)
    {
        var plugins = PluginSections.Of(config, settings);
        return IsSqlServer(plugins.JournalId) || IsSqlServer(plugins.SnapshotsId) ? [UntestedSqlServer] : [];

        bool IsSqlServer(string id) => PluginDialect.Find(new PluginConnector(config.GetConfig(id), setup).Provider) is SqlServerDialect;
    }

    /// <summary>
    /// Whether the database reports damaged content. A duplicate key is none here: a write that has timed out may arrive after all.
    /// </summary>
    public static bool IsDamage(Exception failure) =>
        failure is SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase } or DbException { SqlState: "XX001" or "XX002" };

    /// <summary>This store runs on any database of the plugin. <see cref="Require"/> refuses some, and others get a warning.</summary>
    private static string? FindLoss(PluginDatabase database)
    {
        try
        {
            return database.IsKnown ? database.FindServerLoss() ?? database.FindLossRisk() : null;
        }
        catch (IOException failure)
        {
            // A server that only speaks the protocol of a known one may lack its settings.
            return $"does not tell whether it syncs each commit ({ConnectionMistakes.WordsOf(failure.InnerException ?? failure)}).";
        }
    }

    private static void RequireDurable(PluginDatabase database, string id)
    {
        try
        {
            database.RequireDurable();
        }
        catch (IOException failure)
        {
            throw new JournalException($"{failure.Message} Check the database, and {id}.connection-string.", failure);
        }
    }
}
