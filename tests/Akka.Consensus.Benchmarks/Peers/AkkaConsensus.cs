using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Nodes started as by <c>akka-consensus up</c>, with <c>akka-consensus bench locks</c> as the client.</summary>
internal sealed class AkkaConsensus : LockService, IRestartable
{
    // Use the original, not the copy next to this program: only the original is compiled ahead of time.
    public static readonly string Tool =
        Path.GetFullPath("../../../../../src/Akka.Consensus.Cli/bin/Release/net11.0/akka-consensus", AppContext.BaseDirectory);

    private readonly LocalCluster _cluster;
    private readonly string _settings;

    /// <param name="voters">The number of nodes.</param>
    /// <param name="settings">Further HOCON for each node.</param>
    public AkkaConsensus(int voters, string settings = "") => (_cluster, _settings) = (LocalCluster.OnFreePorts(Folder, voters), settings);

    public override string[] LockCommand => [Tool, "lock", "x", .. Contacts, "--", "true"];

    public Access Access => Access.To(_cluster);

    public IEnumerable<string> Contacts => _cluster.Contacts.Select(c => $"--contact={c}");

    /// <summary>Measures clients in this process that have a session and a connection each, as so many <c>lock</c> commands have.</summary>
    public static async Task<BenchJson> MeasureApartAsync(Access access, Load load, CancellationToken stop)
    {
        var clients = Enumerable.Range(0, load.Clients).Select(_ => new DirectConnection(access, new ClientTimes())).ToList();
        try
        {
            var pairs = clients.Select((client, i) => PairBench.PairOf(client.Locks.Get($"apart/{(load.Hot ? 0 : i)}"), stop));
            return await PairBench.MeasureAsync([.. pairs], load.ToExtent(), load.Hot, stop);
        }
        finally
        {
            await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        }
    }

    public override Task<BenchJson> MeasureAsync(Load load, CancellationToken stop) =>
        load.Apart ? MeasureApartAsync(Access, load, stop) : ReadAsync<BenchJson>(Bench(load), stop);

    public override async Task<IReadOnlyList<StageJson>> BreakDownAsync(Load load, CancellationToken stop) =>
        (await ReadAsync<BenchJson>([.. Bench(load), "--breakdown"], stop)).Breakdown!;

    public Task UntilHealthyAsync(int member, CancellationToken stop) => UntilHealthyAsync(Access, stop);

    /// <summary>Waits until a group of three tolerates a failure.</summary>
    public static async Task UntilHealthyAsync(Access access, CancellationToken stop)
    {
        await using var client = new DirectConnection(access, new ClientTimes());
        while ((await client.Locks.GetStatusAsync(TimeSpan.FromMinutes(1), stop)).ToleratedFailures == 0)
            await Task.Delay(ColdStart.PollInterval, stop);
    }

    protected override IEnumerable<string[]> Configure()
    {
        _cluster.Write();
        foreach (var node in _cluster.Nodes)
            File.AppendAllText(node.ConfigFile, _settings);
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
