using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Tests.Postgres;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>PgBouncer, at the address where the members expect their database.</summary>
internal sealed class Pooler : IDisposable
{
    private const string Program = "pgbouncer";

    private readonly string _folder;
    private readonly string _mode;
    private readonly Process _process;

    /// <param name="folder">For its settings and its log.</param>
    /// <param name="serverPort">The port of the database on 127.0.0.1.</param>
    /// <param name="poolsSessions">Whether it runs in session mode, instead of transaction mode.</param>
    public Pooler(string folder, int serverPort, bool poolsSessions)
    {
        (_folder, _mode) = (folder, poolsSessions ? "session" : "transaction");
        Configure(serverPort);

        // Like PostgreSQL, it refuses to run as root.
        _process = Process.Start("unshare", ["--map-user=65534", "--map-group=65534", Program, "--quiet", Settings]);
    }

    public static bool IsInstalled =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, Program)));

    /// <summary>The number of clients whose statements wait for a connection to the server.</summary>
    public int WaitingClients
    {
        get
        {
            const string Column = "cl_waiting|";
            return Ask("SHOW POOLS").Where(line => line.StartsWith(Column, StringComparison.Ordinal))
                .Sum(line => int.Parse(line[Column.Length..], CultureInfo.InvariantCulture));
        }
    }

    private string Settings => Path.Combine(_folder, "pgbouncer.ini");

    /// <summary>Lets the open transactions end, and queues all later statements.</summary>
    public void Pause() => Ask("PAUSE");

    /// <summary>Sends the queued and all later statements to another server.</summary>
    public void ResumeWith(int serverPort)
    {
        Redirect(serverPort);
        Ask("RESUME");
    }

    /// <summary>Changes the server. In session mode, the open connections stay on the former one.</summary>
    public void Redirect(int serverPort)
    {
        Configure(serverPort);
        Ask("RELOAD");
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    // After a failed login it refuses clients for server_login_retry, by default for 15 s, even if the server has changed.
    private void Configure(int serverPort) => File.WriteAllText(Settings, $"""
        [databases]
        postgres = host=127.0.0.1 port={serverPort} user=postgres

        [pgbouncer]
        listen_addr = {Layout.DatabaseHost}
        listen_port = 5432
        unix_socket_dir =
        logfile = {Path.Combine(_folder, "pgbouncer.log")}
        auth_type = any
        admin_users = postgres
        pool_mode = {_mode}
        server_login_retry = 1
        """);

    /// <summary>Npgsql cannot do this, because the console accepts only the simple query protocol.</summary>
    /// <returns>A line "name|value" for each value of the answer.</returns>
    private string[] Ask(string command)
    {
        var answer = Path.Combine(_folder, "pgbouncer.answer");
        new PostgresLauncher(_folder) { UsesUserNamespace = true }
            .Run("psql", "-XAx", "-h", Layout.DatabaseHost, "-U", "postgres", "-d", "pgbouncer", "-o", answer, "-c", command);
        return File.ReadAllLines(answer);
    }
}
