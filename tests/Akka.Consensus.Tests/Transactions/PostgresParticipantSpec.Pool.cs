using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

// A participant that shares its data source with the application.
public sealed partial class PostgresParticipantSpec
{
    private const string OtherSessions =
        "pg_stat_activity WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()";

    [Theory]
    [InlineData(10, Vote.Yes, 101)]
    [InlineData(2, Vote.No, 100)]
    [InlineData(1, Vote.Yes, 101)]
    public async Task A_decision_should_pass_an_exhausted_pool_and_leave_no_connection_beside_it(int poolSize, Vote other, long expected)
    {
        var bank = Bank($"Maximum Pool Size={poolSize}");
        var gate = await PrepareBehindGateAsync(bank, bank.Start());
        var requests = await ExhaustPoolAsync(bank, poolSize);

        gate.Tell(other);

        await AssertAsync(bank, expected);
        await Task.WhenAll(requests);
        await UntilAsync(() => (long)bank.Execute($"SELECT count(*) FROM {OtherSessions}")! == poolSize);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_application_should_get_every_connection_of_a_pool_that_exactly_fits_a_limit(int poolSize)
    {
        var user = $"shop_{poolSize}";
        var bank = Bank($"Username={user};Maximum Pool Size={poolSize}");
        bank.Execute($"CREATE ROLE {user} LOGIN CONNECTION LIMIT {poolSize}");
        bank.Execute($"GRANT ALL ON SCHEMA public TO {user}; GRANT ALL ON accounts TO {user}");
        Assert.IsType<Committed>(await node.CommitAsync((bank.Start(), new Move("ada", 1))));
        await AssertAsync(bank, 101);

        await TakeAsync(poolSize);

        async Task TakeAsync(int connections)
        {
            await using var taken = await bank.Source.OpenConnectionAsync();
            if (connections > 1)
                await TakeAsync(connections - 1);
        }
    }

    [Fact]
    public async Task A_connection_that_the_server_has_closed_should_be_replaced()
    {
        var bank = Bank("Maximum Pool Size=2");
        var gate = await PrepareBehindGateAsync(bank, bank.Start());

        bank.Execute($"SELECT pg_terminate_backend(pid) FROM {OtherSessions} AND state = 'idle'");
        gate.Tell(Vote.Yes);

        await AssertAsync(bank, 101);
    }

    [Fact]
    public async Task A_half_open_connection_should_be_replaced()
    {
        await using var proxy = new TcpProxy(server.Port);
        var bank = Bank($"Port={proxy.Port};Maximum Pool Size=1;Command Timeout=5;Cancellation Timeout=-1");
        var gate = await PrepareBehindGateAsync(bank, bank.Start());

        proxy.FreezeOpen();
        gate.Tell(Vote.Yes);

        await AssertAsync(bank, 101);
    }

    [Fact]
    public async Task A_participant_should_start_and_commit_despite_an_exhausted_pool()
    {
        var bank = Bank("Maximum Pool Size=2");
        var participant = bank.Start();
        var gate = await PrepareBehindGateAsync(bank, participant);
        await node.CrashAsync(participant);
        var requests = await ExhaustPoolAsync(bank, 2);

        bank.Start();
        gate.Tell(Vote.Yes);

        await AssertAsync(bank, 101);
        await Task.WhenAll(requests);
    }

    [Fact]
    public async Task A_participant_that_stops_should_close_its_connections()
    {
        var bank = Bank("Pooling=false");

        await bank.RunOnceAsync();

        await UntilAsync(() => bank.Execute($"SELECT count(*) FROM {OtherSessions}") is 0L);
    }

    /// <returns>The other participant, whose vote decides the transaction.</returns>
    private async Task<IActorRef> PrepareBehindGateAsync(SqlBank bank, IActorRef participant)
    {
        var gate = node.System.ActorOf(Props.Create<Gate>(bank.Name));
        _ = node.CommitAsync((participant, new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);
        return gate;
    }

    /// <returns>Requests of the application, each of which holds a connection while it waits for the prepared row.</returns>
    private static async Task<Task[]> ExhaustPoolAsync(SqlBank bank, int poolSize)
    {
        var requests = Enumerable.Range(0, poolSize).Select(async _ =>
        {
            await using var update = bank.Source.CreateCommand("UPDATE accounts SET balance = balance");
            update.CommandTimeout = 0;
            await update.ExecuteNonQueryAsync();
        }).ToArray();
        await UntilAsync(() => (long)bank.Execute($"SELECT count(*) FROM {OtherSessions} AND wait_event_type = 'Lock'")! == poolSize);
        return requests;
    }
}
