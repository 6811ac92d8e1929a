using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Files;

namespace Akka.Consensus.Benchmarks.StateMachines;

/// <summary>Three nodes with the state machines of the benchmark, and their clients in this process. Disposing it kills them.</summary>
internal sealed class MachineCluster : IAsyncDisposable
{
    public const string Map = "files";

    private const string Maps = $"akka.consensus.maps.{Map}.strategy = paxos";

    private readonly LocalCluster _cluster;
    private readonly List<Process> _nodes = [];
    private readonly List<ActorSystem> _clients = [];
    private readonly long _heapBytes;

    /// <param name="heapBytes">The limit of each node's heap; 0 for none.</param>
    /// <param name="basePort">The first port; null for free ones.</param>
    public MachineCluster(long heapBytes = 0, int? basePort = null)
    {
        _heapBytes = heapBytes;
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        _cluster = basePort is { } port ? new LocalCluster(folder, 3, port) : LocalCluster.OnFreePorts(folder, 3);
        _cluster.Write();
        PrivateAccess.Write(Further, $$"""
            {{Maps}}
            akka.consensus.state-machines.busy = "{{typeof(Busy).AssemblyQualifiedName}}"
            akka.consensus.state-machines.notes = "{{typeof(Notes).AssemblyQualifiedName}}"
            """);
        Start();
    }

    /// <summary>The highest peak of a node's resident memory, in MiB.</summary>
    public long PeakMemory => _nodes.Max(node => Process.GetProcessById(node.Id).PeakWorkingSet64) >> 20;

    /// <summary>The processor time that the nodes have used.</summary>
    public double CpuMs => _nodes.Sum(node => node.TotalProcessorTime.TotalMilliseconds);

    private string Further => Path.Combine(_cluster.Folder, "machines.conf");

    public bool HasLogged(string text) =>
        _cluster.Nodes.Any(node => File.ReadAllText(node.LogFile).Contains(text, StringComparison.Ordinal));

    /// <summary>A client with a session of its own.</summary>
    public ActorSystem Connect()
    {
        _clients.Add(ActorSystem.Create(LocalCluster.SystemName, ConfigurationFactory.ParseString($$"""
            {{Maps}}
            akka { actor.provider = remote, loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "{{LocalCluster.Host}}", port = 0 }
            akka.consensus.client.request-timeout = 60s
            akka.consensus.client.contact-points = [{{string.Join(", ", _cluster.Contacts.Select(c => $"\"{c}\""))}}]
            """).WithFallback(Consensus.ThreadsConfig())));
        return _clients[^1];
    }

    /// <summary>Kills all nodes, and starts them again.</summary>
    public void Restart()
    {
        Kill();
        Start();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(client => client.Terminate()));
        Kill();
        Directory.Delete(_cluster.Folder, recursive: true);
    }

    private void Start() => _nodes.AddRange(_cluster.Nodes.Select(node => Process.Start("/bin/sh",
    [
        "-c", "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1", "sh", node.LogFile, "env", $"DOTNET_GCHeapHardLimit={_heapBytes:X}",
        Environment.ProcessPath!, "node", "--id", node.Id,
        "--data", node.Folder, "--config", Path.Combine(node.Folder, NodeSettings.ConfigFileName), "--config", Further,
    ])));

    private void Kill()
    {
        foreach (var node in _nodes)
        {
            node.Kill();
            node.WaitForExit();
            node.Dispose();
        }

        _nodes.Clear();
    }
}
