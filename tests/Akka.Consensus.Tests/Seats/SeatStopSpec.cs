using System.Runtime.InteropServices;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Hosting;
using Akka.Consensus.Seats;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Journal;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A process that is told to stop while it starts, or that crashes, and what its log says about its start and stop.</summary>
[Trait("Tier", "gate")]
public sealed class SeatStopSpec : TestBed
{
    private const string Provider = "SQLite.MS";

    private readonly StatementFaults _faults = new();
    private readonly List<Replica> _replicas = [];
    private readonly TaskCompletionSource<int> _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private string Connection => SqliteDatabase();

    [Fact]
    public async Task Process_1_should_exit_at_a_signal_while_it_waits_for_its_database()
    {
        using var seat = new OwnSeat(_exited.SetResult);
        var choice = ChooseAsync(seat, $"Data Source={Folder}/missing/application.db");

        seat.End.OnSignal(new PosixSignalContext(PosixSignal.SIGTERM));

        Assert.Equal(143, await _exited.Task.WaitAsync(Patience));
        await Assert.ThrowsAsync<OperationCanceledException>(() => choice);
    }

    [Fact]
    public async Task A_signal_that_the_host_handles_should_only_end_the_choice()
    {
        using var seat = new OwnSeat(_exited.SetResult);
        var answer = new TaskCompletionSource();
        var asked = _faults.DelayAnswerAsync<Statement>(_ => true, answer.Task);
        var choice = ChooseAsync(seat, Connection);
        await asked;

        seat.End.OnSignal(new PosixSignalContext(PosixSignal.SIGTERM) { Cancel = true });

        await Assert.ThrowsAsync<OperationCanceledException>(() => choice);
        Assert.False(_exited.Task.IsCompleted);
        answer.SetResult();
    }

    [Fact]
    public async Task A_signal_should_release_a_seat_whose_ActorSystem_has_not_started()
    {
        using var seat = new OwnSeat(_exited.SetResult);
        await ChooseAsync(seat, Connection);

        seat.End.OnSignal(new PosixSignalContext(PosixSignal.SIGINT));

        Assert.Equal(130, await _exited.Task.WaitAsync(Patience));
        Assert.Throws<OperationCanceledException>(seat.Claim);
        await (await StartAsync()).TokenAsync();
    }

    [Fact]
    public async Task A_process_that_stops_while_it_waits_should_not_take_the_seat()
    {
        var (holder, successor) = await StartHolderAndSuccessorAsync();
        successor.Consensus.View.IsStopping = true;
        await UntilAsync(() => successor.Keeper.Read(seat => seat.Node.IsStopping));
        var former = (await holder.Keeper.Opened).Holder;

        await holder.DisposeAsync();

        // The step that sees the free seat would take it, and is over when the keeper has read the node's status again.
        await UntilAsync(() => successor.Keeper.Read(seat => seat.View.Table.Seats[0].Holder != former));
        var seen = successor.Keeper.Read(seat => seat.Node.UnixTime);
        await UntilAsync(() => successor.Keeper.Read(seat => seat.Node.UnixTime) > seen);
        Assert.Equal(SeatPhase.Waiting, successor.Keeper.Read(seat => seat.Phase));
    }

    [Fact]
    public async Task A_process_that_waits_for_its_seat_should_not_be_told_to_start_voters()
    {
        var (holder, successor) = await StartHolderAndSuccessorAsync();
        holder.Keeper.Lose(new("The holder is paused."));
        var log = new RecordedLog(successor.System);

        QuorumWatch.Start(successor.System, limit: TimeSpan.Zero);

        // The watch has begun before this request, and gives up sooner.
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => successor.Locks.ListAsync("a", timeout: TimeSpan.FromSeconds(3)));
        Assert.DoesNotContain(log.Errors, line => line.StartsWith("No quorum", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_release_under_running_roles_should_end_the_hold_first_and_keep_the_locks()
    {
        var (crashing, answer) = (await StartAsync("client.session-ttl = 10m"), new TaskCompletionSource());
        var held = await crashing.Locks.Get("held").AcquireAsync(Patience);
        await _faults.DelayAnswerAsync<CheckSeats>(_ => true, answer.Task);

        crashing.Keeper.Release(limit: TimeSpan.Zero);

        Assert.False(crashing.Keeper.Hold.IsConfirmed);
        answer.SetResult();
        await crashing.Keeper.Released.WaitAsync(Patience);
        var successor = await StartAsync();
        Assert.True(await successor.TokenAsync() > held.Token.Value);
        Assert.Single((await successor.Locks.DescribeAsync("held")).Holders);
        crashing.Keeper.Lose(new("The process has crashed."));
    }

    [Fact]
    public async Task The_warnings_of_the_choice_should_reach_the_log_of_the_application()
    {
        var reads = 0;
        var outage = new StatementInterceptor((statement, execute) =>
        {
            if (Interlocked.Increment(ref reads) <= 20)
                throw new IOException("The connection was reset.");
            execute(statement);
        });

        _replicas.Add(await Replica.StartAsync(akka => akka.AddSetup(outage).WithSqlPersistence(Connection, Provider), Folder, ""));

        await UntilAsync(() => _replicas[0].Log.Any(line => line.StartsWith("The start was delayed", StringComparison.Ordinal)
            && line.EndsWith("The connection was reset.", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_request_that_a_stop_interrupts_should_not_count_as_a_failure_of_the_database()
    {
        using var silent = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
        silent.Start();
        using var database = SeatStartSpec.DatabaseOf(SqlPlugins.For("PostgreSQL", $"Host={silent.LocalEndpoint};Timeout=0"));
        var journal = database.OpenJournal();
        var request = journal.Thread.RunAsync(() => journal.Highest("a"));
        using var connection = await silent.AcceptTcpClientAsync().WaitAsync(Patience);

        journal.Thread.Close();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => request);
    }

    public override async Task DisposeAsync()
    {
        await Task.WhenAll(_replicas.Select(replica => replica.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    private async Task<(Replica Holder, Replica Successor)> StartHolderAndSuccessorAsync()
    {
        var holder = await StartAsync();
        await holder.TokenAsync();
        holder.Consensus.View.IsStopping = true;
        await UntilAsync(() => holder.Keeper.Read(seat => seat.View.Table.Seats[0].IsStopping));
        return (holder, await StartAsync());
    }

    private Task<OwnSeat> ChooseAsync(OwnSeat seat, string connection)
    {
        Config own = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)}, seats.takeover-wait = 1h }}";
        var config = own.WithFallback(SqlPlugins.For(Provider, connection)).WithFallback(Consensus.DefaultConfig());
        return Task.Run(() => SeatStart.Open(ConsensusSettings.Create(config), config, ActorSystemSetup.Create(_faults.Setup), seat: seat))
            .WaitAsync(Patience);
    }

    private async Task<Replica> StartAsync(string settings = "")
    {
        _replicas.Add(await Replica.StartAsync(akka => akka.AddSetup(_faults.Setup).WithSqlPersistence(Connection, Provider),
            Path.Combine(Folder, $"replica-{_replicas.Count}"), settings));
        return _replicas[^1];
    }
}
