using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Health shows that ids are filling a process before it refuses calls.</summary>
public sealed class IdMemorySpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private const long MiB = 1 << 20;

    [Fact]
    public void Health_should_be_degraded_before_the_limit_and_until_memory_is_released()
    {
        var (memory, first, second) = (new IdMemory(100 * MiB), new object(), new object());
        var problems = new ParticipantProblems(node.System) { Memory = memory };
        memory.ShareOf(first)(50 * MiB);
        Assert.Equal(0.79, memory.ShareOf(second)(29 * MiB));
        Assert.Empty(problems.Degrading);

        // A restarted actor replaces its share.
        Assert.Equal(0.8, memory.ShareOf(second)(30 * MiB));
        Assert.Matches("80 % of the 100 MiB.*more memory", Assert.Single(problems.Degrading));

        memory.ShareOf(first)(0);
        Assert.Empty(problems.Degrading);
    }
}
