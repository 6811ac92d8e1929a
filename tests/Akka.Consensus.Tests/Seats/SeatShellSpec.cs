using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Inspection;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Telemetry;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The parts of the rules of seats that the shell keeps, and that the simulator therefore cannot check.</summary>
[Trait("Tier", "gate")]
public sealed class SeatShellSpec : TestBed
{
    private const string Provider = "SQLite.MS";

    private readonly StatementFaults _faults = new();
    private readonly List<Replica> _replicas = [];

    private string Connection => SqliteDatabase();

    [Fact]
    public async Task A_process_should_not_open_the_journal_of_a_seat_that_it_has_only_reserved()
    {
        var holder = await StartAsync();
        await holder.TokenAsync();
        holder.Consensus.View.IsStopping = true;
        await UntilAsync(() => holder.Keeper.Read(seat => seat.View.Table.Seats[0].IsStopping));

        var successor = await StartAsync();

        Assert.Equal(SeatPhase.Waiting, successor.Keeper.Read(seat => seat.Phase));
        Assert.False(successor.Keeper.Opened.IsCompleted);
        await holder.DecideAsync("after the reservation");
        Assert.False(successor.Consensus.JournalOpened.IsCompleted);
        await holder.DisposeAsync();
        Assert.Equal("after the reservation", await successor.DecideAsync("after the take"));
    }

    [Fact]
    public async Task A_vote_should_count_once_if_the_answer_to_its_insert_is_lost()
    {
        var replica = await StartAsync();
        await replica.TokenAsync();
        var lost = _faults.LoseAnswerAsync<InsertRows>(IsOf("default-acceptor"));

        var token = await replica.TokenAsync();

        await lost;
        Assert.DoesNotContain(replica.Log, line => line.Contains("restarting", StringComparison.Ordinal));
        await replica.DisposeAsync();
        Assert.True(await (await StartAsync()).TokenAsync() > token);
    }

