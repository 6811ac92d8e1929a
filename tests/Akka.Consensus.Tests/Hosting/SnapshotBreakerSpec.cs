using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Postgres;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>The circuit breaker of the application's snapshot store. The calls of SQLite never overlap, which hides the fault.</summary>
[Trait("Tier", "gate")]
public sealed class SnapshotBreakerSpec(PostgresServer server) : TestBed, IClassFixture<PostgresServer>
{
    /// <summary>Akka's half-open breaker throws at a second call. The store then restarts, and never answers that call.</summary>
    [Fact]
    public async Task A_snapshot_store_should_answer_each_request_after_an_outage()
    {
        var database = server.CreateDatabase();
        var host = TestHost.Create(akka => akka.WithConsensus().WithSqlPersistence(server.ConnectionTo(database), "PostgreSQL")
            .AddHocon("akka.persistence.snapshot-store.sql.circuit-breaker.reset-timeout = 100ms", HoconAddMode.Prepend));
        var store = Persistence.Persistence.Instance.Apply((await StartHostAsync(host)).System()).SnapshotStoreFor(null);
        await LoadAsync();
        server.Execute(database, "ALTER TABLE snapshot RENAME TO away");
        for (var i = 0; i < 10; i++)
            Assert.IsType<LoadSnapshotFailed>(await LoadAsync());
        server.Execute(database, "ALTER TABLE away RENAME TO snapshot");
        await UntilAsync(async () => !await IsOpenAsync());

        Assert.All(await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => LoadAsync())), load => Assert.IsType<LoadSnapshotResult>(load));

        Task<object> LoadAsync() => store.Ask<object>(new LoadSnapshot("counter", SnapshotSelectionCriteria.Latest, 1), Patience);

        async Task<bool> IsOpenAsync() => (await store.Ask<SnapshotStoreHealthCheckResponse>(new CheckSnapshotStoreHealth(default),
            Patience)).Result.Description!.Contains("is open", StringComparison.Ordinal);
    }
}
