using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>A client and a voter whose open connections go silent while new ones work, as after a long network outage.</summary>
public sealed class SilentConnectionsSpec
{
    [Theory(DisplayName = "A silent connection should be replaced with a new one, with Akka's defaults and with our transport")]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "gate")]
    public async Task A_connection_that_has_fallen_silent_should_be_given_up(bool hasThreadsOfItsOwn)
    {
        var threads = hasThreadsOfItsOwn ? Consensus.ThreadsConfig().WithFallback(SilentConnections.Config) : Config.Empty;
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        var port = FreePorts.Take(1);
        await using var proxy = new TcpProxy(port);
        var address = $"akka.tcp://consensus@127.0.0.1:{proxy.Port}";
        using var voter = Start("consensus", threads, $$"""
            actor.provider = cluster
            remote.dot-netty.tcp { port = {{port}}, public-port = {{proxy.Port}}, public-hostname = "127.0.0.1" }
            cluster { roles = ["consensus", "consensus-node.node-1"], seed-nodes = ["{{address}}"], log-info = off
              downing-provider-class = "" }
            consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(folder)}} }
            """);
        using var client = Start("client", threads, $$"""
            actor.provider = remote
            remote.dot-netty.tcp.port = 0
            consensus.client { contact-points = ["{{address}}"], session-ttl = 1h }
            """);
        Consensus.Get(voter);
        var locks = ReplicatedLocks.Get(client);
        await using (await locks.Get("before").AcquireAsync(Patience))
            proxy.FreezeOpen();

        await using (var held = await locks.Get("after").AcquireAsync(Patience))
            Assert.Equal(LockState.Held, held.State);

        await Task.WhenAll(voter.Terminate(), client.Terminate());
        Directory.Delete(folder, recursive: true);
    }

    private static ActorSystem Start(string name, Config threads, string akka) => ActorSystem.Create(name,
        ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = ERROR
          remote.retry-gate-closed-for = 200ms
          remote.flush-wait-on-shutdown = 100ms
          remote.dot-netty.tcp.hostname = "127.0.0.1"
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          {{akka}}
        }
        """).WithFallback(threads));
}
