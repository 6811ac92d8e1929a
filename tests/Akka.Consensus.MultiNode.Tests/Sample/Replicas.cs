using System.Buffers;
using System.Net;
using Akka.Actor;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>Three processes of the sample shop, with Akka's defaults and downing on. They differ only in their arguments.</summary>
internal sealed class Replicas : IAsyncDisposable
{
    public const int Count = 3;

    private static readonly string Executable = Path.Combine(
        Path.GetDirectoryName(Tool.Executable)!.Replace("Akka.Consensus.Cli", "Akka.Consensus.Sample", StringComparison.Ordinal),
        "Akka.Consensus.Sample");

    private static readonly SearchValues<string> AboutLinks =
        SearchValues.Create(["SBR", "associat", "quarantin", "Remoting started", "Welcome from"], StringComparison.OrdinalIgnoreCase);

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly Partition _network = new() { SparesClients = true };
    private readonly List<LoggedProcess> _started = [];
    private readonly LoggedProcess[] _processes = new LoggedProcess[Count];
    private readonly (int Http, int Public, int Own)[] _ports;
    private readonly ITestOutputHelper _output;

    /// <param name="output">Gets, at the end, what the processes have logged about downing and connections.</param>
    /// <param name="canBeCut">Whether the replicas reach each other through proxies, which <see cref="Cut"/> needs.</param>
    public Replicas(ITestOutputHelper output, bool canBeCut = false)
    {
        _output = output;
        var ports = Enumerable.Range(0, Count).Select(_ => FreePorts.Take(1));
        _ports = [.. ports.Select(port => (FreePorts.Take(1), port, canBeCut ? _network.Behind(port) : port))];
        for (var replica = 0; replica < Count; replica++)
            ClosePort(replica);
    }

    /// <summary>Further environment variables of the processes, as NAME=VALUE.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience };

    /// <summary>The present process of a replica.</summary>
    public LoggedProcess this[int replica] => _processes[replica];

    /// <summary>The lines that all processes, present and former, have logged above the level Information.</summary>
    public IEnumerable<string> Warnings =>
        _started.SelectMany(process => process.Lines).Where(line => line.Split(':')[0] is "warn" or "fail" or "crit");

    public Uri UriOf(int replica, string path) => new($"http://127.0.0.1:{_ports[replica].Http}/{path}");

    public async Task StartAllAsync()
    {
        // Alone, the first seed node forms the cluster at once.
        Start(0, seeds: [0]);
        await OpenPortAsync(0);
        await this[0].SaidAsync("Application started");
        await Task.WhenAll(StartAsync(1), StartAsync(2), UntilReadyAsync(0));
    }

    /// <summary>Starts a replica, and waits until its readiness probe passes.</summary>
    public async Task StartAsync(int replica)
    {
        Start(replica, seeds: Enumerable.Range(0, Count).Where(other => other != replica));
        await OpenPortAsync(replica);
        await UntilReadyAsync(replica);
    }

    /// <summary>
    /// Makes a replica's proxy refuse connections until its next start. If a connection is accepted and closed at once, Akka may wait 15 s
    /// for its handshake, and takes no connection from that address meanwhile.
    /// </summary>
    public void ClosePort(int replica) => _network.At(_ports[replica].Public)?.Refuse();

    /// <summary>Makes all writes of a replica to its files fail, or work again.</summary>
    public async Task FailWritesAsync(int replica, bool fails)
    {
        var limit = await Tool.EndAsync(Tool.Start("prlimit", [$"--pid={this[replica].Id}", $"--fsize={(fails ? "0" : "unlimited")}:"]));
        Assert.Equal(0, limit.ExitCode);
    }

    public void Cut(int replica)
    {
        Assert.NotNull(_network.At(_ports[replica].Public));
        _network.Cut(_ports[replica].Public);
    }

    public void Heal() => _network.Heal();

    public async Task EachVoterVotesAsync()
    {
        using var client = ActorSystem.Create("client", $$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              actor.provider = remote
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              consensus.client.contact-points = [{{string.Join(", ", Enumerable.Range(0, Count).Select(r => $"\"{AddressOf(r)}\""))}}]
            }
            """);
        await Voting.EachVoterVotesAsync(client);
        await CoordinatedShutdown.Get(client).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _started)
            await process.DisposeAsync();
        foreach (var line in _started.SelectMany(process => process.Lines).Where(line => line.ContainsAny(AboutLinks)))
            _output.WriteLine(line.Split("    at ")[0]);
        await _network.DisposeAsync();
        Http.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    public string AddressOf(int replica) => $"akka.tcp://shop@127.0.0.1:{_ports[replica].Public}";

    private void Start(int replica, IEnumerable<int> seeds) => _started.Add(_processes[replica] = LoggedProcess.Start("env",
    [
        "--ignore-signal=XFSZ", .. Variables, Executable,
        $"--Urls={UriOf(replica, "")}", $"--ConnectionStrings:Shop=Data Source={Path.Combine(_folder, "shop.db")}",
        "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:SingleLine=true",
        $"--Remote:Port={_ports[replica].Own}", "--Remote:PublicHostName=127.0.0.1", $"--Remote:PublicPort={_ports[replica].Public}",
        .. seeds.Select((seed, i) => $"--Cluster:SeedNodes:{i}={AddressOf(seed)}"),
        "--Consensus:Members=node-1,node-2,node-3",
        $"--Consensus:NodeId=node-{replica + 1}", $"--Consensus:DataDirectory={Path.Combine(_folder, $"node-{replica + 1}")}",
    ]));

    private async Task OpenPortAsync(int replica)
    {
        if (_network.At(_ports[replica].Public) is not { } proxy)
            return;
        await this[replica].SaidAsync("Remoting started");
        proxy.Listen();
    }

    private async Task UntilReadyAsync(int replica)
    {
        await this[replica].SaidAsync("Application started");
        await UntilAsync(async () => (await Http.GetAsync(UriOf(replica, "ready"))).StatusCode == HttpStatusCode.OK,
            () => $"{this[replica]}");
    }
}
