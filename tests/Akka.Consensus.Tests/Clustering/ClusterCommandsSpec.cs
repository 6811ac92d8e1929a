using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Inspection;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>What an operator sees of an Akka cluster, and may do to it.</summary>
[Trait("Tier", "gate")]
public sealed class ClusterCommandsSpec : ClusteredHosts
{
    [Fact]
    public async Task An_operator_should_see_all_members_and_actors_and_remove_those_that_the_quorum_can_spare()
    {
        var voter = await StartAsync(AddActors, "akka { cluster.app-version = \"2.1.0\", consensus.operator-secret = a-very-long-secret }");
        await UntilUpAsync(voter);
        await Task.WhenAll(Find<Runner>(voter).Ask("a", Patience), Find<ShardRegion>(voter).Ask("7", Patience),
            Find<ShardRegion>(voter).Ask("a-ö/b", Patience));
        var (leaving, downed) = (await StartAsync(role: "web"), await StartAsync(role: "web"));
        var commands = CommandsOf(voter);

        await UntilAsync(async () => (await RunAsync(commands, "members")).Split(" up ").Length == 4);
        Assert.Matches(@"shop +shop-0 +127.0.0.1:\d+ +up +yes +yes +2.1.0 +any,consensus\n", await RunAsync(commands, "members"));
        Assert.Matches(@"(?s)shop +/user/one +shop-0\n.*shop +many +shop-0 +2 +7, a-ö/b\n", await RunAsync(commands, "actors"));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => RunAsync(new(ReplicatedLocks.Get(voter.System())), "down shop-0"));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => RunAsync(CommandsOf(leaving), $"down {AddressOf(downed)}"));
        await Assert.ThrowsAsync<OperationRefusedException>(() => RunAsync(commands, "down nobody"));
        Assert.Matches("--force", (await Assert.ThrowsAsync<OperationRefusedException>(() => RunAsync(commands, "leave shop-0"))).Message);

        Assert.Matches("has left the cluster", await RunAsync(commands, $"leave {AddressOf(leaving)}"));
        Assert.Matches("was downed", await RunAsync(commands, $"down {AddressOf(downed)}"));

        await Task.WhenAll(leaving.System().WhenTerminated, downed.System().WhenTerminated).WaitAsync(Patience);
        Assert.Contains(Warnings, line => line.EndsWith("Requested by Ann.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_client_without_the_operator_secret_should_get_no_lock_that_removes_a_member()
    {
        var voter = await StartAsync(hocon: "akka.consensus.operator-secret = a-very-long-secret");
        await UntilUpAsync(voter);
        using var outsider = ActorSystem.Create("outsider", $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.consensus.client.contact-points = ["{{FirstAddress}}"]
            """);
        var (locks, options) = (ReplicatedLocks.Get(outsider), new LockOptions { Value = "why" });
        var id = $"shop@127.0.0.1:{AddressOf(voter).Port}#{Cluster.Cluster.Get(voter.System()).SelfUniqueAddress.Uid}";

        foreach (var kind in "downed request-down request-leave".Split(' '))
        {
            var reserved = locks.Get($"akka.cluster/{kind}/{id}", options);
            await Assert.ThrowsAsync<UnauthorizedAccessException>(async () => await reserved.AcquireAsync(Patience));
        }

        Assert.Throws<ArgumentException>(() => locks.Get("akka.cluster/member/shop@127.0.0.1:1#1", options));
        await using var ordinary = await locks.Get("ordinary").AcquireAsync(Patience);
    }

    [Fact]
    public async Task Members_should_find_their_own_environment_through_the_log_and_share_no_lease_with_another()
    {
        var voter = await StartAsync();
        IHost[] blue = [await StartInAsync("blue"), await StartInAsync("blue")];
        var green = await StartInAsync("green");

        await UntilUpAsync(blue);
        await UntilUpAsync(green);
        var singletons = await Task.WhenAll(blue.Append(green).Select(host => Find<Runner>(host).Ask<IActorRef>("a", Patience)));

        Assert.Equal(2, singletons.DistinctBy(singleton => singleton.Path.Uid).Count());
        Assert.Matches(@"(?s)shop.blue +/user/one .*shop.green +/user/one ", await RunAsync(CommandsOf(voter), "actors"));

        Task<IHost> StartInAsync(string environment) => StartAsync(akka => AddActors(akka.AddHocon(
            $$"""akka.consensus { peers = [], environment = {{environment}}, client.contact-points = ["{{FirstAddress}}"] }""",
            HoconAddMode.Prepend)));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_status_should_name_two_clusters_with_one_name()
    {
        var voter = await StartAsync();
        await UntilUpAsync(voter);
        await StartAsync(akka => akka.AddHocon($"""akka.consensus.client.contact-points = ["{FirstAddress}"]""", HoconAddMode.Prepend)
            .WithActors((system, _) => Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress)));
        var inspector = new ConsensusInspector(ReplicatedLocks.Get(voter.System()));

        await UntilAsync(async () => (await inspector.GetSummaryAsync()).Value is { IsHealthy: false, Problems: [var problem] }
            && problem.StartsWith("There are 2 Akka clusters named 'shop'", StringComparison.Ordinal));
    }

    private static void AddActors(AkkaConfigurationBuilder akka) => akka.WithSingleton<Runner>("one", Props.Create<Runner>())
        .WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData);

    private static Address AddressOf(IHost host) => Cluster.Cluster.Get(host.System()).SelfAddress;

    private static ConsensusCommands CommandsOf(IHost host) => new(ReplicatedLocks.Get(host.System())) { Operator = "Ann" };

    private static async Task<string> RunAsync(ConsensusCommands commands, string arguments) =>
        string.Join('\n', await commands.RunAsync("cluster", arguments.Split(' ')));
}
