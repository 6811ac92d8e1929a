using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Downing;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Cold starts and splits of a cluster with seed nodes.</summary>
[Trait("Tier", "gate")]
public sealed class SeedNodesSpec : ClusteredHosts
{
    // The search for a quorum lasts longer than a test may wait.
    private const string EndlessSearch = "akka.cluster.seed-node-timeout = 10m";

    [Fact]
    public async Task Voters_with_new_addresses_should_ask_a_plain_seed_node_without_waiting_for_a_quorum()
    {
        await RunAndCrashAsync(voters: 3);
        var seed = $"akka.tcp://shop@127.0.0.1:{FreePorts.Take(1)}";
        using var plain = ActorSystem.Create("shop", $$"""
            akka { actor.provider = cluster, loggers = [], stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Address.Parse(seed).Port}} }
            {{Seed(seed)}}
            """);
        var hocon = $"{Seed(seed)}, {EndlessSearch}";

        await UntilAdmittedAsync(await StartAsync(hocon: hocon, options: NodeNamed("shop-0")),
            await StartAsync(hocon: hocon, options: NodeNamed("shop-1")));

        await LocalGroup.AbortAsync(plain);
    }

    [Fact]
    public async Task A_first_seed_with_a_new_address_should_not_wait_for_the_session_of_its_former_process()
    {
        await RunAndCrashAsync(voters: 1);

        var restarted = await StartAsync(hocon: Seed(NextAddress), options: NodeNamed("shop-0"));

        await UntilAdmittedAsync(restarted);
        var locks = await ReplicatedLocks.Get(restarted.System()).ListAsync();
        Assert.Equal(2, locks.Count(held => held.Name.StartsWith(ClusterLocks.MemberPrefix, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Members_without_an_environment_should_record_the_same_process_for_a_common_seed()
    {
        var voter = await StartAsync();
        var hocon = Seed(NextAddress);
        await StartAsync(hocon: hocon, options: new() { ContactPoints = [FirstAddress] });
        await StartAsync(hocon: hocon, options: new() { ContactPoints = [FirstAddress] });

        var locks = ReplicatedLocks.Get(voter.System());
        List<string> seeds = [];
        await UntilAsync(async () => (seeds = [.. (await locks.ListAsync(timeout: Patience)).Select(held => held.Name)
            .Where(name => name.StartsWith(ClusterLocks.SeedPrefix, StringComparison.Ordinal))]).Count == 2);

        Assert.NotEqual("0", Assert.Single(seeds.Select(name => name.Split('/')[^1]).Distinct()));
    }

    private static Task UntilAdmittedAsync(params IHost[] hosts) =>
        Task.WhenAll(hosts.Select(host => LeaseGate.Of(host.System()).WaitForMemberLockAsync(default))).WaitAsync(Patience);

    private async Task RunAndCrashAsync(int voters)
    {
        Voters = voters;
        var hosts = new IHost[voters];

        // A crash leaves no file with which the successor could close the session. This puts that file out of its sight.
        for (var i = 0; i < voters; i++)
            hosts[i] = await StartAsync(hocon: $"akka.consensus.witness-dir = \"\"\"{NodeNamed("unused").DataDirectory}\"\"\"");
        await UntilAdmittedAsync(hosts);

        // Without a leader, the sessions cannot be closed.
        var nodes = hosts.Select(host => Consensus.Get(host.System())).ToList();
        nodes.ForEach(node => node.Fail("The test has stopped it."));
        await UntilAsync(() => !nodes.Exists(node => node.View.Leads));
        await Task.WhenAll(hosts.Select(host => LocalGroup.AbortAsync(host.System())));
    }
}
