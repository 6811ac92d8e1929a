using System.Net;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The sample shop's command <c>cluster</c>.</summary>
[Trait("Tier", "gate")]
public sealed class LauncherSpec
{
    private static readonly string[] Names = ["shop-0", "shop-1", "shop-2"];

    [Fact(DisplayName = "The launcher should report a failover, keep serving the console, and leave no replica behind when it is killed")]
    public async Task The_launcher_should_report_a_failover()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("akka-consensus-"), FreePorts.Take(7));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };
        await using var launcher = Launch();
        await Task.WhenAll(Names.Select(name => launcher.SaidAsync($"{name} is ready.")));
        var host = Names.Single((await launcher.SaidAsync("The singleton runs on")).Contains);

        await using var second = Launch();
        Assert.Equal(1, await second.EndAsync());
        await second.SaidAsync($"Port {port} is not available");

        await launcher.WriteLineAsync($"kill {host}");
        await launcher.SaidAsync($"{host} has exited");
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync($"http://127.0.0.1:{port + 3}/console.css")).StatusCode);
        await launcher.WriteLineAsync($"start {host}");
        await launcher.SaidAsync("The singleton has moved to");
        await UntilAsync(() => launcher.Lines.Count(line => line == $"{host} is ready.") == 2, () => $"{launcher}");
        Assert.Matches($"(?s){host}.*read-only.*actionPolicy", await http.GetStringAsync($"http://127.0.0.1:{port + 3}"));
        Assert.Contains($"http://127.0.0.1:{port}/consensus/", await launcher.SaidAsync("Staff__operator"), StringComparison.Ordinal);

        Assert.Equal(3, FolderProcesses.On(folder.FullName).Count(id => id != launcher.Id));
        await launcher.KillAsync();
        await UntilAsync(() => FolderProcesses.On(folder.FullName) is []);
        folder.Delete(recursive: true);

        LoggedProcess Launch() => LoggedProcess.Start(Replicas.Executable,
            "cluster", "--http-port", $"{port}", "--akka-port", $"{port + 4}", "--data", folder.FullName);
    }

    [Fact(DisplayName = "The shop should run on one SQLite file, and replace a killed replica without a takeover")]
    public async Task The_shop_should_run_in_its_database()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("akka-consensus-"), FreePorts.Take(7));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };
        await using var launcher = LoggedProcess.Start(Replicas.Executable,
            "cluster", "--http-port", $"{port}", "--akka-port", $"{port + 4}", "--data", folder.FullName, "--journal", "database");
        await Task.WhenAll(Names.Select(name => launcher.SaidAsync($"{name} is ready.")));
        Assert.Contains("\"sold\":1", await SellAsync(), StringComparison.Ordinal);

        await launcher.WriteLineAsync("kill shop-0");
        await launcher.SaidAsync("shop-0 has exited");
        await launcher.WriteLineAsync("start shop-0");
        await UntilAsync(() => launcher.Lines.Count(line => line == "shop-0 is ready.") == 2, () => $"{launcher}");

        Assert.Contains("\"sold\":2", await SellAsync(), StringComparison.Ordinal);
        await launcher.KillAsync();
        await UntilAsync(() => FolderProcesses.On(folder.FullName) is []);
        Assert.DoesNotContain("s more for the seat", await File.ReadAllTextAsync($"{folder}/in-database/shop-0.log"));
        folder.Delete(recursive: true);

        async Task<string> SellAsync() =>
            await (await http.PostAsync($"http://127.0.0.1:{port}/articles/apple/sales", content: null)).Content.ReadAsStringAsync();
    }
}