    [Fact]
    public async Task A_write_should_not_count_if_its_insert_arrives_after_a_takeover()
    {
        var replica = await StartAsync();
        await UntilIdleAsync(replica);
        var (journal, takeover) = (JournalExtension.Get(replica.System).Journal, new TaskCompletionSource());
        var delayed = _faults.DelayAsync<InsertRows>(IsOf("role"), takeover.Task);
        var write = ForeignRow.WriteAsync(journal);
        await delayed;

        ChangeTable(replica, table => table.With(table.Seats[0].TakenBy(process: 2, TimeSpan.FromHours(1), table.Next)));
        takeover.SetResult();

        Assert.Contains("was given up", (await Assert.ThrowsAsync<IOException>(() => write)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_should_confirm_the_hold_from_the_time_before_it_was_sent()
    {
        var (replica, answer) = (await StartAsync("seats.takeover-wait = 18s"), new TaskCompletionSource());
        var read = await _faults.DelayAnswerAsync<CheckSeats>(check => check.Update is not null, answer.Task);
        var executedBy = JournalHold.Now;

        answer.SetResult();

        await UntilAsync(() => replica.Keeper.Read(_ => read.AnsweredAt) >= executedBy);
        Assert.True(read.SentAt < executedBy);
    }

    [Fact]
    public async Task Clients_should_reach_no_other_process_while_the_hold_has_lapsed()
    {
        var replica = await StartAsync("seats.takeover-wait = 5s");
        var (routes, other) = (replica.Consensus.Peers.Routes, new Address("akka.tcp", replica.System.Name, "127.0.0.1", FirstPort));
        routes.Gates.Contacts!.Add(other);
        await UntilAsync(MaySend);

        _faults.IsAway = true;

        // After a failure, a statement that was still under way cannot confirm the hold by itself.
        await UntilAsync(() => replica.Keeper.Read(seat => seat.Failure) is not null && !replica.Keeper.Hold.IsConfirmed);
        Assert.False(MaySend());
        _faults.IsAway = false;
        await UntilAsync(MaySend);

        bool MaySend() => !routes.At(other, Role.Proposer).IsNobody();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_status_of_an_idle_group_should_be_unhealthy_while_the_database_fails_or_hangs(bool hangs)
    {
        var (replica, answer) = (await StartAsync(), new TaskCompletionSource());
        await UntilIdleAsync(replica);

        if (hangs)
            await _faults.DelayAnswerAsync<CheckSeats>(check => check.Update is not null, answer.Task);
        else
            _faults.IsAway = true;

        await UntilAsync(async () => (await ProblemsAsync()).Any(p => p.Contains("cannot use the database", StringComparison.Ordinal)));
        using (var metrics = new Recording(replica.Consensus.Settings.Group, hasActivities: false))
            Assert.InRange(Assert.Single(metrics.Ask("akka.consensus.database.silence", "node", replica.Id)), 10, double.MaxValue);
        _faults.IsAway = false;
        answer.SetResult();
        await UntilAsync(async () => (await ProblemsAsync()).Count == 0);

        async Task<IReadOnlyList<string>> ProblemsAsync() =>
            Diagnosis.Of(await replica.Locks.GetStatusAsync(Patience), hasQuorum: true, contention: null).Problems;
    }

    [Fact]
    public async Task A_holder_should_write_rows_again_that_it_has_only_recovered()
    {
        await using (var former = await StartAsync())
        {
            await former.Consensus.JournalOpened;
            await ForeignRow.WriteAsync(JournalExtension.Get(former.System).Journal);
        }

        var replica = await StartAsync();
        await replica.TokenAsync();
        var journal = JournalExtension.Get(replica.System).Journal;
        Assert.Equal(1, await journal.Thread.RunAsync(() => journal.Highest("role")));

        SqliteStatement.Execute(Connection, "DELETE FROM journal WHERE persistence_id LIKE '%/role'");

        await UntilAsync(() =>
            SqliteStatement.Execute(Connection, "SELECT count(*) FROM journal WHERE persistence_id LIKE '%/role'") is 1L);
    }

    [Fact]
    public async Task A_seat_with_a_new_id_should_ignore_the_snapshot_of_its_former_id()
    {
        var voter = await StartAsync();
        var former = await AddRemovedSeatAsync(voter);
        var snapshot = SnapshotPiecesSpec.Of(Versions.Fifth, mebibytes: 1);
        var content = voter.System.Serialization.Serialize(snapshot);

        var renewed = await StartAsync();
        await renewed.Consensus.JournalOpened;

        // The former holder's statement arrives after the new one has deleted what it found.
        voter.Keeper.Snapshots.Store(new($"{former.Prefix}role", former.SnapshotNumber(1), content));
        var table = JournalExtension.Get(renewed.System).Snapshots;
        Assert.Equal(former.Prefix, (await renewed.Keeper.Opened).Prefix);
        Assert.Null(table.Load("role", NoLogger.Instance));
        voter.Keeper.Snapshots.Store(new($"{former.Prefix}role", (await renewed.Keeper.Opened).SnapshotNumber(1), content));
        Assert.NotNull(table.Load("role", NoLogger.Instance));
    }

    [Fact]
    public async Task The_rows_of_former_ids_should_be_deleted_in_steps_after_the_start_even_if_they_cannot_be_read()
    {
        var (former, steps) = await AddRowsOfFormerIdsAsync();
        var opened = new TaskCompletionSource();
        var firstStep = _faults.DelayAsync<CheckRows>(
            check => check.Ranges is [{ First: 1 } range] && range.Stream.StartsWith(former.Prefix, StringComparison.Ordinal), opened.Task);

        var renewed = await StartAsync();
        await renewed.Consensus.JournalOpened;

        Assert.Equal(TimeSpan.Zero, (await firstStep).AnsweredAt);
        opened.SetResult();
        await UntilAsync(() => CountRows($"{former.Prefix}%", former.RowBase * 2) == 0);
        AssertSmall(steps);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_interrupted_deletion_should_be_finished_in_steps_by_a_trim_or_by_the_next_holder(bool trims)
    {
        var (former, steps) = await AddRowsOfFormerIdsAsync();
        var failed = _faults.FailAsync<DeleteRows>(delete => delete.Stream.StartsWith(former.Prefix, StringComparison.Ordinal)
            && delete.UpTo > former.RowBase);
        var renewed = await StartAsync();
        await failed;

        if (trims)
        {
            var journal = JournalExtension.Get(renewed.System).Journal;
            Assert.Null(await journal.Thread.RunAsync(() => journal.Thread.Try(() => journal.Delete("default-acceptor", upTo: 0))));
        }
        else
        {
            var id = renewed.Id;
            await renewed.DisposeAsync();
            Assert.Equal(id, (await StartAsync()).Id);
        }

        await UntilAsync(() => CountRows($"{former.Prefix}default-acceptor", former.RowBase * 2) == 0);
        AssertSmall(steps);
    }

    [Theory]
    [InlineData(nameof(Role.Coordinator), true)]
    [InlineData(nameof(Role.CommitAcceptor), true)]
    [InlineData(nameof(Role.Acceptor), false)]
    public async Task A_removed_seat_should_keep_its_id_only_if_transactions_may_need_its_journal(string roleWithRows, bool keepsId)
    {
        var voter = await StartAsync();
        var removed = await AddRemovedSeatAsync(voter);
        Insert(voter, removed.Prefix + RoleActor.PersistenceOf("default", Enum.Parse<Role>(roleWithRows)).Id, number: 1, [1]);

        var chosen = await ChooseSeatAsync();

        OwnSeat.In(chosen)!.Dispose();
        var id = IdOf(chosen);
        Assert.Equal((removed.Name, keepsId), (NodeName.Of(id), id == removed.Id));
    }

    [Fact]
    public async Task A_name_that_is_changed_after_the_choice_of_the_seat_should_be_refused()
    {
        var chosen = await ChooseSeatAsync();

        foreach (var name in (string[])["", "pod-0"])
        {
            var settings = ConsensusSettings.Create(ConfigurationFactory.ParseString($"akka.consensus.name = {Quoted(name)}")
                .WithFallback(chosen).WithFallback(Consensus.DefaultConfig()));
            var refusal = Assert.Throws<ConsensusConfigurationException>(settings.Setup.CheckVoter);
            Assert.Contains("Remove akka.consensus.name", refusal.Message, StringComparison.Ordinal);
        }

        OwnSeat.In(chosen)!.Dispose();
    }

    [Fact]
    public async Task A_node_should_vote_if_the_application_has_started_its_plugins_first()
    {
        Config application = """
            akka { loglevel = OFF, actor.provider = cluster, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            akka.consensus.client.request-timeout = 1m
            akka.persistence.journal.auto-start-journals = [akka.consensus.journal]
            akka.persistence.snapshot-store.auto-start-snapshot-stores = [akka.consensus.snapshot-store]
            """;
        var system = ActorSystem.Create("shop", application.WithFallback(await ChooseSeatAsync()).WithFallback(Consensus.DefaultConfig()));
        Persistence.Persistence.Instance.Apply(system);
        foreach (var plugin in (string[])["journal", "snapshot-store"])
            await system.ActorSelection($"/system/akka.consensus.{plugin}").ResolveOne(Patience);

        Assert.Equal("value", await ConsensusRegister.Get(system).DecideAsync("key", "value").WaitAsync(Patience));

        await system.Terminate();
        await LocalGroup.UntilClosedAsync(system);
    }

    public override async Task DisposeAsync()
    {
        _faults.IsAway = false;
        await Task.WhenAll(_replicas.Select(replica => replica.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    private static NodeId IdOf(Config chosen) => new(chosen.GetString("akka.consensus.node-id"));

    private static Predicate<InsertRows> IsOf(string role) => insert => insert.Batch.Stream.EndsWith($"/{role}", StringComparison.Ordinal);

    /// <summary>After it has recorded its address and its group, a sole voter does not change the table by itself.</summary>
    private static Task UntilIdleAsync(Replica voter) => UntilAsync(async () => await voter.TokenAsync() > 0
        && voter.Keeper.Read(holder => holder.View.Table) is { Seats: [{ Address: not "" }] } table
        && table.Revision == voter.Consensus.Peers.Identity.Membership.Revision);

    /// <summary>The seat of a learner that crashed, and that the group has removed.</summary>
    private static async Task<Seat> AddRemovedSeatAsync(Replica voter, long generation = 0)
    {
        await UntilIdleAsync(voter);
        return ChangeTable(voter, table => table.With(Seat.Create(index: 1, generation, process: 2, table.Next) with
        {
            TakenIn = table.Next,
            IsRemoved = true,
        })).Seats[1];
    }

    /// <summary>Writes the next row as another process would.</summary>
    private static SeatTable ChangeTable(Replica replica, Func<SeatTable, SeatTable> change)
    {
        var table = change(replica.Keeper.Read(holder => holder.View.Table));
        Insert(replica, SeatTable.Stream, table.Next, table.ToRow());
        return table;
    }

    private static void Insert(Replica replica, string stream, long number, byte[] row) =>
        replica.Keeper.Database.OpenSeats().Insert(new(new(stream, number, [row])));

    private static void AssertSmall(ConcurrentQueue<long> steps)
    {
        Assert.InRange(steps.Max(), 1, JournalSweeper.DefaultStep);
        Assert.InRange(steps.Count, 1, 20);
    }

    /// <summary>A removed seat with the rows of two ids, and with pieces whose numbers have gaps. The plugin can read none.</summary>
    /// <returns>The seat, and how many rows each later deletion in its streams covers.</returns>
    private async Task<(Seat Former, ConcurrentQueue<long> Steps)> AddRowsOfFormerIdsAsync()
    {
        var voter = await StartAsync();
        var former = await AddRemovedSeatAsync(voter, generation: 1);
        Write("default-acceptor", count: 300, i => i);
        Write("default-acceptor", count: 700, i => former.RowBase + 5000 + i);
        Write("default-acceptor/pieces", count: 300, i => former.RowBase + (i * 1024));

        var steps = new ConcurrentQueue<long>();
        _faults.Observer = statement =>
        {
            if (statement is DeleteRows delete && delete.Stream.StartsWith(former.Prefix, StringComparison.Ordinal))
                steps.Enqueue(CountRows(delete.Stream, delete.UpTo));
        };
        return (former, steps);

        void Write(string stream, int count, Func<long, long> number) => SqliteStatement.Execute(Connection,
            "INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, identifier) VALUES " + string.Join(", ",
                Enumerable.Range(1, count)
                    .Select(i => $"(0, 0, 'akka-consensus/default/{former.Prefix}{stream}', {number(i)}, x'00', 987654)")));
    }

    private long CountRows(string stream, long upTo) => (long)SqliteStatement.Execute(Connection,
        $"SELECT count(*) FROM journal WHERE persistence_id LIKE '%{stream}' AND sequence_number <= {upTo} AND NOT deleted")!;

    /// <summary>Chooses a seat without starting its node. The caller releases it.</summary>
    private Task<Config> ChooseSeatAsync()
    {
        Config settings = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}";
        return Task.Run(() => Consensus.Identify(settings.WithFallback(SqlPlugins.For(Provider, Connection))));
    }

    private async Task<Replica> StartAsync(string settings = "")
    {
        _replicas.Add(await Replica.StartAsync(akka => akka.AddSetup(_faults.Setup).WithSqlPersistence(Connection, Provider),
            Path.Combine(Folder, $"replica-{_replicas.Count}"), settings));
        return _replicas[^1];
    }
}
