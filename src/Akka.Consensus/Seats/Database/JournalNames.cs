using Akka.Configuration;

namespace Akka.Consensus.Seats.Database;

/// <summary>The names of the plugin's journal table, or of its snapshot table, unquoted.</summary>
internal sealed record JournalNames(string? Schema, string Table, string PersistenceId, string SequenceNumber, string Payload)
{
    /// <summary>The column with a row's time.</summary>
    public string Created { get; init; } = "created";

    /// <summary>The column that marks the last row of a deletion; null in the snapshot table.</summary>
    public string? Deleted { get; init; }

    /// <summary>The column with the id of an event's serializer; null in the snapshot table.</summary>
    public string? Serializer { get; init; }

    /// <summary>The table with the tags of the journal's events; null if the plugin uses none.</summary>
    public string? TagTable { get; init; }

    /// <param name="plugin">The journal's section with its defaults.</param>
    public static JournalNames Of(Config plugin) =>
        Of(plugin, plugin.GetString("table-compatibility-mode") ?? plugin.GetString("table-mapping"), "journal", "message");

    /// <param name="plugin">The snapshot store's section with its defaults.</param>
    public static JournalNames OfSnapshots(Config plugin) => Of(plugin, plugin.GetString("table-mapping"), "snapshot", "snapshot");

    private static JournalNames Of(Config plugin, string name, string table, string payload)
    {
        var mapping = plugin.GetConfig(name)?.WithFallback(plugin.GetConfig("default"))
            ?? throw new ConsensusConfigurationException($"The {table} plugin's table-mapping is '{name}', but it has no such section.");
        return new JournalNames(mapping.GetString("schema-name") is { Length: > 0 } schema ? schema : null,
            mapping.GetString($"{table}.table-name"), Column("persistence-id"), Column("sequence-number"), Column(payload))
        {
            Created = Column("created"),
            Deleted = table == "journal" ? Column("deleted") : null,
            Serializer = table == "journal" ? Column("identifier") : null,
            TagTable = table == "journal" && !"Csv".Equals(plugin.GetString("tag-write-mode"), StringComparison.OrdinalIgnoreCase)
                ? mapping.GetString("tag.table-name")
                : null,
        };

        string Column(string key) => mapping.GetString($"{table}.columns.{key}");
    }
}
