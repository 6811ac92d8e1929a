using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Tests.Clustering;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Manual;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>Runs the supervised singleton of docs/guides/singletons.md, on a journal whose writes the test completes.</summary>
[Trait("Tier", "gate")]
public sealed class SupervisedSampleSpec : ClusteredHosts
{
    private readonly Recorder<Write> _writes = [];

    [Fact]
    public async Task The_singleton_should_return_after_a_failed_write_and_stop_with_its_lease()
    {
        var (host, supervisor) = await StartCounterAsync();
        supervisor.Tell("visit");
        var failed = await FindInstanceAsync(host);

        (await _writes.FirstAsync()).Result.SetException(new IOException("The database is away."));

        IActorRef? next = null;
        await UntilAsync(async () => (next = await FindInstanceAsync(host)) is not null && !next.Equals(failed));
        var visits = supervisor.Ask<long>("visit", Patience);
        (await _writes.TakeAsync(2))[1].Result.SetResult();
        Assert.Equal(1, await visits);

        var locks = ReplicatedLocks.Get(host.System());
        var lease = Assert.Single(await locks.ListAsync(), held => held.Name.EndsWith("shop/user/counter", StringComparison.Ordinal));
        Assert.Equal(lease.Token, LeaseOwners.Of(host.System()).FindToken(next!));

        // This write never ends, so the termination message could not stop the instance.
        supervisor.Tell("visit");
        await _writes.TakeAsync(3);
        await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");
        await next!.WatchAsync().WaitAsync(Patience);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shutdown_should_wait_for_a_write_and_restart_nothing(bool isStored)
    {
        var (host, supervisor) = await StartCounterAsync();
        var visits = supervisor.Ask<long>("visit", Patience);
        var write = await _writes.FirstAsync();

        var stop = host.StopAsync();
        await Log.FirstAsync<Info>("Singleton manager stopping singleton actor");
        if (isStored)
            write.Result.SetResult();
        else
            write.Result.SetException(new IOException("The database is away."));

        await stop.WaitAsync(Patience);
        Assert.Equal(isStored, visits.IsCompletedSuccessfully);
    }

    private static async Task<IActorRef?> FindInstanceAsync(IHost host) =>
        (await host.System().ActorSelection("/user/counter/counter/instance").Ask<ActorIdentity>(new Identify(null), Patience)).Subject;

    private async Task<(IHost Host, IActorRef Supervisor)> StartCounterAsync()
    {
        var host = await StartAsync(Samples.AddVisitCounter, $$"""
            akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1h
            akka.persistence.journal.inmem { class = "{{typeof(HeldJournal).AssemblyQualifiedName}}", circuit-breaker.call-timeout = 1h }
            akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
            """);
        _writes.Listen(host.System());
        await UntilAsync(async () => await FindInstanceAsync(host) is not null);
        return (host, await host.System().ActorSelection("/user/counter/counter").ResolveOne(Patience));
    }

    private sealed record Write(TaskCompletionSource Result);

    private sealed class HeldJournal : MemoryJournal
    {
        private readonly EventStream _events = Context.System.EventStream;

        protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
            CancellationToken cancellationToken)
        {
            var write = new Write(new(TaskCreationOptions.RunContinuationsAsynchronously));
            _events.Publish(write);
            await write.Result.Task;
            return await base.WriteMessagesAsync(messages, cancellationToken);
        }
    }
}
