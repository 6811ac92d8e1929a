using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A named node that returns to its database under another id.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresIncarnationsSpec(PostgresServer server) : TestBed
{
    private const string First = "default/pod~0000000a";
    private const string Second = "default/pod~0000000b";

    private readonly string _database = server.CreateDatabase();

    [Theory]
    [InlineData(First)]
    [InlineData("default/pod")]
    public void Each_id_should_have_its_own_rows_also_when_it_returns(string first)
    {
        Vote(first);
        Vote(Second);
        Vote("default/pod~0000000c");

        foreach (var voter in new[] { first, Second })
        {
            using var store = Open(voter);
            AssertBelongsTo(voter);
        }
    }

    [Theory]
    [InlineData("default/other~0000000b")]
    [InlineData("other/pod~0000000b")]
    [InlineData("default/pod")]
    public void Another_node_should_be_refused(string voter)
    {
        Vote(First);

        Assert.Throws<JournalException>(() => Open(voter));

        AssertBelongsTo(First);
    }

    [Fact]
    public void A_running_id_should_not_be_displaced()
    {
        Vote(First);
        using var running = Open(First);

        Assert.Throws<JournalException>(() => Open(Second));

        AssertBelongsTo(First);
    }

    [Fact]
    public void An_id_whose_tables_were_dropped_should_be_refused_and_change_nothing()
    {
        Vote(First);
        Vote(Second);
        server.Execute(_database, "DROP TABLE former_0000000a_journal");

        Assert.Throws<JournalCorruptException>(() => Open(First));

        AssertBelongsTo(Second);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_new_id_should_wait_for_a_killed_predecessor_and_bootstrap_no_group()
    {
        Vote(First);
        server.Execute(_database, "UPDATE akka_consensus_voter SET holder = 'a process that was killed'");
        using (var store = Open(Second))
            Assert.Contains("did not release", store.Notice, StringComparison.Ordinal);

        await using var voter = new SoleVoter(Folder, "name = pod, voters = 1, members = [], journal.store = postgresql, "
            + $"journal.connection-string = \"{server.ConnectionTo(_database)}\"", "pod~0000000b");
        Cluster.Cluster.Get(voter.System).Join(Cluster.Cluster.Get(voter.System).SelfAddress);

        await UntilAsync(() => voter.Consensus.View.Waits?.Contains("forbids", StringComparison.Ordinal) == true);
    }

    private PostgresStore Open(string voter) => PostgresStore.Open(
        new JournalSettings(JournalSettings.PostgreSql, server.ConnectionTo(_database), Path.Combine(Folder, voter), voter));

    private void Vote(string voter)
    {
        using var store = Open(voter);
        server.Execute(_database, $"INSERT INTO journal VALUES (DEFAULT, 0, FALSE, 'role', 1, '', '', '{voter}', 0)");
        store.Mark.Of("role").Raise(new RowStamp(1, default));
    }

    private void AssertBelongsTo(string voter)
    {
        Assert.Equal(voter, server.Execute(_database, "SELECT voter FROM akka_consensus_voter"));
        Assert.Equal(voter, server.Execute(_database, "SELECT string_agg(manifest, ',') FROM journal"));
    }
}
