using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Shop;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The shop's own set-up, with its singleton and its shards, on three ActorSystems in this process.</summary>
[Trait("Tier", "gate")]
public sealed class ShopOnNodesSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    private readonly string _file = Path.GetTempFileName();
    private Stock _stock = null!;

    protected override TestClusterOptions Options => new()
    {
        ConfigureAkka = (_, akka) => akka.WithShop(),
        ConfigureServices = (_, services) => services.AddShop(_stock),
    };

    public override async Task InitializeAsync()
    {
        _stock = await Stock.OpenAsync($"Data Source={_file};Pooling=false");
        await base.InitializeAsync();
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        File.Delete(_file);
    }

    [Fact(DisplayName = "Each replica should get a ticket of the one singleton, and two should sell on when the leader has ended")]
    public async Task The_shop_should_outlast_its_leader()
    {
        var leader = await Cluster.LeaderAsync();
        var probe = CreateTestProbe(leader);

        await RunOnAsync(async node =>
        {
            var tickets = await node.Services.GetRequiredService<IRequiredActor<Tickets>>().GetAsync();
            var ticket = await tickets.Ask<long>("next", Patience);
            probe.Tell(ticket);
            await node.EnterBarrierAsync("served");
            if (node.IsNode(leader))
            {
                Assert.Equal([1L, 2L, 3L], probe.ReceiveN(3, Patience).Cast<long>().Order());
                await Conductor.ExitAsync(leader);
            }

            await node.EnterBarrierAsync("ended");
            if (!node.IsNode(leader))
                await node.Services.GetRequiredService<Sales>().SellAsync("apple", CancellationToken.None);
        });

        Assert.Equal(2, await _stock.TotalAsync(CancellationToken.None));
        await Conductor.HealAsync();
        await Cluster.EachVoterVotesAsync();
    }
}
