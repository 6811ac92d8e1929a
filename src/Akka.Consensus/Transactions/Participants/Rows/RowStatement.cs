using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Seats.Database;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Serializers = Akka.Serialization.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>An event in the form in which Akka.Persistence.Sql stores it.</summary>
internal sealed record JournalRow(IPersistentRepresentation Event, byte[] Bytes, int Serializer, string Manifest, string[] Tags);

/// <summary>The SQL that inserts any number of rows into the tables of Akka.Persistence.Sql on PostgreSQL. Thread-safe.</summary>
internal sealed class RowStatement
{
    private readonly ExtendedActorSystem _system;
    private readonly EventAdapters _adapters;
    private readonly string? _defaultSerializer;
    private readonly string _plain;
    private readonly string _tagged;

    /// <param name="system">Has the serializers.</param>
    /// <param name="plugin">The journal's section with its defaults, for which <see cref="Supports"/> is true.</param>
    /// <param name="adapters">The journal's event adapters.</param>
    public RowStatement(ExtendedActorSystem system, Config plugin, EventAdapters adapters)
    {
        (_system, _adapters, _defaultSerializer) = (system, adapters, plugin.GetString("serializer"));
        var (dialect, table) = (new PostgresDialect(), JournalNames.Of(plugin));

        // The server's settings could hide the warning of a cancelled commit. Behind a pooler, only a transaction's own settings last.
        _plain = $"""
            INSERT INTO {dialect.NameOf(table)}
              ({Columns("journal", "deleted created writer-uuid persistence-id sequence-number message identifier manifest")})
            SELECT false, $1, * FROM unnest($2, $3, $4, $5, $6, $7)
            WHERE (SELECT set_config('client_min_messages', 'warning', true)) IS NOT NULL
            """;
        _tagged = $"""
            WITH stored (ordering, id, number) AS ({_plain} RETURNING {Columns("journal", "ordering persistence-id sequence-number")})
            INSERT INTO {dialect.NameOf(table with { Table = plugin.GetString("default.tag.table-name") })}
              ({Columns("tag", "ordering-id persistence-id sequence-nr tag-value")})
            SELECT ordering, id, number, tag FROM stored JOIN unnest($8, $9, $10) tagged (id, number, tag) USING (id, number)
            """;

        string Columns(string of, string keys) =>
            string.Join(", ", keys.Split(' ').Select(key => dialect.Quote(plugin.GetString($"default.{of}.columns.{key}"))));
    }

    /// <summary>Whether the plugin would write the same rows. <c>DataOptions</c> can change its SQL in ways that we cannot see.</summary>
    /// <remarks>Version 1.5.73 stores a writer id of its own, so a replay filter would take its rows and ours for two rivals'.</remarks>
    public static bool Supports(PluginConnector plugin)
    {
        return plugin.ConnectionString is not null && PluginDialect.Find(plugin.Provider) is PostgresDialect
            && Has("table-mapping", "default") && Has("table-compatibility-mode", null) && Has("tag-write-mode", "TagTable")
            && Has("replay-filter.mode", "off") && plugin.Settings.GetBoolean("default.journal.use-writer-uuid-column");

        bool Has(string key, string? value) => string.Equals(plugin.Settings.GetString(key), value, StringComparison.OrdinalIgnoreCase);
    }

    /// <returns>Null if the write contains a deferred handler, or an event that the plugin must reject.</returns>
    public JournalRow[]? RowsOf(WriteMessages write)
    {
        try
        {
            return Serializers.WithTransport(_system, (Statement: this, write), static each => each.Statement.Serialize(each.write));
        }
        catch (Exception)
        {
            return null;
        }
    }

    public (string Sql, object[] Values) For(JournalRow[] rows)
    {
        object[] values =
        [
            DateTime.UtcNow.Ticks, Each(row => row.Event.WriterGuid), Each(row => row.Event.PersistenceId),
            Each(row => row.Event.SequenceNr), Each(row => row.Bytes), Each(row => row.Serializer), Each(row => row.Manifest),
        ];
        var tags = rows.SelectMany(row => row.Tags, (row, tag) => (row.Event, Name: tag)).ToArray();
        return tags.Length == 0 ? (_plain, values) : (_tagged, [.. values, Array.ConvertAll(tags, tag => tag.Event.PersistenceId),
            Array.ConvertAll(tags, tag => tag.Event.SequenceNr), Array.ConvertAll(tags, tag => tag.Name)]);

        T[] Each<T>(Converter<JournalRow, T> column) => Array.ConvertAll(rows, column);
    }

    private JournalRow[]? Serialize(WriteMessages write)
    {
        List<JournalRow> rows = [];
        foreach (var part in write.Messages)
        {
            if (part is not AtomicWrite { Payload: IReadOnlyList<IPersistentRepresentation> events })
                return null;
            for (var i = 0; i < events.Count; i++)
                rows.Add(RowOf(events[i]));
        }

        return [.. rows];
    }

    private JournalRow RowOf(IPersistentRepresentation stored)
    {
        var adapted = _adapters.Get(stored.Payload.GetType()).ToJournal(stored.Payload);
        var (payload, tags) = adapted is Tagged tagged ? (tagged.Payload, tagged.Tags.ToArray()) : (adapted, []);
        var serializer = _system.Serialization.FindSerializerForType(payload.GetType(), _defaultSerializer);
        return new(stored, serializer.ToBinary(payload), serializer.Identifier, Serializers.ManifestFor(serializer, payload), tags);
    }
}
