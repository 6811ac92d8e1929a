using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The tool and other clients, used through tunnels, pipes and scripts.</summary>
[Trait("Tier", "gate")]
public sealed class FromAnywhereSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private RealCluster Cluster => shared.Cluster;

    [Fact]
    public async Task The_tool_should_reach_a_node_through_a_relay_by_another_name()
    {
        await using var relay = new TcpProxy(Cluster.PortOf("node-1"));
        var contacts = $"127.0.0.1:{FreePorts.Take(1)},localhost:{relay.Port}";

        Assert.Equal(0, (await Cluster.RunAsync("lock", "relayed", "--contact", contacts, "--", "true")).ExitCode);
        var health = await Tool.RunAsync(["health", "--contact", $"akka.tcp://guessed@localhost:{relay.Port}"], timeout: "2m");

        Assert.StartsWith("node-1 votes", health.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("non-local", Cluster.LogOf("node-1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_contact_that_does_not_answer_should_be_named_with_the_true_cause()
    {
        using var stranger = new TcpListener(IPAddress.Loopback, 0);
        stranger.Start();
        var (closed, silent) = (FreePorts.Take(1), ((IPEndPoint)stranger.LocalEndpoint).Port);

        var ended = await Tool.RunAsync(["locks", "--contact", $"127.0.0.1:{closed},127.0.0.1:{silent}"], timeout: "5s");

        Operating.AssertRefused(ended, $":{closed}: The connection was refused", ExitCodes.Unavailable);
        Assert.Contains($":{silent}: The peer accepts the connection", ended.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_misspelt_option_should_not_be_taken_for_a_name()
    {
        await Cluster.RefuseAsync("locks --jsno", "'--jsno'", ExitCodes.Usage);

        Assert.Contains("0 holders", await Cluster.DoAsync("locks -- --jsno"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_backup_should_pass_through_pipes_and_into_an_empty_file()
    {
        var ended = await Tool.EndAsync(Tool.Start("env", [Tool.LongTimeout, "bash", "-ec", """
            set -o pipefail
            "$0" backup - | gzip | zcat | "$0" backup verify -
            "$0" backup /dev/fd/3 3>&1 > /dev/null | "$0" backup verify /dev/stdin
            file=$(mktemp -p .) && "$0" backup "$file" && "$0" backup verify <(cat "$file")
            """, Tool.Executable], Cluster.Folder, Cluster.Contacts));

        Assert.True(ended.ExitCode == 0, $"{ended}");
        Assert.False(File.Exists(Path.Combine(Cluster.Folder, "-")));
    }

    [Fact]
    public async Task A_backup_should_reach_a_node_that_does_not_answer_over_the_connection_of_a_client()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => "akka.remote.use-passive-connections = off", nodes: 1);

        Assert.Contains("bytes of state", await cluster.DoAsync("backup passive.backup"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_probe_of_the_port_should_be_answered_and_not_logged()
    {
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });

        using var answer = await http.GetAsync(new Uri($"http://127.0.0.1:{Cluster.PortOf("node-2")}/healthz"));

        Assert.Equal(HttpStatusCode.MisdirectedRequest, answer.StatusCode);
        Assert.DoesNotContain("The frame has", Cluster.LogOf("node-2"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_clients_that_call_themselves_by_the_same_address_should_both_work()
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0, public-port = {{FreePorts.Take(1)}} }
            akka.consensus.client { contact-points = ["{{Cluster.ContactOf("node-3")}}"], session-ttl = 5m }
            """);
        using ActorSystem first = ActorSystem.Create("shop", config), second = ActorSystem.Create("shop", config);

        for (var turn = 0; turn < 6; turn++)
        {
            await using var held = await ReplicatedLocks.Get(turn % 2 == 0 ? first : second).Get("twins").AcquireAsync(Patience);
            Assert.Equal(LockState.Held, held.State);
        }

        await Task.WhenAll(first.Terminate(), second.Terminate());
    }
}
