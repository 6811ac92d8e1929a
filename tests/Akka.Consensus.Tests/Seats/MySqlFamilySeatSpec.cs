using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Event;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats on MySQL and MariaDB, which can cut a value off without an error.</summary>
public abstract class MySqlFamilySeatSpec(MySqlFamilyServer server) : SeatSpec
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    [Fact]
    public async Task Short_columns_should_get_pieces_that_fit_and_a_warning_with_the_statement_that_widens_them()
    {
        await ShortenAsync("message BLOB NOT NULL", "snapshot VARBINARY(50000)");

        await using (var replica = await StartAsync())
        {
            await replica.TokenAsync();
            await AssertLargeValuesAreKeptAsync(JournalExtension.Get(replica.System));
            Assert.Equal(
                ["ALTER TABLE `journal` MODIFY `message` LONGBLOB NOT NULL", "ALTER TABLE `snapshot` MODIFY `snapshot` LONGBLOB NULL"],
                Widenings(replica));
            Widenings(replica).ForEach(statement => Execute(statement));
        }

        var next = await StartAsync();
        await next.TokenAsync();
        Assert.Empty(Widenings(next));

        static List<string> Widenings(Replica replica) => [.. replica.Log.SelectMany(line => line.Split("Widen the column: ").Skip(1))];
    }

    [Fact]
    public async Task A_binary_log_that_is_not_synced_should_be_refused_until_the_operator_vouches_for_it()
    {
        Execute("SET GLOBAL sync_binlog = 0");

        Assert.Contains("sync_binlog is 0", (await Assert.ThrowsAsync<JournalException>(() => StartAsync())).Message);
        await (await StartAsync("journal.assume-durable = on")).TokenAsync();
    }

    [Fact]
    public void A_missing_database_should_be_recognized()
    {
        using var database = SeatStartSpec.DatabaseOf(SqlPlugins.For(Provider, $"{Connection};Database=missing"));

        Assert.True(DatabaseErrors.IsMissingDatabase(Assert.Throws<IOException>(database.Prepare)));
    }

    [Fact]
    public async Task A_row_that_cannot_be_split_and_does_not_fit_should_not_be_written()
    {
        await ShortenAsync("message TINYBLOB NOT NULL", "snapshot BLOB");
        var replica = await StartAsync();
        await replica.TokenAsync();
        var events = replica.Keeper.Database.OpenJournal();
        var insert = new Core.Seats.InsertRows(new Core.Seats.RowBatch("whole", 1, [new byte[256]]));

        replica.Keeper.RunnerFor(events).Run([insert]);

        Assert.Contains("holds only 255 bytes", insert.Failure, StringComparison.Ordinal);
        Assert.Equal(0L, Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%/whole'"));
    }

    [Fact]
    public async Task A_seat_should_leave_the_connections_of_a_read_only_server()
    {
        var replica = await StartAsync();
        var token = await replica.TokenAsync();

        MakeOpenConnectionsReadOnly();

        Assert.True(await replica.TokenAsync() > token);
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        Execute("SET GLOBAL sql_mode = DEFAULT, GLOBAL sync_binlog = 1");
    }

    protected override object? Execute(string sql) => MySqlFamilyServer.Execute(Connection, sql);

    protected override void RefuseInserts() =>
        Execute("CREATE TRIGGER refuse BEFORE INSERT ON journal FOR EACH ROW SIGNAL SQLSTATE '45000'");

    protected override void AllowInserts() => Execute("DROP TRIGGER refuse");

    private static Task<Done> AssertLargeValuesAreKeptAsync(JournalExtension store) => store.Journal.Thread.RunAsync(() =>
    {
        var snapshot = SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 1);
        var row = snapshot.State.ToArray();

        store.Journal.Write([new Persistent(new StoredRow(row), 1, "some-role")]);
        store.Snapshots.Save("other", snapshot, NoLogger.Instance);

        var read = Assert.Single(store.Journal.Read("some-role", from: 1, to: 1, max: 1));
        Assert.True(((StoredRow)read.Payload).Bytes.AsSpan().SequenceEqual(row), "The row was cut off.");
        Assert.True(store.Snapshots.Load("other", NoLogger.Instance) is { IsWhole: true }, "The snapshot was cut off.");
        return Done.Instance;
    });

    /// <summary>They get the error of <c>read_only</c>, as if they led to a former primary. Later connections can write.</summary>
    private void MakeOpenConnectionsReadOnly() => Execute($"""
        CREATE TRIGGER former_primary BEFORE INSERT ON journal FOR EACH ROW
        IF CONNECTION_ID() <= {Execute("SELECT max(id) FROM information_schema.processlist")} THEN
          SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1290, MESSAGE_TEXT = 'The server is running with the --read-only option';
        END IF
        """);

    /// <summary>Leaves empty tables with these columns, on a server that is not strict.</summary>
    private async Task ShortenAsync(string message, string snapshot)
    {
        await (await StartAsync()).DisposeAsync();
        Execute($"TRUNCATE journal; TRUNCATE snapshot; ALTER TABLE journal MODIFY {message}; ALTER TABLE snapshot MODIFY {snapshot}");
        Execute("SET GLOBAL sql_mode = ''");
    }
}

[Trait("Tier", "long")]
public sealed class MariaDbSeatSpec(MariaDbServer server) : MySqlFamilySeatSpec(server), IClassFixture<MariaDbServer>;

[Trait("Tier", "long")]
public sealed class MySqlSeatSpec(MySqlServer server) : MySqlFamilySeatSpec(server), IClassFixture<MySqlServer>;
