using Akka.Consensus.MultiNode.Tests.Hosts;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>A process that ends without stopping its host.</summary>
[Trait("Tier", "gate")]
public sealed class SeatExitSpec
{
    [Fact]
    public async Task Each_exit_that_runs_the_handlers_of_the_runtime_should_release_the_seat_after_them()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-");

        // Each process gets its lock only if its predecessor has released the seat.
        foreach (var end in Enum.GetValues<SeatedHost.End>().Append(SeatedHost.End.Exit))
        {
            await using var process = Start(folder.FullName, end);
            await process.SaidAsync(end == SeatedHost.End.ExitWithHandler ? SeatedHost.LockedAtExit : SeatedHost.Locked);
            Assert.Equal(end == SeatedHost.End.AkkaExitsClr, await process.EndAsync() == 0);
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_is_stopped_while_it_waits_for_its_database_should_not_crash(bool startsConcurrently)
    {
        // A file that cannot be opened is an outage. A missing folder would end the start.
        var folder = Directory.CreateTempSubdirectory("akka-consensus-");
        folder.CreateSubdirectory("shop.db");
        await using var process = Start(folder.FullName, SeatedHost.End.Exit, startsConcurrently);
        await process.SaidAsync("no seat yet");

        process.Signal("TERM");

        Assert.Equal(143, await process.EndAsync());
        Assert.DoesNotContain(process.Lines, line => line.StartsWith("Unhandled exception", StringComparison.Ordinal));
        folder.Delete(recursive: true);
    }

    private static LoggedProcess Start(string folder, SeatedHost.End end, bool startsConcurrently = false) =>
        LoggedProcess.Start("dotnet", typeof(SeatedHost).Assembly.Location, SeatedHost.Command, folder, $"{end}", $"{startsConcurrently}");
}
