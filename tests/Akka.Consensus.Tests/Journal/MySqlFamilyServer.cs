using System.Diagnostics;
using MySqlConnector;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A server of MySQL or MariaDB, on a free port and in a temporary folder.</summary>
public abstract class MySqlFamilyServer : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-mysql-").FullName;
    private readonly int _port = FreePorts.Take(1);
    private Process? _server;
    private int _databases;

    public int Port => _port;

    protected abstract string Program { get; }

    protected abstract string[] Options { get; }

    private string Connection => $"Server=127.0.0.1;Port={_port};User ID=root;SslMode=None";

    private string Data => Path.Combine(_folder, "data");

    private string LogFile => Path.Combine(_folder, "server.log");

    /// <summary>Runs a statement, and returns its first value.</summary>
    public static object? Execute(string connectionString, string sql)
    {
        using var connection = new MySqlConnection(connectionString);
        connection.Open();
        using var command = new MySqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <returns>The connection string of a new database.</returns>
    public virtual string CreateDatabase()
    {
        var name = $"voter{Interlocked.Increment(ref _databases)}";
        Execute(Connection, $"CREATE DATABASE {name}");
        return $"{Connection};Database={name}";
    }

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Data);
        await CreateDataAsync();
        await StartAsync();
    }

    /// <summary>Shuts the server down gracefully, and starts it with a further option.</summary>
    public async Task RestartAsync(string option)
    {
        Execute(Connection, "SHUTDOWN");
        await _server!.WaitForExitAsync().WaitAsync(Patience);
        _server.Dispose();
        await StartAsync(option);
    }

    public async Task DisposeAsync()
    {
        using var server = _server;
        server?.Kill();
        await (server?.WaitForExitAsync() ?? Task.CompletedTask);
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Fills the empty data directory, if the server does not do that at its start.</summary>
    protected virtual Task CreateDataAsync() => Task.CompletedTask;

    protected Process Run(params string[] further) => Process.Start(Program,
    [
        "--no-defaults", $"--user={Environment.UserName}", $"--datadir={Data}", $"--socket={_folder}/socket", $"--log-error={LogFile}",
        "--bind-address=127.0.0.1", $"--port={_port}", .. Options, .. further,
    ]);

    protected string Log() => File.ReadAllText(LogFile);

    private async Task StartAsync(params string[] further)
    {
        await File.WriteAllTextAsync(LogFile, "");
        _server = Run(further);
        await UntilAsync(() => Log().Contains("ready for connections", StringComparison.Ordinal), Log);
    }
}
