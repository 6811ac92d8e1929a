using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Voters inside applications that are set up as the README of Akka.Consensus.Hosting says.</summary>
/// <param name="kind"><see cref="WithDefaults"/> or <see cref="WithThreads"/>.</param>
internal sealed class Embedded(string kind) : Applications(kind), IRestartable
{
    public const string WithDefaults = "embedded";
    public const string WithThreads = "embedded-threads";

    private const string SystemName = "shop";
    private const string Machine = "counter";
    private const int Million = 1_000_000;

    private Access Access => new([.. Indexes.Select(i => Address.Parse(AddressOf(Port + i)))], Config.Empty);

    /// <summary>Runs as one of the applications.</summary>
    public static Task RunAsync(string kind, Place place)
    {
        var options = new ConsensusOptions
        {
            NodeId = IdOf(place.Index),
            Members = [.. Indexes.Select(IdOf)],
            DataDirectory = place.Folder,
        };
        options.StateMachines[Machine] = () => new Counter();
        var builder = CreateBuilder();
        builder.Services.AddReplicatedLocks().AddAkka(SystemName, akka =>
        {
            akka.WithRemoting(Host, place.FirstPort + place.Index)
                .WithClustering(new ClusterOptions { SeedNodes = [.. Indexes.Select(i => AddressOf(place.FirstPort + i))] })
                .WithConsensus(options)
                .WithConsensusClustering();
            if (kind == WithThreads)
                akka.WithConsensusThreads();
        });
        var app = builder.Build();
        return ServeAsync(app, place, async () => (await Locks().GetStatusAsync()).Leader == options.NodeId, load =>
        {
            if (!load.Commands)
                return PairBench.MeasureAsync(Locks(), load.Clients, load.ToExtent(), load.Hot, CancellationToken.None);
            var counter = ReplicatedStateMachines.Get(app.Services.GetRequiredService<ActorSystem>()).Get<long, long>(Machine);
            return PairBench.MeasureAsync([.. Enumerable.Repeat<Func<Task>>(() => counter.ApplyAsync(1), load.Clients)], load.ToExtent(),
                hot: false, CancellationToken.None);
        });

        IReplicatedLocks Locks() => app.Services.GetRequiredService<IReplicatedLocks>();
    }

    public override Task<BenchJson> MeasureAsync(Load load, CancellationToken stop) =>
        load.Apart ? AkkaConsensus.MeasureApartAsync(Access, load, stop) : base.MeasureAsync(load, stop);

    public override async Task<IReadOnlyList<StageJson>> BreakDownAsync(Load load, CancellationToken stop)
    {
        await MeasureAsync(load, stop);
        await using var connection = ClusterConnection.Open(Access);

        // The first stage is the way from this process, where the clients were not.
        return [.. (await Breakdown.MeasureAsync(connection, stop)).Skip(1)];
    }

    public Task UntilHealthyAsync(int member, CancellationToken stop) => AkkaConsensus.UntilHealthyAsync(Access, stop);

    /// <summary>Holds a million locks, and kills all applications.</summary>
    /// <returns>The seconds from their start until a linearizable read finds the last lock held.</returns>
    public async Task<double> MeasureRestartAsync(CancellationToken stop)
    {
        await using var crowd = ClusterConnection.Open(Access, CapacityRun.Times);
        await new CapacityFill(crowd.OpenSessions(1_000), Million, LineWriter.None).RunAsync(stop);
        await using var reader = new DirectConnection(Access, new ClientTimes());
        Kill();
        var clock = Stopwatch.StartNew();
        Start();
        var last = CapacityFill.NameOf(Million - 1);
        var held = await reader.Locks.ListAsync(last, timeout: TimeSpan.FromMinutes(5), cancellationToken: stop);
        return held.Count == 1 ? clock.Elapsed.TotalSeconds : throw new InvalidOperationException("the restart has lost a lock");
    }

    private static string IdOf(int index) => $"node-{index + 1}";

    private static string AddressOf(int port) => $"akka.tcp://{SystemName}@{Host}:{port}";

    private sealed class Counter() : ReplicatedStateMachine<long, long, long>(0)
    {
        protected override (long State, long Answer) Apply(long state, long command) => (state + command, state + command);
    }
}
