using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An entity whose lease is lost, in a process that has yet to stop the actors under it, as right after a pause.</summary>
public sealed class LostLeaseSpec : ClusteredHosts
{
    [Fact]
    public async Task An_entity_should_not_confirm_a_write_that_ends_after_its_lease()
    {
        var (isWriting, isLost, mayReport) = (NewSignal(), NewSignal(), NewSignal());
        var host = await StartAsync(akka => akka.WithShardRegion<Till>("till",
            _ => Props.Create(() => new Till(isWriting, isLost.Task)), ByText, InDistributedData));
        var till = await Find<Till>(host).Ask<IActorRef>(new ShardingEnvelope("one", "who"), Patience);
        var grant = LeaseOwners.Of(host.System()).FindGrant(till)!;

        // The latest callback runs first, and this one holds up the library's.
        await using var delay = grant.Lost.Register(() =>
        {
            isLost.SetResult();
            mayReport.Task.Wait(2 * Patience);
        });
        var (answer, stop) = (till.Ask<long>(1L, Patience), till.WatchAsync());
        await isWriting.Task.WaitAsync(Patience);
        var locks = ReplicatedLocks.Get(host.System());
        var release = locks.ForceReleaseAsync(grant.Name, grant.Token, "the spec", Patience);
        var first = await Task.WhenAny(answer, stop);
        mayReport.SetResult();

        Assert.Same(stop, first);
        Assert.True(await release);
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class Till(TaskCompletionSource isWriting, Task mayWrite) : TransactionalActor<long>(0)
    {
        public override string PersistenceId => "till";

        protected override IEnumerable<string> KeysOf(object operation) => [];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state;

        protected override long ApplyFormerEvent(long state, object formerEvent) => state + ((PayIn)formerEvent).Amount;

        protected override void OnMessage(object message)
        {
            if (message is not long amount)
            {
                Sender.Tell(Self);
                return;
            }

            RunCommand(turn =>
            {
                isWriting.SetResult();
                mayWrite.Wait(Patience);
                turn.Persist(new PayIn("ada", amount), _ => Sender.Tell(State));
            });
        }
    }
}
