using Akka.Consensus.Core.Seats;
using Akka.Consensus.Tests.Journal;
using Xunit;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's statements on MySQL and MariaDB.</summary>
public abstract class MySqlFamilyStatementSpec(MySqlFamilyServer server) : StatementSpec
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    protected override string OtherMapping => "mysql";

    // The plugin omits a further index if any database of the server has one with that name.
    protected override string DescribeTables => """
        SET group_concat_max_len = 100000;
        SELECT CAST(group_concat(line ORDER BY line SEPARATOR '\n') AS CHAR) FROM (
          SELECT concat_ws(' ', table_name, column_name, column_type, is_nullable, extra) AS line
          FROM information_schema.columns WHERE table_schema = DATABASE()
          UNION ALL SELECT concat_ws(' ', table_name, index_name, non_unique, seq_in_index, column_name)
          FROM information_schema.statistics WHERE table_schema = DATABASE() AND non_unique = 0) described
        """;

    /// <summary>Turns on semisynchronous replication. Without a replica, each commit then waits.</summary>
    protected abstract string WaitForReplica { get; }

    protected abstract string WaitForNobody { get; }

    [Fact]
    public async Task A_vote_should_take_one_round_trip() => Assert.Equal(1, await RoundTripsOfAVoteAsync(server.Port));

    [Fact]
    public void A_vote_should_be_committed_and_see_a_new_take_on_a_server_without_autocommit()
    {
        Execute("SET GLOBAL autocommit = 0");
        try
        {
            using SeatStatements seat = new(Application), successor = new(Application);
            seat.Run(Vote("a", 1));
            successor.Run(Insert(SeatTable.Stream, first: 1));

            Assert.Equal(1, seat.Run(Vote("a", 2)).Check!.Number);
            Assert.Equal(2, successor.Run(new ReadHighest("a")).Number);
        }
        finally
        {
            Execute("SET GLOBAL autocommit = 1");
        }
    }

    [Fact]
    public async Task A_vote_should_fail_if_its_wait_for_a_replica_is_cancelled()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Vote("a", 1));
        Execute(WaitForReplica);
        var vote = Task.Run(() => seat.Try(Vote("a", 2)));
        await UntilAsync(() => Waiting() is not null);

        // MariaDB ends the wait. MySQL continues it, so the vote times out.
        Execute($"KILL QUERY {Waiting()}");
        await vote.WaitAsync(Patience);

        Execute(WaitForNobody);
        Assert.NotNull((await vote).Failure);

        object? Waiting() => Execute("SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync ACK%'");
    }

    protected override object? Execute(string sql) => MySqlFamilyServer.Execute(Connection, sql);
}

[Trait("Tier", "long")]
public sealed class MariaDbStatementSpec(MariaDbServer server) : MySqlFamilyStatementSpec(server), IClassFixture<MariaDbServer>
{
    private readonly string _withTables = server.CreateDatabaseWithTables();

    protected override string WaitForReplica =>
        "SET GLOBAL rpl_semi_sync_master_timeout = 600000, GLOBAL rpl_semi_sync_master_enabled = ON";

    protected override string WaitForNobody => "SET GLOBAL rpl_semi_sync_master_enabled = OFF";

    /// <summary>The plugin cannot create its tables here, so those of the importer's specs stand in for them.</summary>
    [Fact]
    public override Task The_tables_of_a_seat_should_be_those_that_the_plugin_creates()
    {
        new SeatStatements(Application).Dispose();

        Assert.Equal(MySqlFamilyServer.Execute(_withTables, DescribeTables), Execute(DescribeTables));
        return Task.CompletedTask;
    }
}

[Trait("Tier", "long")]
public sealed class MySqlStatementSpec(MySqlServer server) : MySqlFamilyStatementSpec(server), IClassFixture<MySqlServer>
{
    protected override string WaitForReplica => "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'; "
        + "SET GLOBAL rpl_semi_sync_source_timeout = 600000, GLOBAL rpl_semi_sync_source_enabled = ON";

    protected override string WaitForNobody => "SET GLOBAL rpl_semi_sync_source_enabled = OFF";
}
