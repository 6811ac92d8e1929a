using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>A voter continues from the log file of release 1.0. <see cref="Migrations.ImportSpec"/> has its other stores.</summary>
public sealed class ReleasedStoresSpec : TestBed
{
    [Fact]
    public async Task A_voter_should_continue_from_its_directory()
    {
        await ReleasedVoter.File.ExtractAsync(Folder);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            await using var voter = ReleasedVoter.Start(Folder);
            await ReleasedVoter.File.AssertContinuesAsync(voter);
        }
    }
}
