namespace Akka.Consensus.Seats.Database;

/// <summary>The column types of the plugin's tables on one kind of database.</summary>
/// <param name="Key">A generated primary key.</param>
/// <param name="Long">An integer of 64 bits.</param>
/// <param name="Int">One of 32 bits.</param>
/// <param name="Boolean">A truth value.</param>
/// <param name="Text">Text of a maximum length.</param>
/// <param name="Bytes">A payload.</param>
internal sealed record ColumnTypes(string Key, string Long, string Int, string Boolean, Func<int, string> Text, string Bytes)
{
    /// <summary>The time of a snapshot.</summary>
    public string Time { get; init; } = Long;
}

/// <summary>Creates tables and indexes with the types and names that the plugin uses, so that it later finds nothing to add.</summary>
internal sealed class TableDefinitions(PluginDialect dialect)
{
    private ColumnTypes Types => dialect.Types;

    /// <summary>The tables that a plugin needs, each with its statements. Its own table comes last.</summary>
    public IEnumerable<(JournalNames Table, string Sql)> Of(JournalNames table)
    {
        if (table.TagTable is { } tags)
            yield return (tags, Tags(tags));
        yield return (table, table.Deleted is null ? Snapshots(table) : Journal(table));
    }

    private string Journal(JournalNames table)
    {
        var key = dialect.Quote(table.PersistenceId, table.SequenceNumber);
        var unique = dialect.UniqueConstraintOf(table);
        return Create(table,
            [
                (table.Ordering, Types.Key), (table.Created, $"{Types.Long} NOT NULL"), (table.Deleted, $"{Types.Boolean} NOT NULL"),
                .. Key(table), (table.Payload, $"{Types.Bytes} NOT NULL"), (table.Tags, $"{Types.Text(100)} NULL"),
                (table.Manifest, $"{Types.Text(500)} NULL"), (table.Serializer, $"{Types.Int} NULL"),
                (table.Writer, $"{Types.Text(128)} NULL"),
            ],
            unique is null ? null : $"CONSTRAINT {dialect.Quote(unique)} UNIQUE ({key})",
            [.. unique is null ? [dialect.CreateUniqueIndex(table)] : (string[])[], .. TimeAndNumber(table)]);
    }

    private string Snapshots(JournalNames table) => Create(table,
        [
            .. Key(table), (table.Created, $"{Types.Time} NOT NULL"), (table.Payload, $"{Types.Bytes} NULL"),
            (table.Manifest, $"{Types.Text(500)} NULL"), (table.Serializer, $"{Types.Int} NULL"),
        ],
        $"PRIMARY KEY ({dialect.Quote(table.PersistenceId, table.SequenceNumber)})", TimeAndNumber(table));

    private string Tags(JournalNames table) => Create(table,
        [(table.Ordering, $"{Types.Long} NOT NULL"), (table.Payload, $"{Types.Text(64)} NOT NULL"), .. Key(table)],
        $"PRIMARY KEY ({dialect.Quote(table.Ordering, table.Payload)})",
        [Index(table, table.PersistenceId, table.SequenceNumber), Index(table, table.Payload)]);

    private (string?, string)[] Key(JournalNames table) =>
        [(table.PersistenceId, $"{Types.Text(255)} NOT NULL"), (table.SequenceNumber, $"{Types.Long} NOT NULL")];

    private string[] TimeAndNumber(JournalNames table) => [Index(table, table.Created), Index(table, table.SequenceNumber)];

    private string Index(JournalNames table, params string[] columns) =>
        $"CREATE INDEX {dialect.Quote(dialect.IndexOf($"{table.Table}_{string.Join('_', columns)}"))} ON {dialect.NameOf(table)} "
        + $"({dialect.Quote(columns)})";

    private string Create(JournalNames table, (string? Name, string Type)[] columns, string? constraint, string[] indexes)
    {
        var parts = columns.Where(column => column.Name is not null).Select(column => $"{dialect.Quote(column.Name!)} {column.Type}");
        var create = $"CREATE TABLE {dialect.NameOf(table)} ({string.Join(", ", parts.Append(constraint).OfType<string>())})";
        return dialect.Transaction(string.Join("; ", [create, .. indexes]));
    }
}
