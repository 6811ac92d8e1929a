using Akka.Consensus.Simulation;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

public sealed class PrngSpec
{
    /// <summary>The first outputs of xoshiro256**, seeded with splitmix64. They must not change unnoticed.</summary>
    [Fact]
    public void The_random_numbers_should_be_the_published_ones()
    {
        var random = new Prng(0);

        Assert.Equal([0x99EC5F36CB75F2B4UL, 0xBF6E1F784956452AUL, 0x1A5F849D4933E6E0UL], [random.Next(), random.Next(), random.Next()]);
    }
}
