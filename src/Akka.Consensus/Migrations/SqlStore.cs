using System.Data.Common;

namespace Akka.Consensus.Migrations;

/// <summary>The table <c>journal</c>, which the stores <c>sqlite</c> and <c>postgresql</c> have in common.</summary>
internal abstract class SqlStore(string name, DbConnection connection) : IFormerStore
{
    public string Name => name;

    protected DbConnection Connection => connection;

    /// <summary>Precedes the names of this voter's tables.</summary>
    protected string Prefix { get; set; } = "";

    public abstract FormerContent Claim(bool hadRows);

    public List<(string Role, long Last)> ReadRoles() => !Exists($"{Prefix}journal") ? []
        : Query($"SELECT persistence_id, max(sequence_number) FROM {Prefix}journal GROUP BY persistence_id")
            .ConvertAll(row => ((string)row[0], (long)row[1]));

    public List<(long Number, byte[] Row)> ReadPage(string role, long from) => Query($"""
        SELECT sequence_number, message FROM {Prefix}journal WHERE persistence_id = @p0 AND sequence_number >= @p1 AND NOT deleted
        ORDER BY sequence_number LIMIT 256
        """, role, from).ConvertAll(row => ((long)row[0], (byte[])row[1]));

    public byte[]? ReadSnapshot(string learner) => !Exists($"{Prefix}snapshot") ? null
        : Value($"SELECT snapshot FROM {Prefix}snapshot WHERE persistence_id = @p0 AND sequence_number = 0", learner) as byte[];

    public abstract void Retire();

    public void Dispose() => connection.Dispose();

    protected abstract bool Exists(string table);

    /// <summary>The first value of the first row; null if there is none.</summary>
    protected object? Value(string sql, params object[] values) =>
        Query(sql, values) is [[not DBNull and var value, ..], ..] ? value : null;

    private List<object[]> Query(string sql, params object[] values)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        foreach (var (index, value) in values.Index())
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{index}", value);
            command.Parameters.Add(parameter);
        }

        using var reader = command.ExecuteReader();
        var rows = new List<object[]>();
        while (reader.Read())
        {
            rows.Add(new object[reader.FieldCount]);
            reader.GetValues(rows[^1]);
        }

        return rows;
    }
}
