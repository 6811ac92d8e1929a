using System.Net;
using System.Net.Sockets;

namespace Shop.Launcher;

/// <summary>The ports and the folder of a local cluster. Each replica adds its number to the two ports.</summary>
internal sealed record ClusterLayout(int HttpPort = 5080, int AkkaPort = 4053, string Folder = "shop-cluster")
{
    public const int Replicas = 3;

    public const string Usage = "Usage: cluster [--http-port 5080] [--akka-port 4053] [--data shop-cluster] [--journal disk|database]";

    /// <summary>Whether the voters have seats in the shop's database, in place of names and folders.</summary>
    public bool InDatabase { get; init; }

    /// <summary>The two kinds are different groups, whose tokens must not meet in one database.</summary>
    public string DataFolder => InDatabase ? Path.Combine(Folder, "in-database") : Folder;

    public string ConsoleUrl => UrlOf(Replicas);

    public IEnumerable<string> Peers => Enumerable.Range(AkkaPort, Replicas).Select(port => $"127.0.0.1:{port}");

    /// <returns>Null if the arguments are invalid.</returns>
    public static ClusterLayout? Parse(string[] arguments) =>
        arguments.Chunk(2).Aggregate<string[], ClusterLayout?>(new(), (layout, option) => layout?.With(option));

    public string UrlOf(int replica) => $"http://127.0.0.1:{HttpPort + replica}";

    /// <exception cref="IOException">A port is not available.</exception>
    public void RequireFreePorts()
    {
        if (Enumerable.Range(HttpPort, Replicas + 1).Intersect(Enumerable.Range(AkkaPort, Replicas)).Any())
            throw new IOException("The ports of --http-port and --akka-port overlap. Choose numbers that are further apart.");
        RequireFree(HttpPort, Replicas + 1, "--http-port");
        RequireFree(AkkaPort, Replicas, "--akka-port");
    }

    private static void RequireFree(int first, int count, string option)
    {
        foreach (int port in Enumerable.Range(first, count))
        {
            try
            {
                using TcpListener listener = new(IPAddress.Loopback, port);
                listener.Start();
            }
            catch (SocketException refused)
            {
                throw new IOException($"Port {port} is not available ({refused.Message}). Stop the program that uses it, "
                    + $"or pass {option} with the first of {count} free ports.", refused);
            }
        }
    }

    private static bool IsPort(string text, out int port) => int.TryParse(text, out port) && port is > 0 and <= ushort.MaxValue - Replicas;

    private ClusterLayout? With(string[] option) => option switch
    {
        ["--http-port", var text] when IsPort(text, out int port) => this with { HttpPort = port },
        ["--akka-port", var text] when IsPort(text, out int port) => this with { AkkaPort = port },
        ["--data", { Length: > 0 } folder] => this with { Folder = folder },
        ["--journal", "disk" or "database"] => this with { InDatabase = option[1] == "database" },
        _ => null,
    };
}
