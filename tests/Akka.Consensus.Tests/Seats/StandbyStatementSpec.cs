using Akka.Consensus.Core.Seats;
using Akka.Consensus.Tests.Postgres;
using Xunit;
using static Akka.Consensus.Tests.Postgres.PostgresWithStandby;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's statements on PostgreSQL with a standby (rule 9).</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class StandbyStatementSpec : IDisposable
{
    private readonly PostgresWithStandby _servers = new();

    [Fact]
    public async Task A_cancelled_commit_should_fail_an_update_on_each_new_connection()
    {
        using var seat = new SeatStatements(SqlPlugins.For("PostgreSQL", _servers.ConnectionTo(Database)));
        seat.Run(Insert("a", first: 1));
        _servers.MakeSynchronous();
        _servers.CutOffStandby();

        // A failure closes the connection, so each update has another one.
        for (var connection = 0; connection < 3; connection++)
        {
            var update = Task.Run(() => seat.Try(Update("a", 1)));
            await UntilAsync(() => _servers.CancelWaitingCommits() > 0);
            Assert.Contains("synchronous standby", (await update.WaitAsync(Patience)).Failure, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_commit_should_fail_a_vote_although_the_server_hides_warnings(bool hasDataSource)
    {
        var connection = $"{_servers.ConnectionTo(Database)};Options=-c client_min_messages=error";
        await using var source = Npgsql.NpgsqlDataSource.Create(connection);
        using var seat = new SeatStatements(SqlPlugins.For("PostgreSQL", connection),
            setup: hasDataSource ? Actor.Setup.ActorSystemSetup.Create(new SeatDataSourceSetup(source)) : null);
        _servers.MakeSynchronous();
        seat.Run(Vote("a", 1));
        _servers.CutOffStandby();

        var vote = Task.Run(() => seat.Try(Vote("a", 2)));
        await UntilAsync(() => _servers.CancelWaitingCommits() > 0);

        Assert.Contains("synchronous standby", (await vote.WaitAsync(Patience)).Failure, StringComparison.Ordinal);
        Assert.NotNull(seat.Run(new ReadRow("a", 2)).Row);
    }

    [Fact]
    public async Task A_standby_should_say_that_it_is_one_and_confirm_no_update()
    {
        await using var name = new TcpProxy(_servers.PrimaryPort);
        using var seat = new SeatStatements(SqlPlugins.For("PostgreSQL", _servers.ConnectionTo(Database, name.Port)));
        seat.Database.OpenSeats().Insert(Insert("a", first: 1));
        _servers.UntilReplicated();

        name.Redirect(_servers.StandbyPort);

        Assert.True(seat.Run(new CheckSeats([])).IsStandby);
        Assert.Contains("read-only", seat.Try(Update("a", 1)).Failure, StringComparison.Ordinal);
    }

    public void Dispose() => _servers.Dispose();
}
