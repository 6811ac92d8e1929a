namespace Akka.Consensus.Hosting;

/// <summary>The kind of database in which the replicas keep their votes.</summary>
public enum ConsensusDatabase
{
    /// <summary>PostgreSQL. Reference the package Npgsql.</summary>
    PostgreSql,

    /// <summary>MySQL or MariaDB. Reference the package MySqlConnector.</summary>
    MySql,

    /// <summary>SQL Server. Reference the package Microsoft.Data.SqlClient.</summary>
    SqlServer,

    /// <summary>A SQLite file that all replicas open, so they must run on one host. The driver is included.</summary>
    Sqlite,
}
