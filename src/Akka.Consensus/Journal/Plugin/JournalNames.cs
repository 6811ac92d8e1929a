using Akka.Configuration;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>The names of the plugin's journal table, unquoted.</summary>
internal sealed record JournalNames(string? Schema, string Table, string PersistenceId, string SequenceNumber)
{
    /// <param name="plugin">The journal's section with its defaults.</param>
    public static JournalNames Of(Config plugin)
    {
        var name = plugin.GetString("table-compatibility-mode") ?? plugin.GetString("table-mapping");
        var mapping = plugin.GetConfig(name)?.WithFallback(plugin.GetConfig("default"))
            ?? throw new ConsensusConfigurationException($"The journal plugin's table-mapping is '{name}', but it has no such section.");
        return new JournalNames(mapping.GetString("schema-name") is { Length: > 0 } schema ? schema : null,
            mapping.GetString("journal.table-name"), mapping.GetString("journal.columns.persistence-id"),
            mapping.GetString("journal.columns.sequence-number"));
    }
}
