using System.Diagnostics;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Benchmarks.Peers;
using Akka.Consensus.Cli;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Akka.Hosting;
using dotnet_etcd;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>Prints the processor time of one operation of each feature, at two sizes. A growth well above 1 shows a hidden loop.</summary>
internal static class BreadthTable
{
    private const string MapSetting = $"akka.consensus.maps.{MapRows.Name}.strategy = paxos";

    // The kernel counts in steps of 10 ms.
    private const int EnoughMilliseconds = 600;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public static async Task RunAsync(string only, int rounds, CancellationToken stop)
    {
        if (!Etcd.IsInstalled)
            throw new InvalidOperationException($"etcd is not installed. Install the packages {Etcd.Packages}.");
        Console.WriteLine("| processor time in ms, of the client and three members | n | small | large | growth | etcd, small | large |");
        Console.WriteLine("|---|---|--:|--:|--:|--:|--:|");
        await PrintEmbeddedAsync(only, rounds, stop);
        await PrintStandaloneAsync(only, rounds, stop);
    }

    /// <summary>The features that run an application's code. Its three replicas are in this process.</summary>
    private static async Task PrintEmbeddedAsync(string only, int rounds, CancellationToken stop)
    {
        await PrintAsync(MachineRows.Configure, cluster => new MachineRows(cluster).All);
        await PrintAsync(TransactionRows.Configure, cluster => new TransactionRows(cluster).All);
        await PrintRowsAsync(WorkerRows.All, only, rounds, ours: null, etcd: null, stop);

        async Task PrintAsync(Action<AkkaConfigurationBuilder> configure, Func<Lazy<Task<ConsensusTestCluster>>, IEnumerable<Row>> rows)
        {
            var cluster = new Lazy<Task<ConsensusTestCluster>>(() =>
                ConsensusTestCluster.StartAsync(new() { ConfigureAkka = (_, akka) => configure(akka) }));
            try
            {
                await PrintRowsAsync(rows(cluster), only, rounds, ours: null, etcd: null, stop);
            }
            finally
            {
                if (cluster is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
                    await (await cluster.Value).DisposeAsync();
            }
        }
    }

    private static async Task PrintStandaloneAsync(string only, int rounds, CancellationToken stop)
    {
        using var ours = new AkkaConsensus(voters: 3, MapSetting);
        using var etcd = new Etcd();
        await Task.WhenAll(ours.StartAsync(stop), etcd.StartAsync(stop));

        // Our clients find the leader, so etcd's client gets it too.
        var leader = await etcd.LeaderUrlAsync(stop);
        using var etcdClient = new EtcdClient(leader);
        using var client = ActorSystem.Create(LocalCluster.SystemName, ConfigurationFactory.ParseString($$"""
            {{MapSetting}}
            akka.remote.dot-netty.tcp { hostname = "{{LocalCluster.Host}}", port = 0 }
            akka.consensus.client.contact-points = [{{string.Join(", ", ours.Access.Contacts.Select(c => $"\"{c}\""))}}]
            akka.consensus.client { request-timeout = 60s, session-ttl = 60s }
            """).WithFallback(HoconFiles.Client()));
        var locks = new LockRows(ReplicatedLocks.Get(client), ConsensusRegister.Get(client), etcdClient);
        var map = new MapRows(ReplicatedMaps.Get(client).Get(MapRows.Name), etcdClient);

        // The last rows leave a large state behind.
        Row[] rows = [.. locks.All, .. map.All, .. new CommandRows(ours, leader, ReplicatedLocks.Get(client), map, stop).All];
        await PrintRowsAsync(rows, only, rounds, ours, etcd, stop);
    }

    private static async Task PrintRowsAsync(IEnumerable<Row> rows, string only, int rounds, LockService? ours, LockService? etcd,
        CancellationToken stop)
    {
        foreach (var row in rows.Where(row => Regex.IsMatch(row.Name, only)))
        {
            var (small, large) = await MeasureAsync(ours, row, row.Ours, rounds).WaitAsync(stop);
            var beside = row.Etcd is null ? default((double, double)?)
                : await MeasureAsync(etcd, row, row.Etcd, rounds).WaitAsync(stop);
            Console.WriteLine($"| {row.Name} | {row.Small:N0}; {row.Large:N0} | {Figure(small)} | {Figure(large)} | {large / small:0.0} "
                + $"| {Figure(beside?.Item1)} | {Figure(beside?.Item2)} |");
        }
    }

    /// <summary>The best round counts, because the compiler and the machine's other work only ever add time.</summary>
    private static async Task<(double Small, double Large)> MeasureAsync(LockService? service, Row row, Workload workload, int rounds)
    {
        var (small, large) = (double.MaxValue, double.MaxValue);
        for (var round = 0; round < rounds; round++)
        {
            large = Math.Min(large, await MeasureAsync(service, workload, row.Large));
            small = Math.Min(small, await MeasureAsync(service, workload, row.Small));
        }

        return (small, large);
    }

    private static async Task<double> MeasureAsync(LockService? service, Workload workload, int size)
    {
        var (meter, clock) = (new Meter(service), Stopwatch.StartNew());
        while (meter.Milliseconds < EnoughMilliseconds && clock.Elapsed < Patience)
            await workload(meter, size);
        return meter.PerOperation;
    }

    private static string Figure(double? milliseconds) => milliseconds >= 100 ? $"{milliseconds:N0}" : $"{milliseconds:G3}";
}
