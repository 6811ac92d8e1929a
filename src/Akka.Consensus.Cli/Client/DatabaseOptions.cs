using System.CommandLine;
using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Client;
using Akka.Consensus.Security;
using Akka.Consensus.Seats.Database;
using static Akka.Consensus.SettingValues;

namespace Akka.Consensus.Cli;

/// <summary>The database of a group with seats. Its connection string is no option, because all users can see those.</summary>
internal sealed class DatabaseOptions
{
    public const string Variable = "AKKA_CONSENSUS_DATABASE";
    public const string KindVariable = "AKKA_CONSENSUS_DATABASE_KIND";
    public const string PrefixVariable = "AKKA_CONSENSUS_TABLE_PREFIX";
    public const string ConfigVariable = "AKKA_CONSENSUS_TABLE_CONFIG";

    private const string Kinds = "postgresql, mysql, sqlserver or sqlite";

    public Option<string?> File { get; } = new("--database-file")
    {
        Description = "For a group in a database: a file with its connection string. It replaces contacts, certificates and secrets "
            + $"[default: the string in ${Variable}]",
        HelpName = "FILE",
    };

    /// <summary>What to check after a failure of the database.</summary>
    public static string Remedy => $"Check the connection string, {KindVariable} ({Kinds}) and {PrefixVariable}.";

    /// <param name="parsed">The command line.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="hasCertificate">Whether the process uses a certificate of a CA in place of a key.</param>
    /// <param name="findsVoters">False if the user has named contacts.</param>
    /// <returns>Null if no connection string is given. It does not connect.</returns>
    /// <exception cref="CliException">The file or a variable is invalid.</exception>
    public ClientDatabase? Open(ParseResult parsed, string group, bool hasCertificate, bool findsVoters)
    {
        if ((parsed.GetValue(File) is { } path ? Read(path) : Terminal.Variable(Variable)?.Trim()) is not [_, ..] given)
            return null;
        var database = new ClientDatabase(ConfigOf(given, group), ActorSystemSetup.Empty)
        {
            ReliesOnKeys = !hasCertificate,
            FindsVoters = findsVoters,
        };

        // A command may open several connections, one after another.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => database.Dispose();
        return database;
    }

    private static string Read(string path)
    {
        try
        {
            return System.IO.File.ReadAllText(path).Trim() is [_, ..] text ? text
                : throw new CliException($"The file '{path}' is empty. Put the connection string into it.", ExitCodes.Usage);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The value may be the connection string itself.
            throw new CliException(path.Contains('=', StringComparison.Ordinal)
                ? $"--database-file names no file. To pass the connection string itself, put it into {Variable}."
                : $"--database-file cannot be read. {failure.Message}", ExitCodes.Usage);
        }
    }

    private static Config ConfigOf(string connectionString, string group)
    {
        var (provider, prefix) = (ProviderOf(connectionString), Terminal.Variable(PrefixVariable));

        // SQLite would create a missing file.
        var complete = Quoted(provider == SqliteDialect.Provider ? $"{connectionString};Mode=ReadWrite" : connectionString);
        var database = string.Concat(new[] { ("journal", PluginSections.JournalClass), ("snapshot-store", PluginSections.SnapshotsClass) }
            .Select(plugin => $$"""
                akka.persistence.{{plugin.Item1}} {
                  plugin = akka.persistence.{{plugin.Item1}}.sql
                  sql { class = "{{plugin.Item2}}", provider-name = "{{provider}}", connection-string = {{complete}} }
                  sql.{{PluginConnector.OwnerKey}} = the CLI
                }

                """));
        return HoconFiles.Stack(database, $"akka.consensus {{ in-database = on, client-only = on, group = {Quoted(group)} }}",
            Terminal.Variable(ConfigVariable) is [_, ..] file ? HoconFiles.Read(file) : Config.Empty,
            $"akka.persistence.journal.sql.default.journal.table-name = {Quoted($"{prefix}journal")}",
            $"akka.persistence.snapshot-store.sql.default.snapshot.table-name = {Quoted($"{prefix}snapshot")}", Consensus.DefaultConfig());
    }

    private static string ProviderOf(string connectionString) => Terminal.Variable(KindVariable)?.Trim().ToUpperInvariant() switch
    {
        null or "" => NamesOnlyFile(connectionString) ? SqliteDialect.Provider : "PostgreSQL",
        "POSTGRESQL" => "PostgreSQL",
        "MYSQL" => "MySqlConnector",
        "SQLSERVER" => "SqlServer",
        "SQLITE" => SqliteDialect.Provider,
        _ => throw new CliException($"{KindVariable} is '{SecretText.OfShortValue(Terminal.Variable(KindVariable))}'. Set it to {Kinds}.",
            ExitCodes.Usage),
    };

    /// <summary>The drivers of servers accept one another's keys, so only SQLite can be told from the string.</summary>
    private static bool NamesOnlyFile(string connectionString)
    {
        try
        {
            var keys = new DbConnectionStringBuilder { ConnectionString = connectionString };
            return Has("Data Source", "DataSource", "Filename") && !Has("Database", "Initial Catalog");

            bool Has(params string[] names) => Array.Exists(names, keys.ContainsKey);
        }
        catch (ArgumentException)
        {
            // The driver's refusal names the mistake.
            return false;
        }
    }
}
