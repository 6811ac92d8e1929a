using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Checks;
using Akka.Consensus.Simulation.Log.Runs;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>The conditions for a mutant to count as caught.</summary>
public sealed class MutantsSpec
{
    [Theory]
    [InlineData("release without its token", "L7")]
    [InlineData("trimmed too early", "S2")]
    [InlineData("more permits than there are", "L1")]
    [Trait("Tier", "gate")]
    public void A_mutant_should_survive_when_its_oracle_is_deleted(string name, string oracle)
    {
        var mutant = LogMutants.All.Single(m => m.Name == name);

        Assert.Null(mutant.Catch(deleted: oracle));
    }

    [Fact]
    public void A_mutant_that_only_dies_should_not_count_as_caught()
    {
        var mutant = new Mutant("dies", request => LogRun.Of(request, new Dying()), 3, "L1");

        Assert.Equal("exception", mutant.Run(new RunRequest(1)).Failure?.Id);
        Assert.Null(mutant.Catch());
    }

    [Fact]
    public void No_two_oracles_should_have_one_name()
    {
        Assert.Distinct(LogChecks.All(LogCluster.New(new RunRequest(1), LogCores.Correct).Watch).Select(o => o.Id));
    }

    private sealed class Dying : LogCores
    {
        public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
            throw new InvalidOperationException("dies at its start");
    }
}
