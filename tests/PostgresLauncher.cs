using System.Diagnostics;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>Runs a PostgreSQL server for a test or a benchmark. Its user "postgres" needs no password.</summary>
/// <param name="folder">An existing folder for the data and the log. The caller deletes it.</param>
internal sealed class PostgresLauncher(string folder)
{
    private const string FolderVariable = "AKKA_CONSENSUS_POSTGRES";

    // The server refuses to run as root. Only some distributions create a user for it.
    private const string SystemUser = "nobody";

    /// <summary>For a caller that may be root only in a user namespace, where it cannot switch to another user.</summary>
    public bool UsesUserNamespace { get; init; }

    /// <summary>Further arguments of <c>initdb</c>.</summary>
    public string[] InitOptions { get; init; } = [];

    /// <summary>The path of the server's log.</summary>
    public string Log => Path.Combine(folder, "postgres.log");

    private string Data => Path.Combine(folder, "postgres");

    private bool SwitchesUser => Environment.IsPrivilegedProcess && !UsesUserNamespace;

    /// <summary>Creates the data directory, and starts the server. It listens only where the settings say.</summary>
    /// <param name="settings">Lines of postgresql.conf.</param>
    public void Create(params string[] settings)
    {
        GiveFolderToServer();
        Run("initdb", ["-D", Data, "-U", "postgres", "-A", "trust", "--no-sync", .. InitOptions]);
        File.AppendAllLines(Path.Combine(Data, "pg_hba.conf"), ["host all all samenet trust"]);
        File.AppendAllLines(Path.Combine(Data, "postgresql.conf"), ["listen_addresses = ''", "unix_socket_directories = ''", .. settings]);
        Start();
    }

    /// <summary>Replaces the data directory with a copy of a running server, and starts as its streaming standby.</summary>
    /// <param name="primary">The other server, in the syntax of <c>primary_conninfo</c>.</param>
    /// <param name="settings">The lines of postgresql.conf that differ from the other server's.</param>
    public void CreateStandby(string primary, params string[] settings)
    {
        Kill();
        if (Directory.Exists(Data))
            Directory.Delete(Data, recursive: true);
        GiveFolderToServer();
        Run("pg_basebackup", "-D", Data, "-d", primary, "--write-recovery-conf", "--checkpoint=fast", "--no-sync", "--no-manifest");
        File.AppendAllLines(Path.Combine(Data, "postgresql.conf"), settings);
        Start();
    }

    /// <summary>Starts a stopped server as a standby, with the data that it has.</summary>
    public void StartAsStandby()
    {
        File.WriteAllText(Path.Combine(Data, "standby.signal"), "");
        Start();
    }

    public void Start() => Control("start", "-l", Log);

    /// <summary>Ends the sessions, and shuts the server down gracefully.</summary>
    public void Stop() => Control("stop", "-m", "fast");

    /// <summary>Ends the server as a crash would, if it runs.</summary>
    public void Kill()
    {
        if (File.Exists(Path.Combine(Data, "postmaster.pid")))
            Control("stop", "-m", "immediate");
    }

    /// <summary>Runs one of PostgreSQL's programs in the folder, as the server's user.</summary>
    public void Run(string program, params string[] arguments)
    {
        var path = Find(program);
        if (UsesUserNamespace)
            Execute("unshare", ["--map-user=65534", "--map-group=65534", path, .. arguments]);
        else if (SwitchesUser)
            Execute("/sbin/runuser", ["-u", SystemUser, "--", path, .. arguments]);
        else
            Execute(path, arguments);
    }

    /// <summary>Debian keeps the server's programs off <c>PATH</c>, in a folder for each version. Some may have links.</summary>
    public static string Find(string program)
    {
        const string Debian = "/usr/lib/postgresql";
        var versions = Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [];
        string[] folders = Environment.GetEnvironmentVariable(FolderVariable) is { } given ? [given] :
        [
            .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
            .. versions.OrderByDescending(version => (version.Length, version)).Select(version => Path.Combine(version, "bin")),
        ];
        var file = OperatingSystem.IsWindows() ? $"{program}.exe" : program;
        return folders.Select(each => Path.Combine(each, file)).FirstOrDefault(File.Exists)
            ?? throw new InvalidOperationException($"PostgreSQL was not found. Put {program} on PATH, or its folder in {FolderVariable}.");
    }

    private void GiveFolderToServer()
    {
        if (SwitchesUser)
            Execute("chown", [SystemUser, folder]);
    }

    private void Control(params string[] arguments) => Run("pg_ctl", [.. arguments, "-D", Data, "--wait", "--timeout=90", "--silent"]);

    private void Execute(string program, string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardError = true,
            RedirectStandardOutput = true,
        })!;

        // A server that has started may inherit the pipes, so they are read only after a failure. These programs print only a few lines.
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)}: {process.StandardError.ReadToEnd()}"
                + (File.Exists(Log) ? File.ReadAllText(Log) : ""));
        }
    }
}
