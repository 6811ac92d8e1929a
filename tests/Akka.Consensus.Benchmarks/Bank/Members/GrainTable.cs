using System.Globalization;
using Npgsql;
using Orleans.Serialization;
using Orleans.Storage;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>A tuned grain storage: the state is binary, and a write is one prepared statement.</summary>
internal sealed class GrainTable(NpgsqlDataSource database, Serializer serializer) : IGrainStorage
{
    public const string Name = "bank";
    public const string Schema = "CREATE TABLE account (number bigint PRIMARY KEY, writes bigint NOT NULL, state bytea NOT NULL)";
    public const string WritesQuery = "SELECT coalesce(sum(writes), 0)::bigint FROM account";

    private const string Insert = "INSERT INTO account VALUES ($1, $2 + 1, $3)";
    private const string Update = "UPDATE account SET writes = writes + 1, state = $3 WHERE number = $1 AND writes = $2";

    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        await using var select = Command("SELECT writes::text, state FROM account WHERE number = $1", grainId);
        await using var reader = await select.ExecuteReaderAsync();
        var exists = grainState.RecordExists = await reader.ReadAsync();
        grainState.ETag = exists ? reader.GetString(0) : null;
        grainState.State = exists ? serializer.Deserialize<T>(reader.GetFieldValue<byte[]>(1))! : Activator.CreateInstance<T>();
    }

    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
    {
        var writes = Convert.ToInt64(grainState.ETag, CultureInfo.InvariantCulture);
        await using var write = Command(writes == 0 ? Insert : Update, grainId);
        write.Parameters.Add(new NpgsqlParameter<long> { TypedValue = writes });
        write.Parameters.Add(new NpgsqlParameter<byte[]> { TypedValue = serializer.SerializeToArray(grainState.State) });
        if (await write.ExecuteNonQueryAsync() == 0)
            throw new InconsistentStateException($"Another activation has written {grainId}.");
        grainState.ETag = $"{writes + 1}";
        grainState.RecordExists = true;
    }

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        throw new NotSupportedException("An account is never closed.");

    private NpgsqlCommand Command(string sql, GrainId grainId)
    {
        var command = database.CreateCommand(sql);
        command.Parameters.Add(new NpgsqlParameter<long> { TypedValue = grainId.GetIntegerKey() });
        return command;
    }
}
