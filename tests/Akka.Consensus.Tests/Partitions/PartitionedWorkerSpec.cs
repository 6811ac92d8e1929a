using System.Collections.Concurrent;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>Partitioned workers with real actors and threads.</summary>
[Collection(nameof(Recording))]
public sealed class PartitionedWorkerSpec : TestBed
{
    private readonly Running _running = new();

    // Computed with sha256sum.
    [Theory]
    [InlineData("", 2000, 610)]
    [InlineData("tenant-42", 2000, 1041)]
    [InlineData("Zürich", 7, 3)]
    public void The_partition_of_a_key_should_never_change(string key, int count, int index) =>
        Assert.Equal(index, WorkPartition.IndexOf(key, count));

    [Fact]
    public void A_number_and_a_guid_should_have_the_partition_of_their_text()
    {
        const string Id = "0f8fad5b-d9cb-469f-a165-70867728950e";

        Assert.Equal(WorkPartition.IndexOf("-42", 2000), WorkPartition.IndexOf(-42, 2000));
        Assert.Equal(WorkPartition.IndexOf(Id, 2000), WorkPartition.IndexOf(Guid.Parse(Id), 2000));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("a#b", 1)]
    [InlineData("relays", 0)]
    [InlineData("relays", WorkPartition.MaxCount + 1)]
    [InlineData("taken", 1)]
    public void An_invalid_registration_should_be_refused(string name, int partitions)
    {
        var services = new ServiceCollection().AddPartitionedWorker<Relay>("taken", 4);

        Assert.ThrowsAny<ArgumentException>(() => services.AddPartitionedWorker<Relay>(name, partitions));
    }

    [Fact]
    public void A_sum_that_one_replica_cannot_hold_should_be_refused_whatever_the_kind_of_worker()
    {
        var services = new ServiceCollection().AddPartitionedWorker<Relay>("largest", WorkPartition.MaxCount);

        Assert.Throws<ArgumentException>(() => services.AddPartitionedWorker<Relay>("second", 4095));
        services.AddPartitionedWorker<Relay>("second", 4094);

        var refusal = Assert.Throws<ArgumentException>(() => services.AddLockedWorker<Broken>("report"));
        Assert.StartsWith("With 'report', the workers of this process need 12289 locks", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Workers_that_keep_throwing_should_degrade_health_in_a_text_of_limited_length()
    {
        var host = await StartHostAsync(TestHost.Create(akka => akka.WithConsensusForDevelopment().WithConsensusReadinessCheck(), all =>
        {
            all.AddHealthChecks();
            all.AddPartitionedWorker<Broken>("a-relays", 50);
            for (var i = 0; i < 10; i++)
                all.AddLockedWorker<Broken>($"job-{i}");
        }));

        await UntilAsync(async () => await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync() is var report
            && report.Status == HealthStatus.Degraded && report.Entries[SessionHealthCheck.Name].Description is { } text
            && text.Contains("'a-relays' keeps throwing IOException", StringComparison.Ordinal)
            && text.EndsWith("'job-1' keeps throwing IOException. See the log. Further problems of workers: 8.", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_host_for_development_should_run_all_partitions_report_them_and_end_them_before_it_stops()
    {
        using var recording = new Recording("default", hasActivities: false);
        var host = await StartHostAsync(TestHost.Create(akka => akka.WithConsensusForDevelopment(),
            services => services.AddSingleton(_running).AddPartitionedWorker<Relay>("relays", 300)));

        await UntilAsync(() => _running.Count == 300 && Gauge("owned") is [300] && Gauge("unowned") is [0]);
        Assert.Throws<ArgumentException>(() => ReplicatedLocks.Get(host.System()).Get("akka.consensus.partitions/relays#0000"));
        await host.StopAsync();

        Assert.Empty(_running);
        Assert.Empty(Gauge("owned"));

        List<double> Gauge(string name) => recording.Ask($"akka.consensus.partitions.{name}", "worker", "relays");
    }

    [Fact]
    public async Task Clients_outside_the_cluster_should_share_the_partitions_and_end_when_they_are_closed()
    {
        var cluster = TestCluster.With("", voters: 1);
        await cluster.InitializeAsync();
        try
        {
            using var stop = new CancellationTokenSource();
            var (first, second, others) = (cluster.Client(), cluster.Client(), new Running());
            var closing = first.RunPartitionsAsync("relays", 5, new Relay(others).RunAsync, CancellationToken.None);
            var staying = second.RunPartitionsAsync("relays", 5, new Relay(_running).RunAsync, stop.Token);
            await UntilAsync(() => (others.Count, _running.Count) is (2, 3) or (3, 2));

            await first.CloseAsync();
            await Assert.ThrowsAsync<ObjectDisposedException>(() => closing.WaitAsync(Patience));
            await UntilAsync(() => (others.Count, _running.Count) is (0, 5));
            await stop.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => staying.WaitAsync(Patience));
            await UntilAsync(async () => await second.ListAsync() is []);
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private sealed class Running : ConcurrentDictionary<int, bool>;

    private sealed class Broken : IPartitionedWorker, ILockedWorker
    {
        public Task RunAsync(WorkPartition partition, CancellationToken cancellationToken) => throw new IOException();

        public Task RunAsync(LockHandle held, CancellationToken cancellationToken) => throw new IOException();
    }

    private sealed class Relay(Running running) : IPartitionedWorker
    {
        public async Task RunAsync(WorkPartition partition, CancellationToken cancellationToken)
        {
            running[partition.Index] = true;
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            running.TryRemove(partition.Index, out _);
        }
    }
}
