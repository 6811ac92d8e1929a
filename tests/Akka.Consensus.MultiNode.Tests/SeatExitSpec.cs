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
            await using var process =
                LoggedProcess.Start("dotnet", typeof(SeatedHost).Assembly.Location, SeatedHost.Command, folder.FullName, $"{end}");
            await process.SaidAsync(end == SeatedHost.End.ExitWithHandler ? SeatedHost.LockedAtExit : SeatedHost.Locked);
            Assert.Equal(end == SeatedHost.End.AkkaExitsClr, await process.EndAsync() == 0);
        }

        folder.Delete(recursive: true);
    }
}
