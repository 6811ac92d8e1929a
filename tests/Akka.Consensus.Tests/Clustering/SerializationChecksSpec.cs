using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Inspection;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Hosting;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>An application may let Akka serialize every local message and the arguments of every actor, to test its own types.</summary>
public sealed class SerializationChecksSpec : ClusteredHosts
{
    private static readonly string[] Maps = ["paxos", "master-slave", "multi-master", "two-phase"];

    private readonly ConcurrentQueue<Exception> _failures = [];

    [Fact]
    public async Task Every_feature_should_work_while_Akka_serializes_messages_and_creators()
    {
        IHost[] hosts = [await StartHostAsync("a"), await StartHostAsync("b"), await StartHostAsync("c")];

        var use = UseAsync(hosts);
        await UntilAsync(() => use.IsCompleted || !_failures.IsEmpty);

        Assert.True(_failures.IsEmpty, string.Join('\n', _failures.Select(failure => failure.Message).Distinct()));
        await use;
    }

    private static async Task UseAsync(IHost[] hosts)
    {
        await UntilUpAsync(hosts);
        var (system, locks) = (hosts[0].System(), ReplicatedLocks.Get(hosts[0].System()));
        await Find<Runner>(hosts[0]).Ask<IActorRef>("singleton", Patience);
        Assert.Equal("red", await ConsensusRegister.Get(system).DecideAsync("colour", "red"));

        var granted = await locks.Broker.Ask<LockBroker.Granted>(new LockBroker.Acquire("a"), Patience);
        await system.ActorOf(FencedReceiver.Props(Props.Create<Runner>())).Ask<IActorRef>(new Fenced(granted.Token, "text"), Patience);

        var transaction = AtomicCommit.Get(system).Begin();
        transaction.Enlist(system.ActorOf(LocksParticipant.Props("locks")), new HoldLocks([new LockDemand("b")]));
        Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
        Assert.NotEmpty(await new ConsensusCommands(locks).RunAsync("transactions"));

        foreach (var name in Maps)
            await ReplicatedMaps.Get(system).Get(name).PutAsync("key", new byte[] { 1 }, Patience);
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    // Most strategies of maps need fixed ids.
    private Task<IHost> StartHostAsync(string id) => StartAsync(
        akka => akka.WithSingleton<Runner>("runner", Props.Create<Runner>()).WithActors((system, registry) =>
        {
            system.EventStream.Subscribe<Error>(system.ActorOf(Props.Create<FailureRecorder>(_failures).WithDeploy(Deploy.Local)));
            ReplicatedMaps.Get(system);
        }),
        $$"""
        akka.actor { serialize-messages = on, serialize-creators = on }
        {{Seed(FirstAddress)}}
        akka.consensus.client.request-timeout = 1m
        {{string.Join('\n', Maps.Select(name => $"akka.consensus.maps.{name}.strategy = {name}"))}}
        """, options: new() { NodeId = id, Members = ["a", "b", "c"], DataDirectory = NodeNamed(id).DataDirectory });

    private sealed class FailureRecorder : ReceiveActor
    {
        public FailureRecorder(ConcurrentQueue<Exception> failures) => Receive<Error>(error =>
        {
            if ($"{error.Cause}".Contains("Failed to serialize", StringComparison.Ordinal))
                failures.Enqueue(error.Cause);
        });
    }
}
