using System.Buffers;
using System.Net;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>
/// A counter on dotNext's Raft, with its TCP transport. Its log is on disk before a commit returns. It has no locks, so every load
/// is one of commands.
/// </summary>
internal sealed class DotNextRaft() : Applications(Kind)
{
    public const string Kind = "dotnext";

    /// <summary>Runs as one of the applications.</summary>
    public static async Task RunAsync(Place place)
    {
        // Our election timeout, so that both bear the same pauses.
        var settings = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, place.FirstPort + place.Index))
        {
            ColdStart = false,
            LowerElectionTimeout = 1000,
            UpperElectionTimeout = 2000,
            ConfigurationStorage = null,
        };
        var members = ((InMemoryClusterConfigurationStorage<EndPoint>)settings.ConfigurationStorage!).CreateInitialConfigurationBuilder();
        foreach (var index in Indexes)
            members.Add(new IPEndPoint(IPAddress.Loopback, place.FirstPort + index));
        members.Build();

        await using var counter = new Counter(Directory.CreateDirectory($"{place.Folder}/state"));
        await counter.RestoreAsync(CancellationToken.None);
        await using var log = new WriteAheadLog(new() { Location = $"{place.Folder}/log" }, counter);
        await using var cluster = new RaftCluster(settings) { AuditTrail = log };
        await cluster.StartAsync();

        ReadOnlyMemory<byte> one = BitConverter.GetBytes(1L);
        await ServeAsync(CreateBuilder().Build(), place, () => Task.FromResult(cluster.Leader is { IsRemote: false }),
            load => PairBench.MeasureAsync([.. Enumerable.Repeat<Func<Task>>(async () => await cluster.ReplicateAsync(one), load.Clients)],
                load.ToExtent(), hot: false, CancellationToken.None));
    }

    public override Task<BenchJson> MeasureAsync(Load load, CancellationToken stop) =>
        base.MeasureAsync(load with { Commands = true }, stop);

    private sealed class Counter(DirectoryInfo folder) : SimpleStateMachine(folder)
    {
        // As often as ours.
        private const int SnapshotInterval = 20_000;

        private long _sum;

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            if (entry.TryGetPayload(out var payload) && payload.Length == sizeof(long))
                _sum += BitConverter.ToInt64(payload.ToArray());
            return ValueTask.FromResult(entry.Index % SnapshotInterval == 0);
        }

        protected override ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token) =>
            writer.WriteLittleEndianAsync(_sum, token);

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
            _sum = BitConverter.ToInt64(await File.ReadAllBytesAsync(snapshotFile.FullName, token));
    }
}
