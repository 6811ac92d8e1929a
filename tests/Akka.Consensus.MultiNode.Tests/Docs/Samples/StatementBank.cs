// Packages: Akka.Consensus.AspNetCore, Akka.Persistence.Sql
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void AddBank(IServiceCollection services)
    {
        // sample begin
        services.AddConsensusActors((akka, provider) => akka
            .WithJsonSerializer<IBankData>(identifier: 7001)        // the database stores this id and the names of the types
            .WithShardRegion<Account>("account", (_, _, actors) => number => actors.Props<Account>(number),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData }));

        // sample end
    }

    public static void MapBank(WebApplication app)
    {
        // sample begin
        app.MapPost("/transfer/{id}", async (string id, string from, string to, long amount,
            IAtomicCommit commit, IRequiredActor<Account> accounts) =>
        {
            IAtomicTransaction transfer = commit.Begin(new() { Id = id });      // takes effect once for this id
            transfer.EnlistEntity(accounts.ActorRef, from, new Deposit(-amount));
            transfer.EnlistEntity(accounts.ActorRef, to, new Deposit(amount));
            return await transfer.ExecuteAsync(TimeSpan.FromSeconds(30)) switch
            {
                Committed => "transferred",
                Aborted { Kind: AbortKind.Refused } refused => $"refused: {refused.Reason}",
                _ => "not known: repeat it with the same id",
            };
        });
        // sample end
    }
}
