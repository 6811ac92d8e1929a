using Microsoft.Data.SqlClient;

namespace Akka.Consensus.Tests.Seats;

/// <summary>An existing SQL Server. The specs touch only the databases that they create.</summary>
public sealed class SqlServer
{
    private const string Variable = "AKKA_CONSENSUS_SQLSERVER";
    private const string Master = "master";
    private const int AzureSqlDatabase = 5;

    // Azure takes a minute to create a database.
    private const int TimeoutSeconds = 180;

    private readonly string _connection = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given ? given
        : throw new InvalidOperationException($"Put the connection string of a SQL Server in {Variable}.");

    /// <summary>Connects once, so that a wrong connection string fails all specs after one timeout.</summary>
    public SqlServer()
    {
        try
        {
            Execute(Master, "SELECT 1");
        }
        catch (Exception failure) when (failure is SqlException or ArgumentException or FormatException)
        {
            throw new InvalidOperationException($"The connection string in {Variable} does not work. {failure.Message}");
        }
    }

    public string ConnectionTo(string database) =>
        new SqlConnectionStringBuilder(_connection) { InitialCatalog = database }.ConnectionString;

    /// <summary>Runs a statement, and returns its first value. In a deadlock, the server aborts the other statement.</summary>
    public object? Execute(string database, string sql)
    {
        using var connection = new SqlConnection($"{ConnectionTo(database)};Pooling=false");
        connection.Open();

        // In Azure, CREATE DATABASE and DROP DATABASE must be alone in their batch.
        using var priority = new SqlCommand("SET DEADLOCK_PRIORITY HIGH", connection);
        priority.ExecuteNonQuery();
        using var command = new SqlCommand(sql, connection) { CommandTimeout = TimeoutSeconds };
        return command.ExecuteScalar();
    }

    /// <returns>The name of an empty database.</returns>
    public string CreateDatabase()
    {
        var name = $"akka_consensus_{Guid.NewGuid():N}";
        Execute(Master, $"CREATE DATABASE {name}");
        try
        {
            // The default is on in Azure, and off elsewhere.
            Execute(Master, $"ALTER DATABASE {name} SET READ_COMMITTED_SNAPSHOT ON WITH ROLLBACK IMMEDIATE");
            return name;
        }
        catch (SqlException)
        {
            DropDatabase(name);
            throw;
        }
    }

    public void DropDatabase(string name)
    {
        // An open connection prevents the drop. Azure SQL Database ends it by itself, and has no single-user mode.
        SqlConnection.ClearAllPools();
        Execute(Master, $"IF CAST(SERVERPROPERTY('EngineEdition') AS int) <> {AzureSqlDatabase} "
            + $"EXEC('ALTER DATABASE {name} SET SINGLE_USER WITH ROLLBACK IMMEDIATE')");
        Execute(Master, $"DROP DATABASE {name}");
    }
}
