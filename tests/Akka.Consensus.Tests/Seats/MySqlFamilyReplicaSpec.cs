using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Akka.Persistence.Sql.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats on a server that has a replica. The spec has its own servers, because a primary is slow to forget a replica.</summary>
public abstract class MySqlFamilyReplicaSpec(MySqlFamilyServer primary, MySqlFamilyServer replica) : TestBed
{
    private const string Asynchronous = "none is synchronous";

    /// <summary>Lets the replica follow the server on this port.</summary>
    protected abstract string Follow(int port);

    /// <summary>Turns on semisynchronous replication.</summary>
    protected abstract (string Primary, string Replica) Semisynchronous { get; }

    /// <summary>Makes a server ready for replication.</summary>
    protected virtual void Prepare(string server)
    {
    }

    [Fact]
    public async Task An_asynchronous_replica_should_refuse_only_a_new_group()
    {
        var (used, unused, copy) = (primary.CreateDatabase(), primary.CreateDatabase(), replica.CreateDatabase());
        Array.ForEach([used, copy], Prepare);
        await using (var first = await StartAsync(used))
            await first.TokenAsync();

        MySqlFamilyServer.Execute(copy, $"SET GLOBAL server_id = 2; {Follow(primary.Port)}; START REPLICA IO_THREAD");
        await UntilAsync(() => MySqlFamilyServer.Execute(used,
            "SELECT count(*) FROM information_schema.processlist WHERE command = 'Binlog Dump'") is 1L);

        var refusal = await Assert.ThrowsAsync<JournalException>(() => StartAsync(unused));
        Assert.All([Asynchronous, "AssumeDurable"], words => Assert.Contains(words, refusal.Message, StringComparison.Ordinal));
        await using var restarted = await StartAsync(used);
        await restarted.TokenAsync();
        Assert.Contains(Asynchronous, restarted.Consensus.JournalProblem, StringComparison.Ordinal);

        MySqlFamilyServer.Execute(used, Semisynchronous.Primary);
        MySqlFamilyServer.Execute(copy, $"STOP REPLICA IO_THREAD; {Semisynchronous.Replica}; START REPLICA IO_THREAD");
        await UntilAsync(() => restarted.Consensus.JournalProblem is null);
    }

    public override Task InitializeAsync() => Task.WhenAll(primary.InitializeAsync(), replica.InitializeAsync());

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await Task.WhenAll(primary.DisposeAsync(), replica.DisposeAsync());
    }

    private Task<Replica> StartAsync(string connection) =>
        Replica.StartAsync(akka => akka.WithSqlPersistence(connection, "MySqlConnector"), Folder, settings: "");
}

[Trait("Tier", "long")]
public sealed class MariaDbReplicaSpec() : MySqlFamilyReplicaSpec(new MariaDbServer(), new MariaDbServer())
{
    protected override (string Primary, string Replica) Semisynchronous =>
        ("SET GLOBAL rpl_semi_sync_master_enabled = ON", "SET GLOBAL rpl_semi_sync_slave_enabled = ON");

    protected override string Follow(int port) => $"CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {port}, MASTER_USER = 'root'";

    // The server was started without its system tables.
    protected override void Prepare(string server) => MySqlFamilyServer.Execute(server, """
        CREATE DATABASE mysql;
        CREATE TABLE mysql.gtid_slave_pos (domain_id INT UNSIGNED NOT NULL, sub_id BIGINT UNSIGNED NOT NULL,
          server_id INT UNSIGNED NOT NULL, seq_no BIGINT UNSIGNED NOT NULL, PRIMARY KEY (domain_id, sub_id))
        """);
}

[Trait("Tier", "long")]
public sealed class MySqlReplicaSpec() : MySqlFamilyReplicaSpec(new MySqlServer(), new MySqlServer())
{
    protected override (string Primary, string Replica) Semisynchronous => (Enable("source"), Enable("replica"));

    protected override string Follow(int port) =>
        $"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {port}, SOURCE_USER = 'root'";

    private static string Enable(string side) =>
        $"INSTALL PLUGIN rpl_semi_sync_{side} SONAME 'semisync_{side}.so'; SET GLOBAL rpl_semi_sync_{side}_enabled = ON";
}
