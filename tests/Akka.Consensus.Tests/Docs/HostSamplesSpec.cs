using System.Collections.Concurrent;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Serialization;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's application runs.</summary>
public sealed class HostSamplesSpec : TestBed
{
    [Fact(DisplayName = "The manual's scheduled job should run in development mode, at an operator's request")]
    public async Task The_scheduled_job_should_run()
    {
        var reports = new Reports();
        using var host = Build(services =>
            Samples.Schedule(services.AddSingleton<IDailyReports>(reports).AddAkka("shop", akka => akka.WithConsensusForDevelopment())));
        await host.StartAsync();
        var commands = new ConsensusCommands(host.Services.GetRequiredService<IReplicatedLocks>()) { Operator = "ann" };
        await UntilAsync(async () => (await commands.RunAsync("schedules")).Any(line => line.Contains("idle", StringComparison.Ordinal)));

        await commands.RunAsync("schedules", ["run", "nightly-report"]);

        await UntilAsync(() => !reports.Days.IsEmpty);
        await host.StopAsync();
    }

    [Fact(DisplayName = "The manual's scheduled job should not repeat its report after a deployment")]
    public void The_scheduled_job_should_not_repeat() => ConsensusSimulation.Run(async sim =>
    {
        var reports = new Reports();
        foreach (var process in new[] { sim.Process("old"), sim.Process("new") })
        {
            process.RunHost(services => Samples.Schedule(services.AddSingleton<IDailyReports>(reports)));
            await sim.SkipAsync(TimeSpan.FromHours(13));
            await process.StopAsync();
        }

        Assert.Equal([1, 2], reports.Days.Select(day => day.Day));
    });

    [Fact(DisplayName = "The manual's partitioned worker should serve each tenant from one of two replicas")]
    public void The_relay_should_serve_each_tenant_once() => ConsensusSimulation.Run(async sim =>
    {
        Outbox[] outboxes = [new(), new()];
        foreach (var (number, outbox) in outboxes.Index())
            sim.Process($"{number}").RunHost(services => Samples.OutboxRelay.AddTo(services.AddSingleton<IOutbox>(outbox)));
        await sim.AdvanceAsync(TimeSpan.FromSeconds(3));
        Array.ForEach(outboxes, outbox => outbox.Served.Clear());

        await sim.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.All(outboxes, outbox => Assert.NotEmpty(outbox.Served));
        Assert.Equal(Outbox.Tenants.Order(), outboxes.SelectMany(outbox => outbox.Served).Order());
    });

    [Fact(DisplayName = "The manual's further calls should all take effect together")]
    public void The_further_calls_should_take_effect()
    {
        var config = TestHost.ConfigurationOf(akka => akka.WithConsensus().WithConsensusHealthChecks().WithConsensusLease()
            .WithHardenedSerialization());

        Assert.Equal(typeof(RefusingSerializer), Type.GetType(config.GetString("akka.actor.serializers.json")));
        Assert.True(config.HasPath("akka.coordination.lease.consensus.lease-class"));
    }

    private static IHost Build(Action<IServiceCollection> configure) => TestHost.Build(builder => configure(builder.Services));

    private sealed class Outbox : IOutbox
    {
        public static IReadOnlyList<string> Tenants { get; } = [.. Enumerable.Range(0, 20).Select(i => $"tenant-{i}")];

        public HashSet<string> Served { get; } = [];

        public Task<IReadOnlyList<string>> ListTenantsAsync(CancellationToken cancellationToken) => Task.FromResult(Tenants);

        public Task SendAsync(string tenant, FencingToken token, CancellationToken cancellationToken) =>
            Task.FromResult(Served.Add(tenant));
    }

    private sealed class Reports : IDailyReports
    {
        public ConcurrentQueue<DateTime> Days { get; } = [];

        public Task WriteAsync(DateTime day, FencingToken token, CancellationToken cancellationToken)
        {
            Days.Enqueue(day);
            return Task.CompletedTask;
        }
    }
}
