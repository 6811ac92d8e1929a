using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A MySQL server with its default limits. <c>.ci/long mysql</c> finds or installs its program.</summary>
public sealed class MySqlServer : MySqlFamilyServer
{
    private const string Variable = "AKKA_CONSENSUS_MYSQLD";

    // The mysqld on PATH is often MariaDB's.
    protected override string Program => Environment.GetEnvironmentVariable(Variable)
        ?? throw new InvalidOperationException($"MySQL was not found. Put the path of its mysqld in {Variable}.");

    protected override string[] Options => ["--mysqlx=OFF", "--performance-schema=OFF", "--innodb-redo-log-capacity=32M"];

    /// <returns>The connection string of an empty database, with the option that the plugin needs to create its tables.</returns>
    public override string CreateDatabase() => $"{base.CreateDatabase()};Allow User Variables=true";

    protected override async Task CreateDataAsync()
    {
        using var initializer = Run("--initialize-insecure");
        await initializer.WaitForExitAsync().WaitAsync(Patience);
        Assert.True(initializer.ExitCode == 0, Log());
    }
}
