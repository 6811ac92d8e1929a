using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Seats.Database;

/// <summary>What a plugin's configuration and failures tell about its database.</summary>
internal static class PluginChecks
{
    private const int SqliteCorrupt = 11;
    private const int SqliteNotADatabase = 26;
    private const string UntestedSqlServer = "This node keeps its data in SQL Server, on which Akka.Consensus is untested. To test it, put "
        + "the connection string of a test server in AKKA_CONSENSUS_SQLSERVER, and run '.ci/long sqlserver' in the repository of "
        + "Akka.Consensus.";

    /// <summary>One warning if either plugin uses a kind of database on which no spec has run. It does not connect.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="setup">May contain the plugins' <c>DataOptions</c>.</param>
    /// <param name="settings">May name the plugins.</param>
    public static IEnumerable<string> WarnOfUntested(Config config, ActorSystemSetup setup, JournalSettings settings)
    {
        var (_, journal, snapshots) = PluginSections.OfSeats(config, setup, settings);
        return IsSqlServer(journal) || IsSqlServer(snapshots) ? [UntestedSqlServer] : [];

        static bool IsSqlServer(PluginConnector plugin) => PluginDialect.Find(plugin.Provider) is SqlServerDialect;
    }

    /// <summary>
    /// Whether the database reports damaged content. A duplicate key is none here: a write that has timed out may arrive after all.
    /// </summary>
    public static bool IsDamage(Exception failure) =>
        failure is SqliteException { SqliteErrorCode: SqliteCorrupt or SqliteNotADatabase } or DbException { SqlState: "XX001" or "XX002" };
}
