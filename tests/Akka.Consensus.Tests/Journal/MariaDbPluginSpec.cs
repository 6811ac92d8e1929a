using Akka.Configuration;
using MySqlConnector;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter in the application's plugins, on MariaDB.</summary>
[Trait("Tier", "long")]
public sealed class MariaDbPluginSpec(MariaDbServer server) : PluginVoterSpec, IClassFixture<MariaDbServer>
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    protected override Config Application => ConfigurationFactory
        .ParseString("akka.persistence { journal.sql.auto-initialize = off, snapshot-store.sql.auto-initialize = off }")
        .WithFallback(base.Application);

    protected override object? Execute(string sql) => MariaDbServer.Execute(Connection, sql);

    protected override void RefuseInserts(string table) =>
        Execute($"CREATE TRIGGER refuse BEFORE INSERT ON {table} FOR EACH ROW SIGNAL SQLSTATE '45000'");

    protected override void AllowInserts(string table) => Execute("DROP TRIGGER refuse");

    protected override void Close() => MySqlConnection.ClearAllPools();
}
