using Akka.Consensus.Simulation.Wire;
using Xunit;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>A short run of <c>simulation fuzz</c>.</summary>
[Trait("Tier", "gate")]
public sealed class FuzzSpec
{
    [Fact(DisplayName = "Every mutated message should be parsed or refused, and both results should occur")]
    public void Each_mutated_message_should_be_read_or_refused()
    {
        var result = new Fuzzer(seed: 7).Run(30_000);

        Assert.Empty(result.Broken);
        Assert.InRange(result.Read, 1_000, 29_000);
        Assert.Equal(30_000, result.Read + result.Refused);
    }

    [Fact(DisplayName = "Every message with an extreme or missing field should be parsed or refused")]
    public void Each_extreme_message_should_be_read_or_refused() => Assert.All(
        from target in FuzzTarget.All()
        from input in target.Inputs
        let thrown = Record.Exception(() => target.Read(input))
        where thrown is not null && thrown.GetType() != target.Refusal
        select $"{target.Name}: {thrown}",
        Assert.Fail);
}
