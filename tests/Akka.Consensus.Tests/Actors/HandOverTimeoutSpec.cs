using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>A node that is shut down while its roles hang.</summary>
public sealed class HandOverTimeoutSpec
{
    [Fact(DisplayName = "A node whose roles do not respond should still shut down, after waiting at most hand-over-timeout")]
    public async Task A_node_whose_roles_do_not_answer_should_be_shut_down()
    {
        var system = ActorSystem.Create("consensus", ConfigurationFactory.ParseString("""
            akka {
              loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              coordinated-shutdown { run-by-clr-shutdown-hook = off, phases.before-cluster-shutdown.timeout = 1h }
              consensus.hand-over-timeout = 100ms
            }
            """));
        using var hanging = Inbox.Create(system);
        var asked = hanging.ReceiveAsync(Patience);
        ShutdownHandOver.BeforeShutdown(system, Consensus.Get(system), hanging.Receiver);

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance).WaitAsync(Patience);

        Assert.IsType<HandOverLeadership>(await asked);
    }
}
