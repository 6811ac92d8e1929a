using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Log.Applications;

/// <summary>All applications of a log. While faults are injected, each one that crashes or leaves is replaced.</summary>
internal sealed class Workloads(LogCluster cluster)
{
    private const int ChainClientCount = 3;

    private readonly List<Workload> _all = [];
    private readonly List<ChainClient> _linkers = [];
    private readonly Dictionary<ClientId, string> _notes = [];
    private ExtremeClient? _extremeClient;
    private MapClient? _mapClient;

    /// <summary>The log.</summary>
    public LogCluster Cluster => cluster;

    /// <summary>Starts the planned number of applications.</summary>
    public void Begin()
    {
        for (var i = 0; i < cluster.Plan.Clients; i++)
            Add(former: null);
        _extremeClient = cluster.Plan.HasExtremeClient ? new ExtremeClient(cluster.AddClient()) : null;
        if (cluster.Watch.Machines is not { } machines)
            return;
        _mapClient = new MapClient(cluster.AddClient(), machines.History);
        for (var i = 0; i < ChainClientCount; i++)
            _linkers.Add(new ChainClient(cluster.AddClient(), _notes, onlyAsks: i == 0));
    }

    /// <summary>Replaces an application that has died: under the same name, or under a new one for null.</summary>
    public void Add(ClientProcess? former)
    {
        if (cluster.World.Faults.IsOver)
            return;
        if (_linkers.Find(l => l.Client == former) is { } linker)
            _linkers.Add(new ChainClient(cluster.AddClient(former), _notes, linker.OnlyAsks));
        else if (cluster.Watch.Machines is { } machines && _mapClient?.Client.IsUp == false)
            _mapClient = new MapClient(cluster.AddClient(former == _mapClient.Client ? former : null), machines.History);
        else
            _all.Add(new Workload(cluster.AddClient(former), left: () => Add(former: null)));
    }

    /// <summary>The applications start nothing new, and release each lock as soon as it is granted.</summary>
    public void EndFaults()
    {
        _all.ForEach(w => w.EndFaults());
        _extremeClient?.EndFaults();
        if (_mapClient?.Client is { IsUp: true } mapClient)
            mapClient.Close();
        foreach (var linker in _linkers)
            linker.EndFaults();
    }
}
