using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Hosting;
using Xunit;
using static Akka.Consensus.Tests.Postgres.PostgresWithStandby;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats on a PostgreSQL primary with a synchronous standby.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class SeatStandbySpec : TestBed, IDisposable
{
    private readonly PostgresWithStandby _servers = new();
    private Replica? _replica;

    public override Task InitializeAsync()
    {
        // With this default, the server would not even warn of a cancelled commit.
        _servers.Execute(Database, $"ALTER DATABASE {Database} SET client_min_messages = error");
        _servers.MakeSynchronous();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_seat_should_decide_nothing_whose_commit_was_cancelled_and_lose_nothing_in_the_failover()
    {
        var replica = await StartAsync(
            $"Host=127.0.0.1:{_servers.PrimaryPort},127.0.0.1:{_servers.StandbyPort};Username=postgres;Target Session Attributes=primary");
        await replica.TokenAsync();
        _servers.CutOffStandby();

        var decision = replica.DecideAsync("first");
        await CancelCommitsAsync(replica.Consensus, decision);
        _servers.KillPrimary();
        _servers.Promote();

        Assert.Equal("first", await decision);
        Assert.Null(replica.Keeper.RecordedLoss);
        await replica.DisposeAsync();
        Assert.Equal("first", await (await StartAsync(_servers.ConnectionTo(Database))).DecideAsync("second"));
    }

    [Fact]
    public async Task Only_a_primary_that_commits_should_renew_a_hold_and_it_needs_no_free_connection()
    {
        _servers.Execute(Database, "CREATE ROLE shop LOGIN; GRANT ALL ON SCHEMA public TO shop");
        var replica = await StartAsync($"{_servers.ConnectionTo(Database)};Username=shop", "seats.takeover-wait = 5s");
        await replica.TokenAsync();
        _servers.Execute(Database, "ALTER ROLE shop CONNECTION LIMIT 0");
        var until = replica.Keeper.Read(holder => holder.HeldUntil);
        await UntilAsync(() => replica.Keeper.Read(holder => holder.HeldUntil) > until + TimeSpan.FromSeconds(2));
        _servers.Execute(Database, "ALTER ROLE shop CONNECTION LIMIT -1");

        _servers.CutOffStandby();
        _servers.Promote();
        _servers.DemoteFormerPrimary();

        await UntilAsync(() => replica.Keeper.Problem?.Contains("read-only", StringComparison.Ordinal) == true);
        await UntilAsync(() => !replica.Keeper.Hold.IsConfirmed);
    }

    public override async Task DisposeAsync()
    {
        if (_replica is not null)
            await _replica.DisposeAsync();
        await base.DisposeAsync();
    }

    public void Dispose() => _servers.Dispose();

    /// <summary>Cancels each commit immediately, as no timeout would, until the node reports that.</summary>
    private async Task CancelCommitsAsync(Consensus node, Task decision)
    {
        await UntilAsync(() => _servers.CancelWaitingCommits() >= 0 && (decision.IsCompleted
            || node.JournalProblem is { } problem && problem.Contains("its journal", StringComparison.Ordinal)
                && problem.Contains("synchronous standby", StringComparison.Ordinal)));
        Assert.False(decision.IsCompleted);
    }

    private async Task<Replica> StartAsync(string connection, string settings = "") => _replica = await Replica.StartAsync(
        akka => akka.WithSqlPersistence(connection, "PostgreSQL"), Path.Combine(Folder, Guid.NewGuid().ToString("N")), settings);
}
