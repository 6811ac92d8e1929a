using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Consensus.Cli;
using Akka.Consensus.MultiNode.Tests.Hosts;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>A scheduled job on three real replicas.</summary>
[Trait("Tier", "gate")]
public sealed class ScheduledReplicasSpec : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-");
    private readonly List<LoggedProcess> _all = [];

    private string Database => $"Data Source={_folder.FullName}/shop.db";

    private List<long> Ended => [.. _all.SelectMany(replica => Dues(replica, "job ended ")).Order()];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var replica in _all)
            await replica.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_job_that_is_due_every_second_should_lose_no_occurrence_in_a_rollout_and_a_kill()
    {
        List<LoggedProcess> old = [await StartAsync(), await StartAsync(), await StartAsync()];
        await CatchUpAsync();
        foreach (var replica in old)
        {
            await StartAsync();
            replica.Signal("TERM");
            Assert.Equal(0, await replica.EndAsync());
        }

        var now = await CatchUpAsync();
        Assert.Equal(Ended.Distinct(), Ended);
        await UntilAsync(async () => (await ToolAsync(exitCode: null, "status")).Contains("tolerate 1", StringComparison.Ordinal));
        var holder = _all.Single(replica => Dues(replica, "job ended ").Contains(now));
        await holder.KillAsync();
        await CatchUpAsync();

        // Only the run that the kill has interrupted may be repeated.
        var (ended, last) = (Ended, Dues(holder, "job began ").Max());
        Assert.Equal(ended[^1] - ended[0] + 1, ended.Distinct().Count());
        Assert.Equal(ended.Distinct().Where(due => due != last), ended.Where(due => due != last));

        await ToolAsync(ExitCodes.Success, "schedules", "run", ScheduledHost.Job);
        await UntilAsync(() => _all.Exists(replica => replica.Lines.Contains("job ended manual")));
        Assert.Contains("No replica has", await ToolAsync(ExitCodes.Failure, "schedules", "run", "typo"), StringComparison.Ordinal);
        var job = JsonNode.Parse(await ToolAsync(ExitCodes.Success, "schedules", "--json"))!["value"]![0]!;
        Assert.Equal(("tick", "* * * * * *", "succeeded"), ($"{job["name"]}", $"{job["expression"]}", $"{job["last"]!["result"]}"));
    }

    private static IEnumerable<long> Dues(LoggedProcess replica, string start) => replica.Lines
        .Where(line => line.StartsWith(start, StringComparison.Ordinal) && char.IsDigit(line[^1]))
        .Select(line => long.Parse(line[start.Length..], CultureInfo.InvariantCulture));

    /// <summary>Waits for an occurrence that is not due yet, and returns it.</summary>
    private async Task<long> CatchUpAsync()
    {
        var due = DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1;
        await UntilAsync(() => Ended is [.., var last] && last >= due, () => string.Join("\n\n", _all));
        return Ended[^1];
    }

    private async Task<LoggedProcess> StartAsync()
    {
        var replica = LoggedProcess.Start("dotnet", typeof(ScheduledHost).Assembly.Location, ScheduledHost.Command, Database,
            "--Consensus:Host=127.0.0.1", $"--Consensus:DataDirectory={_folder.FullName}/{_all.Count}");
        _all.Add(replica);
        await replica.SaidAsync("Application started");
        return replica;
    }

    private async Task<string> ToolAsync(int? exitCode, params string[] arguments)
    {
        var ended = await Tool.EndAsync(
            Tool.Start("env", [$"{DatabaseOptions.Variable}={Database}", Tool.LongTimeout, Tool.Executable, .. arguments]));
        Assert.True(exitCode is null || ended.ExitCode == exitCode, ended.ToString());
        return ended.ExitCode == ExitCodes.Success ? ended.Output : ended.Error;
    }
}
