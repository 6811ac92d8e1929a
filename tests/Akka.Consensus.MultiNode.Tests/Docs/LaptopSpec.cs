using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>The program of docs/start/laptop.md#your-own-application runs.</summary>
[Trait("Tier", "gate")]
public sealed class LaptopSpec
{
    public const string Command = "laptop";

    [Fact(DisplayName = "Three processes of the manual's program should bootstrap a group, grant a lock, and run the singleton")]
    public async Task The_program_should_run()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("akka-consensus-"), FreePorts.Take(3));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new($"http://127.0.0.1:{port + 2}") };
        await using (LoggedProcess first = Start(0), second = Start(1), third = Start(2))
        {
            await third.SaidAsync("Application started");
            await third.SaidAsync("Singleton identified");

            Assert.StartsWith("Hello from process ", await http.GetStringAsync("singleton"), StringComparison.Ordinal);
            Assert.Contains("held the lock with token", await http.GetStringAsync("lock"), StringComparison.Ordinal);
        }

        folder.Delete(recursive: true);

        LoggedProcess Start(int replica) => LoggedProcess.Start("env", $"--chdir={folder}", "dotnet",
            typeof(LaptopSpec).Assembly.Location, Command, "--environment=Development", $"--urls=http://127.0.0.1:{port + replica}");
    }
}
