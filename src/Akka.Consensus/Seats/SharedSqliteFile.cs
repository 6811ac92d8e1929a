using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Seats;

/// <summary>
/// Replicas find each other through their database, so those that open different SQLite files never notice each other. A deployment may
/// therefore use SQLite only in a way that can be one file: at an absolute path, among replicas of one host.
/// </summary>
internal static class SharedSqliteFile
{
    private const string UriScheme = "file:";
    private const string Rule = "With SQLite, all replicas must open one file, or each would grant every lock.";

    /// <summary>Checks both plugins of a node with a seat. Other databases pass.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="setup">May contain the plugins' <c>DataOptions</c>.</param>
    /// <param name="settings">May name the plugins.</param>
    /// <param name="environment">The host's environment.</param>
    /// <exception cref="ConsensusConfigurationException">The replicas could have a file each.</exception>
    public static void Require(Config config, ActorSystemSetup setup, JournalSettings settings, string environment)
    {
        var (_, journal, snapshots) = PluginSections.OfSeats(config, setup, settings);
        foreach (var plugin in (PluginConnector[])[journal, snapshots])
        {
            if (PluginDialect.Find(plugin.Provider) is not SqliteDialect)
                continue;
            RequireAbsolutePath(plugin.ConnectionString ?? plugin.ConnectionStringOfSource, environment);
            foreach (var transport in TransportCheck.Enabled(config))
            {
                var key = transport + (config.GetString($"{transport}.public-hostname", "") is "" ? ".hostname" : ".public-hostname");
                RequireLoopback(config.GetString(key, ""), $"the hostname of WithRemoting ({key})", environment);
            }
        }
    }

    /// <param name="connectionString">That of SQLite.</param>
    /// <param name="environment">The host's environment.</param>
    /// <param name="processId">Null for this process. Process 1 has a container to itself, so no other replica has its folder.</param>
    /// <inheritdoc cref="Require" path="/exception"/>
    public static void RequireAbsolutePath(string? connectionString, string environment, int? processId = null)
    {
        if (FileOf(connectionString) is not { } file || IsAbsolute(file))
            return;
        if (!DevelopmentEnvironments.Include(environment))
        {
            throw Refusal(environment, "The Data Source is a relative path, which is another file in each container or working directory. "
                + "If all replicas run on one host, give it an absolute path that they all share.");
        }

        if ((processId ?? Environment.ProcessId) == 1)
        {
            throw new ConsensusConfigurationException($"{Rule} This replica has a container of its own, and the Data Source is a relative "
                + "path. Use a database server, or an absolute path in a volume that all containers share.");
        }
    }

    /// <param name="host">The address at which the other replicas reach this one.</param>
    /// <param name="setting">Where the application sets that address.</param>
    /// <param name="environment">The host's environment.</param>
    /// <inheritdoc cref="Require" path="/exception"/>
    public static void RequireLoopback(string host, string setting, string environment)
    {
        if (!DevelopmentEnvironments.Include(environment) && !PlaintextListening.IsLoopback(host))
        {
            throw Refusal(environment, "This replica has no loopback address, so the others may run on other hosts or in other containers. "
                + $"If all replicas run on one host and can reach each other's loopback ports, set {setting} to 127.0.0.1.");
        }
    }

    /// <returns>Null unless the string names a file. The checks of the database refuse the others, with their own causes.</returns>
    private static string? FileOf(string? connectionString)
    {
        try
        {
            return new SqliteConnectionStringBuilder(connectionString) is { Mode: not SqliteOpenMode.Memory } parsed
                && parsed.DataSource is not ("" or ":memory:") ? parsed.DataSource : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static bool IsAbsolute(string file) => file.StartsWith(UriScheme, StringComparison.OrdinalIgnoreCase)
        ? file[UriScheme.Length..].StartsWith('/') || Path.IsPathFullyQualified(file[UriScheme.Length..])
        : Path.IsPathFullyQualified(file);

    private static ConsensusConfigurationException Refusal(string environment, string cause) => new(
        $"{Rule} {cause} Otherwise use a database server, such as PostgreSQL. "
        + $"This applies in the environment {Security.Printable.Text(environment)}. {DevelopmentEnvironments.Remedy}");
}
