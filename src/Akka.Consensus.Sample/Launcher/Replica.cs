using System.Diagnostics;
using Microsoft.Data.Sqlite;

namespace Shop.Launcher;

/// <summary>Runs one replica as a child process, and reports when it starts, becomes ready and exits.</summary>
internal sealed class Replica(int number, ClusterLayout layout, SingletonReport singleton, CancellationToken stopping)
{
    /// <summary>The first argument of a child process.</summary>
    public const string Marker = "--Launched=true";

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private Process? _process;
    private Task _watching = Task.CompletedTask;
    private volatile bool _isRunning;

    public string Name { get; } = $"shop-{number}";

    public bool IsRunning => _isRunning;

    /// <summary>Runs in the child. The operating system closes its input when the launcher exits, even after <c>kill -9</c>.</summary>
    public static void ExitWithLauncher() => _ = Task.Factory.StartNew(() =>
    {
        Console.In.ReadToEnd();
        Process.GetCurrentProcess().Kill();
    }, TaskCreationOptions.LongRunning);

    public void Start()
    {
        string program = Path.ChangeExtension(typeof(Replica).Assembly.Location, OperatingSystem.IsWindows() ? "exe" : null);

        // The empty values replace those of appsettings.json.
        string[] node = layout.InDatabase
            ?
            [
                "--Consensus:InDatabase=true", "--Consensus:Name=", "--Consensus:BootstrapNodes=",
                "--Consensus:DataDirectory", layout.Folder,
                $"--ConnectionStrings:Shop={new SqliteConnectionStringBuilder { DataSource = Path.Combine(layout.Folder, "shop.db") }}",
            ]
            :
            [
                $"--Consensus:Name={Name}", "--Consensus:DataDirectory", Path.Combine(layout.Folder, Name),
                $"--Consensus:BootstrapNodes={string.Join(',', Enumerable.Range(0, ClusterLayout.Replicas).Select(n => $"shop-{n}"))}",
            ];
        string[] arguments =
        [
            Marker, $"--Urls={layout.UrlOf(number)}", $"--Remote:Port={layout.AkkaPort + number}",
            .. node, "--Consensus:WitnessDirectory=witness",
            $"--Consensus:Voters={ClusterLayout.Replicas}", $"--Consensus:Peers={string.Join(',', layout.Peers)}",
            "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:SingleLine=true",
        ];
        StreamWriter log = new(Path.Combine(layout.Folder, $"{Name}.log"), append: true) { AutoFlush = true };
        _process?.Dispose();
        _process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = layout.Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _isRunning = true;
        Console.WriteLine($"{Name} is starting at {layout.UrlOf(number)} as process {_process.Id}.");
        _watching = WatchAsync(_process, TextWriter.Synchronized(log));
    }

    /// <summary>Crashes the process, as <c>kill -9</c> does.</summary>
    public Task KillAsync()
    {
        _process?.Kill();
        return _watching;
    }

    private async Task WatchAsync(Process process, TextWriter log)
    {
        await using (log)
        {
            await Task.WhenAll(CopyAsync(process.StandardOutput, log), CopyAsync(process.StandardError, log),
                ReportReadyAsync(process), process.WaitForExitAsync());
        }

        int exitCode = process.ExitCode;
        singleton.Exited(Name);
        _isRunning = false;
        if (!stopping.IsCancellationRequested)
            Console.WriteLine($"{Name} has exited with code {exitCode}. Its log is {Name}.log.");
    }

    private async Task CopyAsync(StreamReader output, TextWriter log)
    {
        while (await output.ReadLineAsync() is { } line)
        {
            await log.WriteLineAsync($"{DateTime.Now:HH:mm:ss.fff} {line}");
            if (!stopping.IsCancellationRequested)
                singleton.Read(Name, line);
        }
    }

    private async Task ReportReadyAsync(Process process)
    {
        while (!process.HasExited)
        {
            try
            {
                await Http.GetStringAsync($"{layout.UrlOf(number)}/ready");
                Console.WriteLine($"{Name} is ready.");
                return;
            }
            catch (Exception notYet) when (notYet is HttpRequestException or TaskCanceledException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(500));
            }
        }
    }
}
