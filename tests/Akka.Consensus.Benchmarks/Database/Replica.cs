using System.Diagnostics;
using System.Text.Json;
using Akka.Consensus.Cli.Lab.Bench;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Hosting;
using Medallion.Threading.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Benchmarks.Database;

/// <summary>Where an application takes its locks.</summary>
internal enum LockKind
{
    Advisory,
    Row,
    Consensus,
}

/// <summary>Callers that each repeat an acquire and a release of a lock of their own.</summary>
/// <param name="Count">How many.</param>
/// <param name="Seconds">For how long.</param>
/// <param name="PauseMs">The wait after each pair.</param>
internal sealed record Callers(int Count, double Seconds, int PauseMs = 0)
{
    /// <summary>How many nodes the group must have before they begin.</summary>
    public int Nodes { get; init; }
}

internal sealed record Timing(int Pairs, double PerSecond, double MedianMs);

/// <summary>
/// A web application with .NET's default settings. It prints a line after its first lock. Then it answers each line of
/// <see cref="Callers"/> with a <see cref="Timing"/>, until its input ends.
/// </summary>
internal static class Replica
{
    public const string Command = "replica";

    /// <summary>The environment variable with the connection string, which may have a password.</summary>
    public const string Variable = "AKKA_CONSENSUS_BENCHMARK_DATABASE";

    /// <summary>Blocks the main thread, so that waiting for input takes no thread of the pool.</summary>
    public static void Run(LockKind kind)
    {
        // A start may log before the host's loggers exist.
        var answers = System.Console.Out;
        System.Console.SetOut(System.Console.Error);
        var connection = Environment.GetEnvironmentVariable(Variable)!;
        var builder = WebApplication.CreateBuilder(["--Consensus:Host=127.0.0.1", "--urls=http://127.0.0.1:0"]);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        if (kind == LockKind.Consensus)
            builder.Services.AddConsensus(ConsensusDatabase.PostgreSql, connection, builder.Configuration.GetSection("Consensus"));
        var app = builder.Build();
        app.Start();

        var pair = PairOf(kind, connection, app.Services);
        pair($"first/{Environment.ProcessId}").Wait();
        answers.WriteLine("locked");
        while (System.Console.ReadLine() is { } line)
        {
            var callers = JsonSerializer.Deserialize<Callers>(line)!;
            if (kind == LockKind.Consensus)
                UntilAsync(() => IsCompleteAsync(app.Services, callers.Nodes)).Wait();
            answers.WriteLine(JsonSerializer.Serialize(MeasureAsync(callers, pair).Result));
        }
    }

    private static Func<string, Task> PairOf(LockKind kind, string connection, IServiceProvider services) => kind switch
    {
        LockKind.Advisory => name => AdvisoryPairAsync(name, connection),
        LockKind.Row => new LeaseRow(connection).PairAsync,
        _ => name => PairBench.PairOf(services.GetRequiredService<IReplicatedLocks>().Get(name), CancellationToken.None)(),
    };

    private static async Task AdvisoryPairAsync(string name, string connection)
    {
        var wanted = new PostgresDistributedLock(new PostgresAdvisoryLockKey(name, allowHashing: true), connection);
        await (await wanted.AcquireAsync()).DisposeAsync();
    }

    // It asks the leader, because a replica that stands by knows no members.
    private static async Task<bool> IsCompleteAsync(IServiceProvider services, int nodes) =>
        await services.GetRequiredService<IConsensusMembers>().ListAsync() is { IsChanging: false, Members: var members }
        && members.Count(member => member.Role == MemberRole.Voter) == Fleet.Voters && members.Count >= nodes;

    private static async Task<Timing> MeasureAsync(Callers callers, Func<string, Task> pair)
    {
        var clock = Stopwatch.StartNew();
        var all = await Task.WhenAll(Enumerable.Range(0, callers.Count).Select(caller => Task.Run(() => CallAsync($"caller/{caller}"))));
        var seconds = clock.Elapsed.TotalSeconds;
        var times = all.SelectMany(own => own).Order().ToArray();
        return new Timing(times.Length, times.Length / seconds, PairBench.At(times, 0.5));

        async Task<List<double>> CallAsync(string name)
        {
            var milliseconds = new List<double>();
            for (var begin = clock.Elapsed; begin.TotalSeconds < callers.Seconds; begin = clock.Elapsed)
            {
                await pair(name);
                milliseconds.Add((clock.Elapsed - begin).TotalMilliseconds);
                await Task.Delay(callers.PauseMs);
            }

            return milliseconds;
        }
    }
}
