using System.Net.Sockets;
using Akka.Consensus.Cli;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Three ZooKeeper servers with the timeouts of the sample configuration. Clients use Curator's mutex.</summary>
internal sealed class ZooKeeper : LockService
{
    public const string Packages = "zookeeper libcurator-recipes-java default-jdk-headless";

    private static readonly string[] Libraries =
        ["zookeeper", "zookeeper-jute", "curator-client", "curator-framework", "curator-recipes", "guava", "slf4j-nop"];

    private static readonly string[] Jars = [.. Libraries.Select(name => $"/usr/share/java/{name}.jar")];
    private static readonly int[] Servers = [0, 1, 2];

    private readonly int _port = FreePorts.Take(9);

    public static bool IsInstalled => Jars.All(File.Exists);

    private static string ClassPath => string.Join(':', Jars);

    public override async Task<BenchJson> MeasureAsync(Load load, CancellationToken stop)
    {
        var (clients, seconds, hot, warmUp) = load;
        if (!File.Exists($"{Folder}/CuratorPairs.class"))
            await RunAsync(["javac", "-cp", ClassPath, "-d", Folder, $"{AppContext.BaseDirectory}/Peers/CuratorPairs.java"], stop);
        var servers = string.Join(',', Servers.Select(i => $"{Host}:{_port + i}"));
        string[] arguments = [servers, $"{clients}", $"{hot}", $"{seconds}", $"{warmUp}", $"{load.Apart}"];
        return await ReadAsync<BenchJson>(["java", "-cp", $"{ClassPath}:{Folder}", "CuratorPairs", .. arguments], stop);
    }

    protected override IEnumerable<string[]> Configure()
    {
        foreach (var i in Servers)
        {
            var data = Directory.CreateDirectory($"{Folder}/{i}").FullName;
            File.WriteAllText($"{data}/myid", $"{i + 1}");
            File.WriteAllLines($"{data}/zoo.cfg",
            [
                "tickTime=2000", "initLimit=10", "syncLimit=5", "admin.enableServer=false", $"dataDir={data}", $"clientPort={_port + i}",
                .. Servers.Select(s => $"server.{s + 1}={Host}:{_port + 3 + s}:{_port + 6 + s}"),
            ]);
            yield return ["java", "-Xmx512m", "-cp", ClassPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", $"{data}/zoo.cfg"];
        }
    }

    protected override async Task<int?> FindLeaderAsync(CancellationToken stop)
    {
        try
        {
            var modes = await Task.WhenAll(Servers.Select(async i =>
            {
                using var server = new TcpClient(Host, _port + i);
                await server.GetStream().WriteAsync("srvr"u8.ToArray(), stop);
                using var answer = new StreamReader(server.GetStream());
                return (await answer.ReadToEndAsync(stop)).Split('\n').FirstOrDefault(l => l.StartsWith("Mode", StringComparison.Ordinal));
            }));
            return modes.Count(m => m == "Mode: follower") == 2 && Array.IndexOf(modes, "Mode: leader") is >= 0 and var at ? at : null;
        }
        catch (Exception starting) when (starting is SocketException or IOException)
        {
            return null;
        }
    }
}
