using Akka.Consensus;
using Akka.Consensus.TestKit;
using Xunit;

namespace Xunit3Specs;

public sealed class BaseClassSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    [Fact]
    public async Task A_spec_should_have_nodes_probes_and_their_logs()
    {
        var probe = CreateTestProbe(Roles[0]);

        probe.Send(Cluster[Roles[0]].Locks.Broker, new LockBroker.Acquire("nightly"));

        await probe.ExpectMsgAsync<LockBroker.Granted>(TimeSpan.FromSeconds(90), cancellationToken: TestContext.Current.CancellationToken);
        Assert.Contains("is the leader", Output!.Output, StringComparison.Ordinal);
    }
}
