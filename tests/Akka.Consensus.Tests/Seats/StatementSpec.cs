using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Migrations;
using Akka.Consensus.Seats.Database;
using Akka.Persistence;
using Xunit;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The results of a seat's statements on any database. The simulator only has a model of them.</summary>
public abstract class StatementSpec : TestBed
{
    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    protected Config Application => SqlPlugins.For(Provider, Connection);

    /// <summary>The plugin's table mapping for the tables of an older plugin.</summary>
    protected abstract string OtherMapping { get; }

    /// <summary>A query for all columns and indexes, as one text.</summary>
    protected abstract string DescribeTables { get; }

    [Fact]
    public void An_insert_should_be_committed_before_the_statement_that_travels_with_it_begins()
    {
        using var seat = new SeatStatements(Application);
        var connector = seat.Database.Journal.Connector;
        using var link = new DatabaseLink(connector, smallestPool: 0);
        var insert = new TableSql(connector.Dialect, connector.Names, "prefix/").Insert(Insert("a", first: 1));

        // This failure would undo an open transaction.
        Assert.Throws<IOException>(() => link.Execute(insert.Then(new Sql("SELECT * FROM missing")) with { IsFrequent = false }));

        Assert.Equal(1L, Execute("SELECT count(*) FROM journal"));
    }

    [Fact]
    public void A_renewal_should_replace_only_its_own_entries_and_list_them_up_to_a_number()
    {
        const long Client = 1L << 62;
        using var seat = new SeatStatements(Application);
        long[] Renew(long first, long number, long last) =>
            [.. seat.Run(new RenewKey(first, new Row(KeyRing.Stream, number, [1]), last)).Rows.Select(row => row.Number).Order()];

        Assert.Equal([10], Renew(first: 10, number: 10, long.MaxValue));
        Assert.Equal([10, Client + 20], Renew(Client + 20, Client + 20, long.MaxValue));
        Assert.Equal([10, Client + 1], Renew(Client, Client + 1, last: 100));
        Assert.Equal([12, Client + 1, Client + 20], Renew(first: 10, number: 12, long.MaxValue));
        seat.Run(new DeleteKeys([12, Client + 20]));
        Assert.Equal([Client + 2], Renew(Client, Client + 2, long.MaxValue));
    }

