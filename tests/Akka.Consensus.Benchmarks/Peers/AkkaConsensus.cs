using Akka.Consensus.Cli;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Nodes started as by <c>akka-consensus up</c>, with <c>akka-consensus bench locks</c> as the client.</summary>
internal sealed class AkkaConsensus : LockService
{
    // Use the original, not the copy next to this program: only the original is compiled ahead of time.
    public static readonly string Tool =
        Path.GetFullPath("../../../../../src/Akka.Consensus.Cli/bin/Release/net10.0/akka-consensus", AppContext.BaseDirectory);

    private readonly LocalCluster _cluster;

    public AkkaConsensus(int voters) => _cluster = LocalCluster.OnFreePorts(Folder, voters);

    public override string[] LockCommand => [Tool, "lock", "x", .. Contacts, "--", "true"];

    public Access Access => Access.To(_cluster);

    public IEnumerable<string> Contacts => _cluster.Contacts.Select(c => $"--contact={c}");

    /// <summary>Holds a million locks on nodes of its own.</summary>
    public static Task<CapacityJson> MeasureCapacityAsync(CancellationToken stop) =>
        ReadAsync<CapacityJson>([Tool, "bench", "capacity", "--json"], stop);

    public override Task<BenchJson> MeasureAsync(Load load, CancellationToken stop) => ReadAsync<BenchJson>(Bench(load), stop);

    public override async Task<IReadOnlyList<StageJson>> BreakDownAsync(Load load, CancellationToken stop) =>
        (await ReadAsync<BenchJson>([.. Bench(load), "--breakdown"], stop)).Breakdown!;

    protected override IEnumerable<string[]> Configure()
    {
        _cluster.Write();
        return _cluster.Nodes.Select(n => new[] { Tool, "node", "--id", n.Id, "--data", n.Folder });
    }

    protected override async Task<int?> FindLeaderAsync(CancellationToken stop)
    {
        try
        {
            var answer = await ReadAsync<LeaderJson>([Tool, "leader", "--json", .. Contacts], stop);
            return _cluster.Nodes.Index().Single(n => n.Item.Id == answer.Leader).Index;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    private string[] Bench(Load load) =>
    [
        Tool, "bench", "locks", $"--clients={load.Clients}", $"--seconds={load.Seconds}", $"--warm-up={load.WarmUp}", $"--hot={load.Hot}",
        "--json", .. Contacts,
    ];
}
