using System.Diagnostics;
using System.Net.Http.Json;
using Akka.Consensus.Cli;
using Akka.Consensus.TestKit.Nodes;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Three processes of <see cref="ShardedApplication"/>, and what a crash or a rolling restart costs them.</summary>
internal sealed class SingletonFailover(string kind, int shards) : IDisposable
{
    public const string Figure = "kill -9, until singleton and shards respond, s";

    private static readonly HttpClient Http = new();

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-peers-").FullName;
    private readonly int _port = FreePorts.Take(2 * ShardedApplication.Members);
    private readonly Process?[] _members = new Process?[ShardedApplication.Members];
    private readonly string[] _actors = [ShardedApplication.Singleton, .. Enumerable.Range(0, shards).Select(shard => $"{shard}")];

    /// <summary>Prints the figures of plain Akka and of ours, in turn.</summary>
    public static async Task RunAsync(int rounds, CancellationToken stop)
    {
        foreach (var kind in Enumerable.Repeat<string[]>([ShardedApplication.Plain, ShardedApplication.Ours], rounds).SelectMany(k => k))
        {
            Terminal.Out.Line($"{kind}: {Figure}: {await MeasureKillAsync(kind, stop):0.0}");
            using var cluster = new SingletonFailover(kind, shards: 1000);
            Terminal.Out.Line($"{kind}: {await cluster.RollAsync(stop)}");
        }
    }

    /// <summary>Kills the oldest member, which has the singleton and the shard coordinator.</summary>
    public static async Task<double> MeasureKillAsync(string kind, CancellationToken stop)
    {
        using var cluster = new SingletonFailover(kind, shards: 10);
        await cluster.StartAllAsync(stop);
        var oldest = await cluster.UntilAsync(0, $"ask/{ShardedApplication.Singleton}", _ => true, stop);

        // A member judges others only after it has been in contact with a quorum for a session's time to live.
        await Task.Delay(TimeSpan.FromSeconds(10), stop);
        cluster._members[oldest]!.Kill();
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(cluster._actors.Select(actor => cluster.UntilAsync(Next(oldest), $"ask/{actor}", _ => true, stop)));
        return clock.Elapsed.TotalSeconds;
    }

    public void Dispose()
    {
        foreach (var member in _members.OfType<Process>())
        {
            member.Kill();
            member.WaitForExit();
            member.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static int Next(int index) => (index + 1) % ShardedApplication.Members;

    /// <summary>Restarts each member, while another gets 20 requests a second for the singleton and as many for shards.</summary>
    private async Task<string> RollAsync(CancellationToken stop)
    {
        await StartAllAsync(stop);
        var (requests, stopping) = (new List<Task<int?>>(), TimeSpan.Zero);
        for (var index = 0; index < ShardedApplication.Members; index++)
        {
            await AskAllAsync(stop);
            var clock = Stopwatch.StartNew();
            Signals.Send(_members[index]!.Id, Signals.Terminate);
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
            while (!_members[index]!.HasExited && await pace.WaitForNextTickAsync(stop))
            {
                foreach (var actor in new[] { _actors[0], _actors[1 + (requests.Count * 7 % shards)] })
                    requests.Add(TryGetAsync(Next(index), $"ask/{actor}", TimeSpan.FromSeconds(30), stop));
            }

            stopping += clock.Elapsed;
            await StartAsync(index, stop);
        }

        var lost = (await Task.WhenAll(requests)).Count(answer => answer is null);
        var errors = Directory.GetFiles(_folder, "*.log").SelectMany(File.ReadLines)
            .Count(line => line.Contains("Failed to release lease", StringComparison.Ordinal));
        return $"a roll with {shards} shards: {lost} of {requests.Count} requests lost, {errors} leases not released, "
            + $"{stopping.TotalSeconds / ShardedApplication.Members:0.0} s for a stop";
    }

    private async Task StartAllAsync(CancellationToken stop)
    {
        await Task.WhenAll(Enumerable.Range(0, ShardedApplication.Members).Select(index => StartAsync(index, stop)));
        await AskAllAsync(stop);
    }

    private Task AskAllAsync(CancellationToken stop) => Parallel.ForEachAsync(_actors,
        new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = stop },
        async (actor, token) => await UntilAsync(0, $"ask/{actor}", _ => true, token));

    private Task<int> StartAsync(int index, CancellationToken stop)
    {
        _members[index]?.Dispose();
        _members[index] = Process.Start("/bin/sh",
        [
            "-c", "exec \"$@\" >>\"$0\" 2>&1", $"{_folder}/{index}.log",
            Environment.ProcessPath!, kind, $"{index}", $"{_port}", $"{_folder}/{index}",
        ]);
        return UntilAsync(index, "up", members => members == ShardedApplication.Members, stop);
    }

    private async Task<int> UntilAsync(int index, string path, Predicate<int> isWanted, CancellationToken stop)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < TimeSpan.FromMinutes(3); await Task.Delay(50, stop))
        {
            if (await TryGetAsync(index, path, TimeSpan.FromMilliseconds(500), stop) is { } answer && isWanted(answer))
                return answer;
        }

        throw new TimeoutException($"{kind} does not answer /{path}");
    }

    private async Task<int?> TryGetAsync(int index, string path, TimeSpan patience, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(patience);
        try
        {
            return await Http.GetFromJsonAsync<int>($"{ShardedApplication.UrlOf(_port, index)}/{path}", timeout.Token);
        }
        catch (Exception unanswered)
            when (unanswered is HttpRequestException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            return null;
        }
    }
}
