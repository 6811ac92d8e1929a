using Npgsql;

namespace Akka.Consensus.Benchmarks.Database;

/// <summary>The least that a durable lock with a fencing token can cost: one prepared statement to acquire, and one to release.</summary>
internal sealed class LeaseRow(string connection)
{
    public const string Table = "CREATE TABLE leases (name text PRIMARY KEY, token bigint NOT NULL, expires timestamptz)";

    private const string Acquire = """
        INSERT INTO leases AS held VALUES (@name, 1, now() + interval '15 seconds') ON CONFLICT (name)
        DO UPDATE SET token = held.token + 1, expires = excluded.expires WHERE held.expires IS NULL OR held.expires < now()
        RETURNING token
        """;

    private const string Release = "UPDATE leases SET expires = NULL WHERE name = @name AND token = @token";

    private readonly NpgsqlDataSource _source =
        NpgsqlDataSource.Create(new NpgsqlConnectionStringBuilder(connection) { MaxAutoPrepare = 2, NoResetOnClose = true });

    public async Task PairAsync(string name)
    {
        await using var acquire = _source.CreateCommand(Acquire);
        acquire.Parameters.AddWithValue("name", name);
        var token = await acquire.ExecuteScalarAsync() ?? throw new InvalidOperationException($"The lease {name} has another holder.");
        await using var release = _source.CreateCommand(Release);
        release.Parameters.AddWithValue("name", name);
        release.Parameters.AddWithValue("token", token);
        await release.ExecuteNonQueryAsync();
    }
}
