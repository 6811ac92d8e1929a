using Akka.Consensus.Actors.Hooks;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>What a node logs while it is in no group.</summary>
public sealed class WaitLogSpec
{
    [Fact(DisplayName = "A node that waits to be added should suggest recovery once, and only after a long wait")]
    public void Recovery_should_be_suggested_only_after_a_long_wait()
    {
        var log = new RecordedLog();
        var wait = new WaitLog(log);

        for (var second = 0; second < 20; second++)
            wait.Watch(TimeSpan.FromSeconds(second), Bootstrap.WaitsToBeAdded);
        Assert.DoesNotContain("recover", Assert.Single(log.All), StringComparison.Ordinal);

        for (var second = 20; second < 200; second++)
            wait.Watch(TimeSpan.FromSeconds(second), Bootstrap.WaitsToBeAdded);
        Assert.Single(log.All, line => line.Contains("recover --help", StringComparison.Ordinal));
    }
}
