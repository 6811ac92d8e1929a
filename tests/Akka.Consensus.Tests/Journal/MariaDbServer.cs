namespace Akka.Consensus.Tests.Journal;

/// <summary>A MariaDB server with its default limits, and a binary log.</summary>
public sealed class MariaDbServer : MySqlFamilyServer
{
    // The plugin's own statements read a table of information_schema that only MySQL has.
    private const string Tables = """
        CREATE TABLE journal (
          ordering BIGINT AUTO_INCREMENT PRIMARY KEY, created BIGINT NOT NULL, deleted BOOLEAN NOT NULL,
          persistence_id VARCHAR(255) NOT NULL, sequence_number BIGINT NOT NULL, message LONGBLOB NOT NULL, manifest VARCHAR(500),
          identifier INT, writer_uuid VARCHAR(128), UNIQUE (persistence_id, sequence_number));
        CREATE TABLE tags (
          ordering_id BIGINT, tag VARCHAR(64), sequence_nr BIGINT NOT NULL, persistence_id VARCHAR(255) NOT NULL,
          PRIMARY KEY (ordering_id, tag));
        CREATE TABLE snapshot (
          persistence_id VARCHAR(255), sequence_number BIGINT, created BIGINT NOT NULL, snapshot LONGBLOB, manifest VARCHAR(500),
          serializer_id INT, PRIMARY KEY (persistence_id, sequence_number))
        """;

    protected override string Program => "mariadbd";

    protected override string[] Options => ["--skip-grant-tables", "--log-bin=changes", "--sync-binlog=1"];

    /// <returns>The connection string of a new database with the tables of Akka.Persistence.Sql, for a process without a seat.</returns>
    public string CreateDatabaseWithTables()
    {
        var connection = CreateDatabase();
        Execute(connection, Tables);
        return connection;
    }
}
