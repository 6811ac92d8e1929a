using Akka.Actor;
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
    private static readonly Version OldestPlugin = new(1, 5, 73);

    private readonly ExtendedActorSystem _system;
    private readonly EventAdapters _adapters;
    private readonly string? _defaultSerializer;
    private readonly PluginConnector _plugin;
    private readonly string _returning;

    /// <param name="system">Has the serializers.</param>
    /// <param name="plugin">The journal, for which <see cref="Supports"/> is true.</param>
    /// <param name="adapters">The journal's event adapters.</param>
    public RowStatement(ExtendedActorSystem system, PluginConnector plugin, EventAdapters adapters)
    {
        (_system, _adapters, _plugin, _defaultSerializer) = (system, adapters, plugin, plugin.Settings.GetString("serializer"));
        var (dialect, table, tags) = (plugin.Dialect, plugin.Names, plugin.Names.TagTable!);
        _returning = $"""
            RETURNING {dialect.Quote(table.Ordering, table.PersistenceId, table.SequenceNumber)})
            INSERT INTO {dialect.NameOf(tags)} ({dialect.Quote(tags.Ordering, tags.PersistenceId, tags.SequenceNumber, tags.Payload)})
            SELECT ordering, id, number, tag FROM stored JOIN unnest(@tagged, @at, @tags) tagged (id, number, tag) USING (id, number)
            """;
    }

    /// <summary>Whether the plugin would write the same rows. <c>DataOptions</c> can change its SQL in ways that we cannot see.</summary>
    /// <remarks>Version 1.5.73 stores a writer id of its own, so a replay filter would take its rows and ours for two rivals'.</remarks>
    public static bool Supports(PluginConnector plugin) => plugin.ConnectionString is not null
        && PluginDialect.Find(plugin.Provider) is PostgresDialect && SqlPlugin.Version >= OldestPlugin
        && JournalNames.MappingOf(plugin.Settings, isJournal: true) == "default" && plugin.Names is { Tags: null, Writer: not null }
        && "off".Equals(plugin.Settings.GetString("replay-filter.mode"), StringComparison.OrdinalIgnoreCase);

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

    public Sql For(JournalRow[] rows)
    {
        var insert = _plugin.Dialect.Insert(_plugin.Names, new EventRows(Each(row => row.Event.WriterGuid),
            Each(row => row.Event.PersistenceId), Each(row => row.Event.SequenceNr), Each(row => row.Bytes), Each(row => row.Serializer),
            Each(row => row.Manifest)));
        var tags = rows.SelectMany(row => row.Tags, (row, tag) => (row.Event, Name: tag)).ToArray();
        return tags.Length == 0 ? insert : insert with
        {
            Text = $"WITH stored (ordering, id, number) AS ({insert.Text} {_returning}",
            Parameters =
            [
                .. insert.Parameters, ("@tagged", Array.ConvertAll(tags, tag => tag.Event.PersistenceId)),
                ("@at", Array.ConvertAll(tags, tag => tag.Event.SequenceNr)), ("@tags", Array.ConvertAll(tags, tag => tag.Name)),
            ],
        };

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
