using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The README's samples run on the setup that the README shows.</summary>
public sealed class ReadmeSamplesSpec
{
    [Fact]
    public async Task The_singleton_and_the_transaction_should_run_on_a_voter_for_development()
    {
        var builder = Host.CreateEmptyApplicationBuilder(TestHost.Settings);
        builder.Services.AddAkka("shop", akka =>
        {
            Samples.AddBilling(akka.WithConsensusForDevelopment());
            akka.WithShardRegion<Samples.Account>("account", number => Props.Create(() => new Samples.Account(number)),
                HashCodeMessageExtractor.Create(10, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData });
        });
        using var host = builder.Build();
        await host.StartAsync();
        var (system, actors) = (host.System(), ActorRegistry.For(host.System()));
        var accounts = await actors.GetAsync<Samples.Account>();
        var billing = await actors.GetAsync<Samples.Billing>();

        Assert.Matches("^A1 is billed with token [1-9]", await billing.Ask<string>("A1", Patience));
        var salary = AtomicCommit.Get(system).Begin();
        salary.EnlistEntity(accounts, "bob", new Samples.Deposit(50));
        Assert.IsType<Committed>(await salary.ExecuteAsync(Patience));
        Assert.True(await Samples.MoveAsync(system, accounts, "first"));
        Assert.True(await Samples.MoveAsync(system, accounts, "first"));
        Assert.False(await Samples.MoveAsync(system, accounts, "second"));
        await host.StopAsync();
    }
}
