using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>The program of docs/start/without-akka.md runs.</summary>
[Trait("Tier", "gate")]
public sealed class WithoutAkkaSpec
{
    public const string Command = "without-akka";

    [Fact(DisplayName = "Two processes of the manual's program should take turns with one lock, under rising tokens")]
    public async Task The_program_should_run()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("akka-consensus-"), FreePorts.Take(2));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using (LoggedProcess first = Start(0), second = Start(1))
        {
            await first.SaidAsync("Application started");
            await second.SaidAsync("Application started");

            // Two groups would each count up from their own start, so one of these comparisons would fail.
            var (a, b, c) = (await ShipAsync(0), await ShipAsync(1), await ShipAsync(0));
            Assert.True(a < b && b < c, $"The tokens are {a}, {b} and {c}.");
        }

        folder.Delete(recursive: true);

        Task<long> ShipAsync(int replica) => http.GetFromJsonAsync<long>($"http://127.0.0.1:{port + replica}/ship");

        LoggedProcess Start(int replica) => LoggedProcess.Start("env", $"--chdir={folder}",
            "dotnet", typeof(WithoutAkkaSpec).Assembly.Location, Command, $"--urls=http://127.0.0.1:{port + replica}");
    }
}