    [Fact]
    public void The_read_of_a_vote_should_find_its_rows_and_the_table_of_seats()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert(SeatTable.Stream, first: 4));
        seat.Run(Insert("a", first: 1, count: 2));

        var read = seat.Run(Vote("a", 3)).Check!;

        Assert.Equal((4, false, (3, 3, 0)), (read.Number, read.IsStandby, ResultOf(read.Ranges[0])));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_plugin_should_read_the_rows_and_snapshots_of_a_seat(bool hasOtherMapping)
    {
        Config mapping = !hasOtherMapping ? Config.Empty : $$"""
            akka.persistence.journal.sql { table-mapping = {{OtherMapping}}, tag-write-mode = Csv }
            akka.persistence.snapshot-store.sql.table-mapping = {{OtherMapping}}
            """;
        var config = mapping.WithFallback(Application);
        using var seat = new SeatStatements(config);
        seat.Run(Insert("a", first: 1, count: 256));
        seat.Run(new DeleteRows("a", upTo: 254));
        seat.Run(Insert("b", first: 7));
        seat.Run(new DeleteRows("b", upTo: 9));
        Array.ForEach<StoreSnapshot>([new("a", 1, [1]), new("a", 2, [2]), new("a", 3, [2]), new("a", 3, [3])], store => seat.Run(store));
        seat.Run(new DeleteOlderSnapshots("a", 2));

        var system = await StartPluginsAsync(ConfigurationFactory
            .ParseString("akka.persistence { journal.sql.auto-initialize = off, snapshot-store.sql.auto-initialize = off }")
            .WithFallback(config));
        var plugin = new PluginReader(system, config.GetConfig("akka.persistence.journal.sql"),
            config.GetConfig("akka.persistence.snapshot-store.sql"), "akka-consensus/default/");

        Assert.Equal([(255, "FF"), (256, "00")], plugin.Read("a", 1, 300, max: 300).Select(row => (row.SequenceNr, Hex(row.Payload))));
        Assert.Equal((0, 7), (plugin.Read("b", 1, 300, max: 300).Count, plugin.Highest("b")));
        Assert.Equal([null, "02", "03"], Enumerable.Range(1, 3).Select(upTo => Hex(plugin.LatestSnapshot("a", upTo)?.Snapshot)));

        static string? Hex(object? payload) => payload is null ? null : Convert.ToHexString((byte[])payload);
    }

    [Fact]
    public virtual async Task The_tables_of_a_seat_should_be_those_that_the_plugin_creates()
    {
        new SeatStatements(Application).Dispose();
        var own = Execute(DescribeTables);
        Execute("DROP TABLE journal; DROP TABLE snapshot; DROP TABLE tags");

        await StartPluginsAsync(Application);

        Assert.Equal($"{Execute(DescribeTables)}".Split('\n'), $"{own}".Split('\n'));
    }

    [Fact]
    public async Task Replicas_that_start_together_should_all_find_their_tables()
    {
        using var together = new Barrier(4);

        await Task.WhenAll(Enumerable.Range(1, together.ParticipantCount).Select(number => Task.Factory.StartNew(() =>
        {
            together.SignalAndWait();
            using var seat = new SeatStatements(Application);
            seat.Run(Insert("a", number));
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.Equal(4L, Execute("SELECT count(*) FROM journal"));
    }

    [Fact]
    public void An_update_that_finds_no_row_should_confirm_nothing()
    {
        using var seat = new SeatStatements(Application);
        foreach (var (stream, number) in new[] { ("a", 1), ("b", 2) })
        {
            seat.Run(Insert(stream, number));
            seat.Run(new StoreSnapshot(stream, number, [1]));
        }

        Assert.Equal((true, false), (seat.Run(Update("a", 1)).HasUpdated, seat.Run(Update("a", 2)).HasUpdated));
        Assert.Equal((true, false), (UpdatesSnapshot(1), UpdatesSnapshot(2)));

        bool UpdatesSnapshot(long number) => seat.Run(new CheckSnapshots([]) { Update = new("a", number, Patience) }).HasUpdated;
    }

    [Fact]
    public void An_update_should_change_its_row_so_that_there_is_something_to_commit()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 2));
        var (first, second) = (TimeOf(1), TimeOf(2));

        seat.Run(Update("a", 1));

        Assert.NotEqual(first, TimeOf(1));
        Assert.Equal(second, TimeOf(2));

        object? TimeOf(int number) => Execute($"SELECT created FROM journal WHERE sequence_number = {number}");
    }

    [Fact]
    public void A_check_should_count_only_the_rows_that_exist_in_its_range()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 7));
        Execute("DELETE FROM journal WHERE sequence_number IN (4, 6)");
        seat.Run(Insert("a/pieces", first: 1, count: 7));

        var check = seat.Run(new CheckRows([new RowRange("a", 2, 6), new RowRange("a", 4, 4), RowRange.After("a", 5)]));

        Assert.Equal([(3, 5, 0), (0, 0, 0), (1, 7, 0)], check.Ranges.Select(ResultOf));
    }

    [Fact]
    public void A_check_should_tell_the_end_of_a_trim_from_a_row()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 5));

        seat.Run(new DeleteRows("a", upTo: 3));

        Assert.Equal((2, 5, 3), ResultOf(seat.Run(new CheckRows([RowRange.After("a", 0)])).Ranges[0]));
    }

    [Fact]
    public void A_check_should_see_only_the_last_table_of_its_own_group()
    {
        using SeatStatements seat = new(Application), other = new(Application, group: "other");
        other.Run(Insert(SeatTable.Stream, first: 8));
        seat.Run(Insert(SeatTable.Stream, first: 1, count: 3));
        seat.Run(Insert("a", first: 9));

        var check = seat.Run(Update(SeatTable.Stream, 1));

        Assert.Equal(3, check.Number);
        Assert.Equal([3], check.Row);
    }

    [Fact]
    public void An_insert_should_fail_as_a_whole_if_one_of_its_numbers_is_in_use()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 2));

        Assert.NotNull(seat.Try(Insert("a", first: 1, count: 3)).Failure);

        Assert.Equal([2], seat.Run(new ReadRows("a", first: 1)).Rows.Select(row => row.Number));
    }

    [Fact]
    public void A_read_should_notice_a_missing_row_and_a_replay_should_continue_after_a_long_gap()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1));
        seat.Run(Insert("a", first: 5000));

        Assert.Null(seat.Run(new ReadRow("a", 2)).Row);
        Assert.Equal([5000], seat.Run(new ReadRows("a", first: 2)).Rows.Select(row => row.Number));
    }

    [Fact]
    public void Each_statement_should_report_a_failure_of_the_database()
    {
        using var seat = new SeatStatements(Application);
        Execute("ALTER TABLE journal RENAME TO former_journal; ALTER TABLE snapshot RENAME TO former_snapshot");
        Statement[] statements =
        [
            new ReadHighest("a"), new ReadRow("a", 1), new ReadRows("a", 1), Insert("a", 1), new DeleteRows("a", 1), Update("a", 1),
            new StoreSnapshot("a", 1, [1]), new DeleteOlderSnapshots("a", 2), new CheckSnapshots([RowRange.After("a", 0)]),
        ];

        Assert.All(statements, statement => Assert.NotNull(seat.Try(statement).Failure));
        Assert.Throws<IOException>(() => seat.Snapshots.Latest("a"));
    }

    /// <summary>Runs a statement, and returns its first value.</summary>
    protected abstract object? Execute(string sql);

    /// <summary>How often the client sends something after the server has, for a statement that it has sent before.</summary>
    protected async Task<int> RoundTripsOfAVoteAsync(int port)
    {
        var (trips, wasAnswer) = (0, true);
        await using var network = new TcpProxy(port)
        {
            IsCut = (_, isAnswer) =>
            {
                if (Interlocked.Exchange(ref wasAnswer, isAnswer) && !isAnswer)
                    Interlocked.Increment(ref trips);
                return false;
            },
        };
        using var seat = new SeatStatements(SqlPlugins.For(Provider, $"{Connection};Port={network.Port}"));
        seat.Run(Vote("a", 1));
        var before = trips;
        seat.Run(Vote("a", 2));
        return trips - before;
    }

    private static (long Count, long Highest, long Trimmed) ResultOf(RowRange range) => (range.Count, range.Highest, range.Trimmed);

    /// <summary>Completes when both plugins have answered an actor.</summary>
    private async Task<ExtendedActorSystem> StartPluginsAsync(Config config)
    {
        var (system, recovered) = (StartSystem("plain", ConfigurationFactory.ParseString(LongTimeouts).WithFallback(config)),
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        system.ActorOf(Props.Create(() => new Recovering(recovered)));
        await recovered.Task.WaitAsync(Patience);
        return (ExtendedActorSystem)system;
    }

    private sealed class Recovering : ReceivePersistentActor
    {
        public Recovering(TaskCompletionSource recovered) => Recover<RecoveryCompleted>(_ => recovered.SetResult());

        public override string PersistenceId => "any";
    }
}
