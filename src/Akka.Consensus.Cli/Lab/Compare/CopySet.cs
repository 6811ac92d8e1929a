using Akka.Consensus.Actors;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>The copies of one map in a cluster, with a client at each.</summary>
internal sealed class CopySet(CompareCluster cluster, Strategy strategy)
{
    private static readonly TimeSpan StartPatience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ShipmentPatience = 2 * CompareNodeCommand.BackupInterval;
    private static readonly TimeSpan Attempt = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>The cluster.</summary>
    public CompareCluster Cluster => cluster;

    /// <summary>A client at each copy, in the order of the nodes.</summary>
    public IReadOnlyList<MapClient> Clients { get; } =
        [.. cluster.Nodes.Select(node => new MapClient(cluster.Connection.System, node, strategy))];

    /// <summary>Waits until the map can be written through each of its nodes.</summary>
    /// <exception cref="CliException">That took too long.</exception>
    public Task WaitUntilReadyAsync(CancellationToken stop) => Task.WhenAll(Clients.Select(client => WaitForAsync(client, stop)));

    /// <summary>Finds the copy that serves: the one that takes all writes, or else that of the log's leader.</summary>
    public async Task<MapClient> FindServingAsync(CancellationToken stop)
    {
        while (true)
        {
            var found = await Clients[0].CallAsync(new MapCall { Operation = MapOperation.Find }, Attempt, stop);
            var name = found.Outcome == MapOutcome.Unsupported
                ? (await Leaders.WaitAsync(cluster.Connection.Locks, stop)).Leader
                : found.Text;
            if (Clients.FirstOrDefault(c => c.Node.Id == name) is { } serving)
                return serving;
            await Task.Delay(Pause, stop);
        }
    }

    /// <summary>
    /// Waits, for a limited time, until the other copies get something new from the one that serves alone. Returns at once if the strategy
    /// has none.
    /// </summary>
    public async Task WaitForShipmentAsync(CancellationToken stop)
    {
        long? first = null;
        var begun = Clock.Now;
        while (Clock.Now - begun < ShipmentPatience)
        {
            var found = await Clients[0].CallAsync(new MapCall { Operation = MapOperation.Find }, Attempt, stop);
            if (found.Outcome == MapOutcome.Unsupported)
                return;
            if (found.Outcome == MapOutcome.Done && found.Version != (first ??= found.Version))
                return;
            await Task.Delay(Pause, stop);
        }
    }

    private async Task WaitForAsync(MapClient client, CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(StartPatience);
        try
        {
            while ((await client.WriteAsync($"ready/{client.Node.Id}", 1, Attempt, patience.Token)).Outcome != MapOutcome.Done)
                await Task.Delay(Pause, patience.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new CliException($"{client.Node.Id} with {strategy.Title} was not ready within {StartPatience.TotalSeconds:0} s: "
                + client.Node.LastLogLine());
        }
    }
}
