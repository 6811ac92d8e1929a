using Akka.Consensus.Simulation.Commands;
using Akka.Consensus.Simulation.Downing;
using Akka.Consensus.Simulation.Kit;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

public sealed class OraclesSpec
{
    [Fact]
    public void Each_short_name_should_have_a_rule_and_each_rule_a_campaign()
    {
        var output = new StringWriter();

        var code = CommandTree.Build(output).Parse("oracles").Invoke();

        var oracles = output.ToString().Split('\n').Where(line => line.StartsWith(' ')).Select(line => line.Trim()).ToList();
        Assert.Equal(ExitCodes.Fine, code);
        Assert.Contains(DowningChecker.Quorum, oracles);
        Assert.All(oracles, line => Assert.Contains(' ', line));
        Assert.Empty(OracleRules.ByName.Keys.Except(oracles.Select(line => line.Split(' ')[0])));
    }
}
