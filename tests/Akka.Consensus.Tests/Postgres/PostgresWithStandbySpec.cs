using Npgsql;
using Xunit;
using static Akka.Consensus.Tests.Postgres.PostgresWithStandby;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>The behavior of PostgreSQL's replication on which the specs of failovers depend.</summary>
[Trait("Tier", "long")]
public sealed class PostgresWithStandbySpec : IDisposable
{
    private const string Count = "SELECT count(*) FROM votes";

    private readonly PostgresWithStandby _servers = new();

    [Fact(DisplayName = "A cancelled commit should report success and be visible, and yet be lost in a failover, in both directions")]
    public async Task A_cancelled_commit_should_be_lost_in_a_failover()
    {
        _servers.Execute(Database, "CREATE TABLE votes (number INTEGER)");
        for (var kept = 1L; kept <= 2; kept++)
        {
            _servers.MakeSynchronous();
            _servers.CutOffStandby();
            var delayed = InsertAsync();
            await UntilAsync(() => _servers.WaitingCommits == 1);
            _servers.ReattachStandby();
            await delayed;

            _servers.CutOffStandby();
            var cancelled = InsertAsync();
            await UntilAsync(() => _servers.CancelWaitingCommits() == 1);
            await cancelled;
            Assert.Equal(kept + 1, _servers.Execute(Database, Count));

            _servers.Promote();
            Assert.Equal(kept, _servers.Execute(Database, Count));
            _servers.DemoteFormerPrimary();
            Assert.Equal(true, _servers.Execute(Database, "SELECT pg_is_in_recovery()", _servers.StandbyPort));
            Assert.Equal(kept + 1, _servers.Execute(Database, Count, _servers.StandbyPort));
            _servers.RebuildStandby();
            Assert.Equal(kept, _servers.Execute(Database, Count, _servers.StandbyPort));
        }
    }

    public void Dispose() => _servers.Dispose();

    private async Task InsertAsync()
    {
        await using var connection = new NpgsqlConnection($"{_servers.ConnectionTo(Database)};Pooling=false");
        await connection.OpenAsync();
        await using var insert = new NpgsqlCommand("INSERT INTO votes VALUES (1)", connection);
        await insert.ExecuteNonQueryAsync();
    }
}
