using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Tests.Seats;

/// <summary>An application with a seat, on a new port and in a new folder.</summary>
internal sealed class Replica : IAsyncDisposable
{
    private readonly IHost _host;
    private Task? _stopping;

    private Replica(Action<AkkaConfigurationBuilder> persistence, string folder, string settings) => _host = TestHost.Create(akka =>
    {
        persistence(akka.WithRemoting("127.0.0.1", 0).WithClustering());

        // No test can wait for this takeover, so one that passes has not needed it.
        akka.AddHocon(TestBed.Silent + TestBed.LongTimeouts + $$"""
            akka.loglevel = WARNING
            akka.cluster { {{TestCluster.Swift}} }
            akka.consensus.seats.takeover-wait = 1h
            akka.consensus { client.request-timeout = 1m, {{settings}} }
            """, HoconAddMode.Prepend);
        akka.WithConsensus(new ConsensusOptions { InDatabase = true, DataDirectory = folder }).WithConsensusReadinessCheck();
    });

    public ActorSystem System => _host.System();

    public Consensus Consensus => Consensus.Get(System);

    public KeeperThread Keeper => ((SeatSetup)Consensus.Setup).Keeper!;

    public string Id => Consensus.Settings.NodeId.Value;

    public IReplicatedLocks Locks => ReplicatedLocks.Get(System);

    /// <summary>The warnings and errors.</summary>
    public IEnumerable<string> Log => _host.Log().Lines(e => e is Warning or Error);

    public static Task<Replica> StartAsync(Action<AkkaConfigurationBuilder> persistence, string folder, string settings) =>
        Task.Factory.StartNew(async () =>
        {
            var replica = new Replica(persistence, folder, settings);
            await replica._host.StartAsync();
            return replica;
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

    public async Task<long> TokenAsync()
    {
        await using var held = await Locks.Get("a").AcquireAsync(Patience);
        return held.Token.Value;
    }

    public Task<string> DecideAsync(string value) => ConsensusRegister.Get(System).DecideAsync("key", value).WaitAsync(Patience);

    public async Task<HealthReportEntry> CheckAsync(string name) =>
        (await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == name)).Entries[name];

    public Task UntilVotersAsync(int count) =>
        UntilAsync(() => Consensus.Peers.Identity.Membership is { IsChanging: false } present && present.Voters.Length == count);

    public ValueTask DisposeAsync() => new(_stopping ??= StopAsync());

    private async Task StopAsync()
    {
        var journal = JournalExtension.Get(System);
        await _host.StopAsync();
        await journal.Closed.WaitAsync(Patience);
        _host.Dispose();
    }
}
