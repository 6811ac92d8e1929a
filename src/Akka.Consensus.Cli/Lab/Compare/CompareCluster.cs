namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A running cluster on this machine whose nodes have copies of a map for each of some strategies.</summary>
internal sealed class CompareCluster : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly IReadOnlyList<Strategy> _strategies;
    private readonly LocalCluster _cluster;
    private readonly NetworkSplit? _network;
    private readonly NodeProcesses _processes;

    private CompareCluster(IReadOnlyList<Strategy> strategies, string folder, int count, bool canSplit, TimeSpan delay)
    {
        _strategies = strategies;

        // The first half of the ports is where the nodes are reached. With a relay, they listen at the second half.
        _cluster = new LocalCluster(folder, count, LocalCluster.OnFreePorts(folder, 2 * count).Nodes[0].Port);
        if (canSplit || delay > TimeSpan.Zero)
            _network = new NetworkSplit([.. _cluster.Nodes.Select(node => (node.Port, OwnPortOf(node)))], delay);
        _processes = new NodeProcesses(_cluster, CompareNodeCommand.Name);
        Connection = ClusterConnection.Open(Access.To(_cluster));
    }

    /// <summary>The nodes, each with a copy.</summary>
    public IReadOnlyList<LocalNode> Nodes => _cluster.Nodes;

    /// <summary>This process as a client.</summary>
    public ClusterConnection Connection { get; }

    /// <summary>The network between the nodes, if it can be split.</summary>
    public NetworkSplit Network => _network ?? throw new InvalidOperationException("this cluster has no network of its own");

    /// <summary>Starts the nodes. They are not ready yet.</summary>
    /// <param name="strategies">The strategies of the maps.</param>
    /// <param name="folder">A new folder for the nodes.</param>
    /// <param name="count">The number of nodes.</param>
    /// <param name="canSplit">Whether the network between them can be split. All messages then pass through this process.</param>
    /// <param name="delay">How long a message takes between two nodes. With a delay, too, all messages pass through this process.</param>
    public static CompareCluster Start(IReadOnlyList<Strategy> strategies, string folder, int count, bool canSplit, TimeSpan delay)
    {
        var cluster = new CompareCluster(strategies, folder, count, canSplit, delay);
        cluster.Configure();
        foreach (var node in cluster.Nodes)
            cluster._processes.Start(node);
        return cluster;
    }

    /// <summary>Ends a node with SIGKILL.</summary>
    public void Kill(LocalNode node) => _processes.Find(node.Id)!.Kill();

    /// <summary>Starts a killed node again, with an empty folder.</summary>
    public async Task StartEmptyAsync(LocalNode node, CancellationToken stop)
    {
        while (_processes.Find(node.Id) is not null)
            await Task.Delay(Pause, stop);
        Directory.Delete(node.Folder, recursive: true);
        Configure();
        _processes.Start(node);
    }

    public async ValueTask DisposeAsync()
    {
        // Nobody needs these nodes any more: an orderly shutdown would only take time.
        foreach (var process in _processes.Running)
            process.Kill();
        await _processes.DisposeAsync();
        await Connection.DisposeAsync();
        if (_network is not null)
            await _network.DisposeAsync();
    }

    private void Configure()
    {
        _cluster.Write();
        foreach (var node in Nodes)
            CompareNodeCommand.Configure(node, _strategies, _network is null ? null : OwnPortOf(node));
    }

    private int OwnPortOf(LocalNode node) => node.Port + Nodes.Count;
}
