using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Fencing;
using Akka.Consensus.Inspection;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Replication;
using Akka.Consensus.Tests.Transactions;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>An application may let Akka serialize every local message and the arguments of every actor, to test its own types.</summary>
[StartsEarly]
public sealed class SerializationChecksSpec : ClusteredHosts
{
    private static readonly string[] Maps = ["paxos", "master-slave", "multi-master", "two-phase"];

    private static readonly string Bindings = $$"""
        akka.actor.serializers.references = "{{typeof(References).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings {
          "Akka.Cluster.Cluster, Akka.Cluster" = references
          "Akka.Cluster.ClusterEvent+ReachabilityChanged, Akka.Cluster" = references
          "Akka.Persistence.Sql.Journal.Types.WriteFinished, Akka.Persistence.Sql" = references
        }
        """;

    private IEnumerable<Exception> Failures => Log.Events.OfType<Error>().Select(error => error.Cause)
        .Where(cause => $"{cause}".Contains("Failed to serialize", StringComparison.Ordinal));

    // With serialize-creators, Akka.Remote blocks when it opens a connection, so only a single node can use it.
    [Theory]
    [InlineData("serialize-messages", "a b c")]
    [InlineData("serialize-creators", "a")]
    public async Task Every_feature_should_work_with(string setting, string voters)
    {
        IHost[] hosts = [];
        foreach (var id in voters.Split(' '))
            hosts = [.. hosts, await StartHostAsync(setting, id, voters.Split(' '))];

        var use = UseAsync(hosts);
        await UntilAsync(() => use.IsCompleted || Failures.Any());

        Assert.False(Failures.Any(), string.Join('\n', Failures.Select(failure => failure.Message).Distinct()));
        await use;
    }

    [Fact]
    public async Task An_entity_should_work_if_its_messages_are_serialized()
    {
        var node = new TransactionNode { Hocon = $"akka.actor.serialize-messages = on\n{Bindings}" };
        await node.InitializeAsync();
        try
        {
            var till = node.System.ActorOf(Props.Create<Till>());
            for (var round = 1; round <= 2; round++)
            {
                Assert.IsType<Committed>(await node.Begin(new(), (till, new Move("a", 10))).ExecuteAsync(Patience));
                Assert.Equal($"{round * 11}", await till.Ask<string>(new PayIn("a", 1), Patience));
            }

            Assert.Equal("erased", await till.Ask<string>("erase", Patience));
            await node.CrashAsync(till);
            Assert.Equal("1", await node.System.ActorOf(Props.Create<Till>()).Ask<string>(new PayIn("a", 1), Patience));
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    private static async Task UseAsync(IHost[] hosts)
    {
        await UntilUpAsync(hosts);
        var (system, locks) = (hosts[0].System(), ReplicatedLocks.Get(hosts[0].System()));
        await Find<Runner>(hosts[0]).Ask<IActorRef>("singleton", Patience);
        Assert.Equal("red", await ConsensusRegister.Get(system).DecideAsync("colour", "red"));

        await using var held = await locks.Get("a").AcquireAsync(Patience);
        await system.ActorOf(FencedReceiver.Props(Props.Create<Runner>())).Ask<IActorRef>(new Fenced(held.Token, "text"), Patience);

        var transaction = AtomicCommit.Get(system).Begin();
        transaction.Enlist(system.ActorOf(ParticipantActor.Supervised(Props.Create<Agreeing>())), "work");
        Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
        Assert.NotEmpty(await new ConsensusCommands(locks).RunAsync("transactions"));

        foreach (var map in Maps.Select(ReplicatedMaps.Get(system).Get))
        {
            await map.PutAsync("key", "first");
            await map.PutAsync("key", "second");
            await MapCluster.UntilReadAsync(map, "key", "second");
        }

        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    // Most strategies of maps need fixed ids.
    private Task<IHost> StartHostAsync(string setting, string id, string[] voters) => StartAsync(
        akka => akka.WithSingleton<Runner>("runner", Props.Create<Runner>()).WithActors((system, _) => ReplicatedMaps.Get(system)),
        $$"""
        akka.actor.{{setting}} = on
        {{Bindings}}
        {{Seed(FirstAddress)}}
        akka.consensus.client.request-timeout = 1m
        {{string.Join('\n', Maps.Select(name => $"akka.consensus.maps.{name}.strategy = {name}"))}}
        """, options: new() { NodeId = id, Members = voters, DataDirectory = NodeNamed(id).DataDirectory });

    private sealed class Agreeing : ParticipantActor
    {
        public override string PersistenceId => "agreeing";

        protected override void Prepare(TransactionId id, object operation) =>
            InBackground(() => Task.FromResult(Vote.Yes), vote => CastVote(id, vote));

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Unhandled(message);
    }

    private sealed class Till() : TransactionalActor<long>(0)
    {
        public override string PersistenceId => "till";

        protected override IEnumerable<string> KeysOf(object operation) => ["balance"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + ((Move)operation).Amount;

        protected override long ApplyFormerEvent(long state, object formerEvent) => formerEvent is PayIn pay ? state + pay.Amount : 0;

        protected override void OnMessage(object message) => RunCommand(turn =>
        {
            if (message is PayIn pay)
                turn.Persist(pay, _ => Sender.Tell($"{State}"));
            else
                turn.EraseAsync("closed").PipeTo(Sender, success: () => "erased");
        });
    }

    /// <summary>Lets those of Akka's own types pass that fail its checks.</summary>
    private sealed class References(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
    {
        private readonly ConcurrentDictionary<Guid, object> _objects = [];

        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj)
        {
            var key = Guid.NewGuid();
            _objects[key] = obj;
            return key.ToByteArray();
        }

        public override object FromBinary(byte[] bytes, Type type) => _objects[new Guid(bytes)];
    }
}
