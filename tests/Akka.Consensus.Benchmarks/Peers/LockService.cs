using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Consensus.Cli;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>The members of a lock service on this machine, in a temporary folder. Disposing it kills them.</summary>
internal abstract class LockService : IDisposable
{
    protected const string Host = LocalCluster.Host;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly List<Process> _members = [];

    protected string Folder { get; } = Directory.CreateTempSubdirectory("akka-consensus-peers-").FullName;

    /// <summary>The seconds for which clients run before they are measured. Those in a process that is already warm need fewer.</summary>
    public virtual int WarmUp => 6;

    /// <summary>Starts the members, and puts them under load until their code is compiled.</summary>
    public async Task StartAsync(CancellationToken stop)
    {
        Start();
        await LeaderAsync(stop);
        await MeasureAsync(new Load(Clients: 16, Seconds: 3 * _members.Count), stop);
    }

    /// <summary>Puts the members under a load, and measures it.</summary>
    public abstract Task<BenchJson> MeasureAsync(Load load, CancellationToken stop);

    /// <summary>Where a command spends its time under a load; empty if the service does not tell.</summary>
    public virtual Task<IReadOnlyList<StageJson>> BreakDownAsync(Load load, CancellationToken stop) =>
        Task.FromResult<IReadOnlyList<StageJson>>([]);

    /// <summary>The command that runs <c>true</c> under a lock; null if the service has none.</summary>
    public virtual string[]? LockCommand => null;

    /// <summary>Waits until a leader is elected.</summary>
    public async Task<Process> LeaderAsync(CancellationToken stop) => _members[await LeaderIndexAsync(stop)];

    /// <summary>The CPU time of all members so far.</summary>
    public double CpuMs() => _members.Sum(m => m.TotalProcessorTime.TotalMilliseconds);

    /// <summary>Measures the CPU time and context switches of all members while a task runs.</summary>
    public async Task<(double CpuMs, double Switches)> CostOfAsync(Task work)
    {
        var (cpu, switches) = (CpuMs(), Switches());
        await work;
        return (CpuMs() - cpu, Switches().Sum(thread => thread.Value - switches.GetValueOrDefault(thread.Key)));
    }

    public void Dispose()
    {
        Kill();
        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>Runs a command to completion.</summary>
    /// <returns>Its output.</returns>
    /// <exception cref="InvalidOperationException">The command failed.</exception>
    public static async Task<string> RunAsync(string[] command, CancellationToken stop)
    {
        using var process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        await using var kill = stop.Register(process.Kill);
        var (output, error) = (process.StandardOutput.ReadToEndAsync(stop), process.StandardError.ReadToEndAsync(stop));
        await process.WaitForExitAsync(stop);
        return process.ExitCode == 0 ? await output : throw new InvalidOperationException($"{command[0]} has failed: {await error}");
    }

    protected static async Task<T> ReadAsync<T>(string[] command, CancellationToken stop) =>
        JsonSerializer.Deserialize<T>(await RunAsync(command, stop), JsonSerializerOptions.Web)!;

    public void Start() =>
        _members.AddRange(Configure().Select(command => Process.Start("/bin/sh", ["-c", "exec \"$@\" >/dev/null 2>&1", "sh", .. command])));

    /// <summary>Kills one member, and returns how to start it again.</summary>
    public Func<Process> Kill(int member)
    {
        using var killed = _members[member];
        var command = killed.StartInfo;
        killed.Kill();
        killed.WaitForExit();
        _members.RemoveAt(member);
        return () =>
        {
            _members.Insert(member, Process.Start(command)!);
            return _members[member];
        };
    }

    protected void Kill()
    {
        foreach (var member in _members)
        {
            member.Kill();
            member.WaitForExit();
            member.Dispose();
        }

        _members.Clear();
    }

    public async Task<int> LeaderIndexAsync(CancellationToken stop)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Patience; await Task.Delay(200, stop))
        {
            if (await FindLeaderAsync(stop) is { } leader)
                return leader;
        }

        throw new TimeoutException($"{GetType().Name} has elected no leader");
    }

    /// <summary>Writes the configuration.</summary>
    /// <returns>The command of each member.</returns>
    protected abstract IEnumerable<string[]> Configure();

    /// <summary>The index of the leader; null if there is none yet.</summary>
    protected abstract Task<int?> FindLeaderAsync(CancellationToken stop);

    // Counted per thread, because a thread's counter disappears when the thread ends.
    private Dictionary<string, long> Switches()
    {
        var threads = new Dictionary<string, long>();
        foreach (var thread in _members.SelectMany(m => Directory.GetDirectories($"/proc/{m.Id}/task")))
        {
            try
            {
                threads[thread] = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[2], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return threads;
    }
}
