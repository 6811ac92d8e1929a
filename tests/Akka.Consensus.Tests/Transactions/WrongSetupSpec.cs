using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A transaction that can never commit says why.</summary>
public sealed class WrongSetupSpec : ClusteredHosts
{
    [Fact]
    public async Task Only_an_actor_that_cannot_vote_should_be_named_as_no_participant()
    {
        const string Patient = "akka.consensus.transactions { retry-interval = 5s, suspicion-timeout = 1m }";
        var host = await StartAsync(AddActors, Patient, role: "bank");
        var caller = await StartAsync(AddActors, Patient);
        await UntilUpAsync(host, caller);
        var (plain, gates) = (Find<Runner>(caller), Find<Gate>(caller));
        await plain.Ask("a/1", Patience);
        await gates.Ask(new ShardingEnvelope("a", new Identify(1)), Patience);
        await Find<WrongSetupSpec>(caller).Ask("are you up", Patience);

        Action<IAtomicTransaction>[] wrong =
        [
            t => t.Enlist(caller.System().ActorOf<Runner>(), 1),
            t => t.Enlist(Remote(Props.Create<Runner>()), 1),
            t => t.EnlistEntity(plain, "a/1", 1),
            t => t.EnlistSingleton("plain", 1),
        ];
        Action<IAtomicTransaction>[] slow =
        [
            t => t.Enlist(Remote(Props.Create<Gate>($"{t.Id}")), 1),
            t => t.Enlist(Remote(SupervisedGate($"{t.Id}")), 1),
            t => t.EnlistEntity(gates, "a", 1),
        ];

        Assert.All(await ReasonsAsync(wrong), reason => Assert.Contains("is not a participant", reason, StringComparison.Ordinal));
        Assert.All(await ReasonsAsync(slow), reason => Assert.StartsWith("no vote in time", reason, StringComparison.Ordinal));
        await UntilAsync(() => ActiveTransactions.Get(host.System()).List().Count == 0);

        IActorRef Remote(Props props) => ((ExtendedActorSystem)caller.System()).Provider
            .ResolveActorRef(FirstAddress + host.System().ActorOf(props).Path.ToStringWithoutAddress());

        Task<string[]> ReasonsAsync(Action<IAtomicTransaction>[] all) =>
            Task.WhenAll(all.SelectMany(_ => Enum.GetValues<CommitProtocol>(), async (enlist, protocol) =>
            {
                var transaction = AtomicCommit.Get(caller.System()).Begin(new() { Protocol = protocol });
                enlist(transaction);
                return Assert.IsType<Aborted>(await transaction.CommitAsync(TimeSpan.FromMilliseconds(100))).Reason;
            }));
    }

    [Theory]
    [InlineData("cluster", true)]
    [InlineData("remote", true)]
    [InlineData("cluster", false)]
    [InlineData("local", false)]
    public async Task A_process_without_voters_in_its_cluster_should_be_told_to_embed_them(string provider, bool hasContacts)
    {
        var system = ActorSystem.Create("shop", $$"""
            akka { loglevel = OFF, actor.provider = {{provider}}, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            akka.consensus.client.contact-points = [{{(hasContacts ? $"\"{FirstAddress}\"" : "")}}]
            """);

        var refused = await Record.ExceptionAsync(() =>
        {
            var transaction = AtomicCommit.Get(system).Begin();
            transaction.Enlist(system.ActorOf(Props.Create<Gate>("alone")), 1);
            return transaction.CommitAsync(Patience);
        });
        await LocalGroup.AbortAsync(system);

        Assert.Contains("Transactions need embedded voters", refused.Message, StringComparison.Ordinal);
    }

    private static Props SupervisedGate(string name) => ParticipantActor.Supervised(Props.Create<Gate>(name));

    private static void AddActors(AkkaConfigurationBuilder akka)
    {
        var sharding = new ShardOptions { StateStoreMode = StateStoreMode.DData, Role = "bank" };
        akka.WithSingleton<WrongSetupSpec>("plain", Props.Create<Runner>(), new ClusterSingletonOptions { Role = "bank" })
            .WithShardRegion<Runner>("plain", _ => Props.Create<Runner>(), ByText, sharding)
            .WithShardRegion<Gate>("gates", SupervisedGate, ByText, sharding);
    }
}
