using System.Diagnostics;
using System.Globalization;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>
/// A PostgreSQL server for these specs, on a free port and in a temporary folder that is deleted afterwards. Databases are created on
/// demand.
/// </summary>
public sealed class PostgresServer : IAsyncLifetime
{
    private const string Owner = "postgres";
    private const string FolderVariable = "AKKA_CONSENSUS_POSTGRES";

    // The server refuses to run as root. Only some distributions create a user for it.
    private const string SystemUser = "nobody";

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-postgres-").FullName;
    private readonly int _port = FreePorts.Take(1);
    private readonly int _maxPreparedTransactions;
    private int _databases;

    public PostgresServer()
        : this(maxPreparedTransactions: 64)
    {
    }

    internal PostgresServer(int maxPreparedTransactions) => _maxPreparedTransactions = maxPreparedTransactions;

    private string Data => Path.Combine(_folder, "data");

    private string Log => Path.Combine(_folder, "server.log");

    /// <summary>Returns the connection string for a database of the server.</summary>
    /// <param name="database">The name of the database.</param>
    /// <param name="port">The port of a proxy; null for the server itself.</param>
    public string ConnectionTo(string database, int? port = null) => string.Create(CultureInfo.InvariantCulture,
        $"Host=127.0.0.1;Port={port ?? _port};Database={database};Username={Owner};Include Error Detail=true");

    /// <summary>The port of the server.</summary>
    public int Port => _port;

    /// <summary>The name of a database as it appears in messages.</summary>
    public string NameOf(string database) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_port}/{database}");

    /// <summary>Creates an empty database.</summary>
    /// <returns>Its name.</returns>
    public string CreateDatabase()
    {
        var name = $"voter{Interlocked.Increment(ref _databases)}";
        Execute(Owner, $"CREATE DATABASE {name}");
        return name;
    }

    /// <summary>Runs a SQL statement on a new connection.</summary>
    /// <returns>The first value of the first row; null if there is none.</returns>
    public object? Execute(string database, string sql)
    {
        using var connection = new NpgsqlConnection(ConnectionTo(database) + ";Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>Restarts the server. Its sessions end.</summary>
    public void Restart()
    {
        Stop();
        Start();
    }

    /// <summary>Stops the server. Its sessions end.</summary>
    public void Stop() => Run("pg_ctl", "stop", "-D", Data, "-w", "-t", $"{Patience.TotalSeconds}", "-s", "-m", "fast");

    /// <summary>Starts the server after <see cref="Stop"/>.</summary>
    public void Start() => Run("pg_ctl", "start", "-D", Data, "-w", "-s", "-l", Log);

    public Task InitializeAsync()
    {
        if (Environment.IsPrivilegedProcess)
            Require(Start("chown", [SystemUser, _folder]));
        Run("initdb", "-D", Data, "-U", Owner, "-A", "trust", "-E", "UTF8", "--no-locale", "--no-sync", "--no-instructions");
        File.AppendAllText(Path.Combine(Data, "postgresql.auto.conf"), string.Create(CultureInfo.InvariantCulture,
            $"port = {_port}\nlisten_addresses = '127.0.0.1'\nunix_socket_directories = ''\nshared_buffers = "
                + $"16MB\nmax_prepared_transactions = {_maxPreparedTransactions}\n"));
        Start();
        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        if (Directory.Exists(Data))
            Run("pg_ctl", "stop", "-D", Data, "-w", "-s", "-m", "immediate");
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }

    private void Run(string program, params string[] arguments)
    {
        var path = Path.Combine(Programs(), program);
        Require(Environment.IsPrivilegedProcess ? Start("runuser", ["-u", SystemUser, "--", path, .. arguments]) : Start(path, arguments));
    }

    /// <summary>Debian keeps the server's programs off <c>PATH</c>, in a folder for each version.</summary>
    private static string Programs()
    {
        const string Debian = "/usr/lib/postgresql";
        var versions = Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [];
        string[] folders = Environment.GetEnvironmentVariable(FolderVariable) is { } given ? [given] :
        [
            .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
            .. versions.OrderByDescending(version => (version.Length, version)).Select(version => Path.Combine(version, "bin")),
        ];
        return Array.Find(folders, folder => File.Exists(Path.Combine(folder, OperatingSystem.IsWindows() ? "initdb.exe" : "initdb")))
            ?? throw new InvalidOperationException($"PostgreSQL was not found. Put initdb on PATH, or its folder in {FolderVariable}.");
    }

    private Process Start(string program, IReadOnlyList<string> arguments)
    {
        var start = new ProcessStartInfo(program,
            arguments)
        { WorkingDirectory = _folder, RedirectStandardError = true, RedirectStandardOutput = true };
        return Process.Start(start)!;
    }

    // Standard error closes when the process exits. Standard output does not, because the server inherits it.
    private void Require(Process process)
    {
        using (process)
        {
            process.WaitForExit(Patience);
            if (process.ExitCode != 0)
            {
                throw new InvalidOperationException(
                    $"{process.StartInfo.FileName} {string.Join(' ', process.StartInfo.ArgumentList)}: {process.StandardError.ReadToEnd()}"
                    + (File.Exists(Log) ? File.ReadAllText(Log) : ""));
            }
        }
    }
}
