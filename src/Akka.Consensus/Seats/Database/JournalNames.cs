using Akka.Configuration;

namespace Akka.Consensus.Seats.Database;

/// <summary>The names of the plugin's journal table, or of its snapshot table, unquoted. The defaults are the plugin's.</summary>
internal sealed record JournalNames(string? Schema, string Table, string PersistenceId, string SequenceNumber, string Payload)
{
    /// <summary>The column with a row's time.</summary>
    public string Created { get; init; } = "created";

    /// <summary>The column with the id of the payload's serializer.</summary>
    public string Serializer { get; init; } = "serializer_id";

    public string Manifest { get; init; } = "manifest";

    /// <summary>The journal's primary key.</summary>
    public string Ordering { get; init; } = "ordering";

    /// <summary>The column that marks the last row of a deletion; null in the snapshot table.</summary>
    public string? Deleted { get; init; }

    /// <summary>The column with the id of an event's writer; null if there is none.</summary>
    public string? Writer { get; init; }

    /// <summary>The column with an event's tags; null if there is none.</summary>
    public string? Tags { get; init; }

    /// <summary>The table with the tags of the journal's events, whose payload is the tag; null if there is none.</summary>
    public JournalNames? TagTable { get; init; }

    /// <summary>The name of the plugin's table mapping.</summary>
    public static string MappingOf(Config plugin, bool isJournal) =>
        (isJournal ? plugin.GetString("table-compatibility-mode") : null) ?? plugin.GetString("table-mapping", "default");

    /// <param name="plugin">The plugin's section. Any mapping but the default one needs the plugin's defaults too.</param>
    /// <param name="isJournal">False for the snapshot store.</param>
    public static JournalNames Of(Config plugin, bool isJournal)
    {
        var (name, kind) = (MappingOf(plugin, isJournal), isJournal ? "journal" : "snapshot");
        if (name != "default" && !plugin.HasPath(name))
            throw new ConsensusConfigurationException($"The {kind} plugin's table-mapping is '{name}', but it has no such section.");
        var common = isJournal ? Table(kind, kind, "sequence-number", "message") : Table(kind, kind, "sequence-number", "snapshot");
        common = common with { Created = Column(kind, "created"), Manifest = Column(kind, "manifest") };
        if (!isJournal)
            return common with { Serializer = Setting("snapshot.columns.serializerId") ?? common.Serializer };
        var mode = plugin.GetString("tag-write-mode", "TagTable").ToUpperInvariant();
        return common with
        {
            Serializer = Column(kind, "identifier"),
            Ordering = Column(kind, "ordering"),
            Deleted = Column(kind, "deleted"),
            Writer = Setting("journal.use-writer-uuid-column") is "off" or "false" ? null : Column(kind, "writer-uuid"),
            Tags = mode is "TAGTABLE" ? null : Column(kind, "tags"),
            TagTable = mode is "CSV" || plugin.IsEmpty ? null : Table("tag", "tags", "sequence-nr", "tag-value") with
            {
                Payload = Setting("tag.columns.tag-value") ?? "tag",
                Ordering = Column("tag", "ordering-id"),
            },
        };

        JournalNames Table(string table, string usual, string number, string payload) =>
            new(Setting("schema-name") is { Length: > 0 } schema ? schema : null, Setting($"{table}.table-name") ?? usual,
                Column(table, "persistence-id"), Column(table, number), Column(table, payload));

        string Column(string table, string key) => Setting($"{table}.columns.{key}") ?? key.Replace('-', '_');

        string? Setting(string key) => plugin.GetString(plugin.HasPath($"{name}.{key}") ? $"{name}.{key}" : $"default.{key}");
    }
}
