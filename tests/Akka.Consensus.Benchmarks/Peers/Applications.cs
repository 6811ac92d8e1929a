using Akka.Consensus.Cli;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Three ASP.NET Core applications, each with a member inside. The clients are tasks of one application.</summary>
/// <param name="kind">The arguments with which this program runs as such an application.</param>
internal abstract class Applications(params string[] kind) : LockService
{
    protected static readonly int[] Indexes = [0, 1, 2];

    private static readonly HttpClient Http = new();

    /// <summary>The port of the first member. Those of the other members follow, and then those of the web servers.</summary>
    protected int Port { get; } = FreePorts.Take(2 * Indexes.Length);

    /// <summary>The build of this program that the applications run.</summary>
    public string Executable { get; init; } = Environment.ProcessPath!;

    public override int WarmUp => 2;

    /// <summary>
    /// Pairs run in a follower's process, as two of three do in such an application. Commands run in the leader's, because dotNext takes
    /// them only there.
    /// </summary>
    public override async Task<BenchJson> MeasureAsync(Load load, CancellationToken stop)
    {
        var leader = await LeaderIndexAsync(stop);
        var caller = load.Commands ? leader : (leader + 1) % Indexes.Length;
        using var answer = await Http.PostAsJsonAsync($"{UrlOf(Port, caller)}/load", load, stop);
        return (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<BenchJson>(stop))!;
    }

    protected static WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        return builder;
    }

    /// <summary>Answers the benchmark until the process is killed.</summary>
    protected static Task ServeAsync(WebApplication app, Place place, Func<Task<bool>> leads, Func<Load, Task<BenchJson>> measure)
    {
        app.MapGet("/leads", leads);
        app.MapPost("/load", measure);
        return app.RunAsync(UrlOf(place.FirstPort, place.Index));
    }

    protected override IEnumerable<string[]> Configure() =>
        Indexes.Select(string[] (i) => [Executable, .. kind, $"{i}", $"{Port}", $"{Folder}/{i}"]);

    protected override async Task<int?> FindLeaderAsync(CancellationToken stop)
    {
        try
        {
            var leads = await Task.WhenAll(Indexes.Select(i => Http.GetFromJsonAsync<bool>($"{UrlOf(Port, i)}/leads", stop)));
            return Array.IndexOf(leads, true) is >= 0 and var leader ? leader : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private static string UrlOf(int firstPort, int index) => $"http://{Host}:{firstPort + Indexes.Length + index}";

    /// <summary>What one of the applications is told on its command line.</summary>
    public sealed record Place(int Index, int FirstPort, string Folder);
}
