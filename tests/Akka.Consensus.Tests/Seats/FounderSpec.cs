using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Wires;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Only the first id of the table bootstraps the group, or restores its backup, and only once (rule 7).</summary>
[Trait("Tier", "gate")]
public sealed class FounderSpec : SeatBed
{
    /// <summary>A node that tries to restore this file stops.</summary>
    private string MissingBackup => $"seats.restore-from = {Quoted(Path.Combine(Folder, "missing"))}";

    [Fact]
    public async Task A_second_seat_should_neither_bootstrap_nor_restore_while_the_first_has_no_node()
    {
        using var first = await OpenSeatAsync();

        var second = await StartAsync(MissingBackup);

        await UntilAsync(() => second.Consensus.View.Waits is not null || second.Consensus.Failed.IsCompleted
            || second.Consensus.Peers.Identity.Membership.IsKnown);
        Assert.Equal(SeatBootstrap.WaitsForGroup, second.Consensus.View.Waits);
        Assert.False(second.Consensus.Peers.Identity.Membership.IsKnown);
    }

    [Fact]
    public async Task A_completed_bootstrap_should_not_be_replaced_by_a_backup_although_the_table_lacks_the_group()
    {
        var founder = await StartAsync();
        await founder.DecideAsync("first");
        var keeper = founder.Keeper;
        await founder.DisposeAsync();
        var table = keeper.Read(holder => holder.View.Table) with { Revision = 0 };
        using (var statements = new SeatStatements(SqlPlugins.For(Provider, Connection)))
            statements.Run(new InsertRows(new RowBatch(SeatTable.Stream, table.Next, [table.ToRow()])));

        var successor = await StartAsync(MissingBackup);

        Assert.Equal("first", await successor.DecideAsync("second"));
    }

    [Fact]
    public async Task No_group_should_begin_beside_one_with_the_store_plugin()
    {
        await ReleasedVoter.PluginOnSqlite.ExtractAsync(Path.Combine(Folder, "former"));
        File.Move(Path.Combine(Folder, "former", "application.db"), new SqliteConnectionStringBuilder(Connection).DataSource,
            overwrite: true);

        var refusal = await Assert.ThrowsAsync<JournalException>(() => StartAsync());

        Assert.Contains("has the group 'default' without seats", refusal.Message, StringComparison.Ordinal);
    }
}
