using Akka.Configuration;

namespace Akka.Consensus.Journal;

/// <summary>The settings of a voter's journal. Immutable.</summary>
/// <param name="Store"><c>akka.consensus.journal.store</c>. Any other than the file is only the source of an import.</param>
/// <param name="ConnectionString"><c>akka.consensus.journal.connection-string</c>; empty except for PostgreSQL.</param>
/// <param name="DataDirectory"><c>akka.consensus.data-dir</c>.</param>
/// <param name="Voter">The voter that owns the journal: its group and node id.</param>
internal sealed record JournalSettings(string Store, string ConnectionString, string DataDirectory, string Voter)
{
    /// <summary>A log file in the data directory.</summary>
    public const string File = "file";

    /// <summary>A SQLite database in the data directory.</summary>
    public const string Sqlite = "sqlite";

    /// <summary>A PostgreSQL database.</summary>
    public const string PostgreSql = "postgresql";

    /// <summary>The application's Akka.Persistence.Sql plugins.</summary>
    public const string Plugin = "plugin";

    /// <summary><c>akka.consensus.journal.assume-durable</c>: the operator vouches that the database keeps its commits.</summary>
    public bool AssumeDurable { get; init; }

    /// <summary><c>akka.consensus.in-database</c>: the journal is a seat's, in the application's plugins.</summary>
    public bool InDatabase { get; init; }

    /// <summary><c>akka.consensus.journal.journal-plugin-id</c>; empty for the application's default journal.</summary>
    public string JournalPluginId { get; init; } = "";

    /// <summary><c>akka.consensus.journal.snapshot-plugin-id</c>; empty for the application's default snapshot store.</summary>
    public string SnapshotPluginId { get; init; } = "";

    /// <summary>The group in which the voter is.</summary>
    public string Group { get; init; } = "";

    /// <summary>Reads the section <c>akka.consensus</c>.</summary>
    /// <exception cref="ConsensusConfigurationException">A value is invalid.</exception>
    public static JournalSettings Create(Config consensus)
    {
        var settings = new JournalSettings(consensus.GetString("journal.store", File),
            consensus.GetString("journal.connection-string", ""),
            DataDirectoryPath.In(consensus),
            $"{consensus.GetString("group", "")}/{consensus.GetString("node-id", "")}")
        {
            Group = consensus.GetString("group", ""),
            InDatabase = consensus.GetSwitch("in-database", "akka.consensus."),
            AssumeDurable = consensus.GetSwitch("journal.assume-durable", "akka.consensus."),
            JournalPluginId = consensus.GetString("journal.journal-plugin-id", ""),
            SnapshotPluginId = consensus.GetString("journal.snapshot-plugin-id", ""),
        };
        if (settings.Store is not (File or Sqlite or PostgreSql or Plugin))
        {
            throw new ConsensusConfigurationException($"akka.consensus.journal.store is '{settings.Store}', but must be {File}, "
                + $"or {Sqlite}, {PostgreSql} or {Plugin} for an import.");
        }

        if (settings is { InDatabase: true, Store: Sqlite or PostgreSql })
        {
            throw new ConsensusConfigurationException("akka.consensus.in-database keeps the journal in the application's plugins. "
                + $"Remove akka.consensus.journal.store = {settings.Store}.");
        }

        if (settings.Store == PostgreSql && settings.ConnectionString.Length == 0)
        {
            throw new ConsensusConfigurationException(
                "akka.consensus.journal.connection-string is empty. "
                + "A PostgreSQL journal needs one, such as \"Host=10.0.0.1;Database=voter1;Username=voter1\".");
        }

        if (settings.Store != PostgreSql && settings.ConnectionString.Length > 0)
        {
            throw new ConsensusConfigurationException(
                "akka.consensus.journal.connection-string applies only to PostgreSQL. "
                + "Set akka.consensus.journal.store = postgresql, or leave the connection string empty.");
        }

        if (settings is { Store: not Plugin, InDatabase: false }
            && (settings.JournalPluginId.Length > 0 || settings.SnapshotPluginId.Length > 0))
        {
            throw new ConsensusConfigurationException(
                "akka.consensus.journal.journal-plugin-id and snapshot-plugin-id are for seats. "
                + "Set akka.consensus.in-database, or journal.store = plugin to import a journal from them, or leave them empty.");
        }

        return settings;
    }
}
