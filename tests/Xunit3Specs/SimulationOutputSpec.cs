using Akka.Consensus.TestKit;
using Xunit;

namespace Xunit3Specs;

public sealed class SimulationOutputSpec(ITestOutputHelper output)
{
    [Fact]
    public void A_warning_should_reach_the_output_of_the_test_by_default()
    {
        ConsensusSimulation.Run(_ => Task.FromResult(DateTime.UtcNow));

        Assert.Contains("reads DateTime.UtcNow", output.Output, StringComparison.Ordinal);
    }
}
