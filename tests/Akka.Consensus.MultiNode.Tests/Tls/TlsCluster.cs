using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>
/// Three nodes with mutual TLS, run by <c>akka-consensus node</c>. One of their seed nodes is a listener that accepts every connection and
/// closes it, like a node that is killed during a handshake.
/// </summary>
public sealed class TlsCluster : IAsyncLifetime, IDisposable
{
    private readonly TestAuthority _authority = new("authority");
    private readonly TestAuthority _public = new("public authority");
    private readonly int _basePort = FreePorts.Take(3);
    private readonly TcpListener _hangsUp = new(IPAddress.Loopback, 0);
    private readonly Dictionary<string, LoggedProcess> _nodes = [];
    private int _hungUp;

    public string Folder { get; } = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    public IReadOnlyList<string> Nodes { get; } = ["node-1", "node-2", "node-3"];

    /// <summary>The number of connections that the listener has closed.</summary>
    public int HungUp => Volatile.Read(ref _hungUp);

    public string AuthorityFile => Path.Combine(Folder, "authority.pem");

    internal TestAuthority Authority => _authority;

    /// <summary>An authority that the nodes' operating system trusts, but that their operator has not named.</summary>
    internal TestAuthority PublicAuthority => _public;

    public string AddressOf(int node) => string.Create(CultureInfo.InvariantCulture, $"akka.ssl.tcp://consensus@127.0.0.1:{PortOf(node)}");

    public int PortOf(int node) => _basePort + node - 1;

    public IReadOnlyList<string> LogOf(int node) => _nodes[$"node-{node}"].Lines;

    public bool IsRunning(int node) => !_nodes[$"node-{node}"].HasExited;

    public async Task InitializeAsync()
    {
        _hangsUp.Start();
        _ = HangUpAsync();
        await File.WriteAllTextAsync(AuthorityFile, _authority.Certificate.ExportCertificatePem());
        await File.WriteAllTextAsync(FileOf("system"), _public.Certificate.ExportCertificatePem());
        foreach (var node in Nodes)
        {
            using var certificate = _authority.Issue(node, host: "127.0.0.1");
            Write(node, certificate);
            Start(node, node);
        }

        foreach (var node in Nodes)
            await UntilVotesAsync(node);
        await ReadyAsync();
    }

    /// <summary>Writes a certificate and its key to separate files.</summary>
    public void Write(string name, X509Certificate2 certificate)
    {
        File.WriteAllText(FileOf(name), certificate.ExportCertificatePem());
        File.WriteAllText(KeyOf(name), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    public string FileOf(string name) => Path.Combine(Folder, $"{name}.pem");

    public string KeyOf(string name) => Path.Combine(Folder, $"{name}.key");

    /// <summary>Runs a command with a previously written certificate.</summary>
    public Task<Ended> RunAsync(string certificate, params string[] arguments) => Tool.EndAsync(StartCommand(certificate, arguments));

    /// <summary>Starts a command with a previously written certificate.</summary>
    public Process StartCommand(string certificate, params string[] arguments)
    {
        var dashes = Array.IndexOf(arguments, "--") is >= 0 and var at ? at : arguments.Length;
        return Tool.Start([.. arguments[..dashes], .. Options(certificate), .. arguments[dashes..]], Folder,
            string.Join(',', AddressOf(1), AddressOf(2), AddressOf(3)));
    }

    /// <summary>Starts a node with a previously written certificate.</summary>
    public void Start(string node, string certificate)
    {
        var number = Nodes.ToList().IndexOf(node) + 1;
        var config = Path.Combine(Folder, $"{node}.conf");
        var trap = string.Create(CultureInfo.InvariantCulture,
            $"akka.ssl.tcp://consensus@127.0.0.1:{((IPEndPoint)_hangsUp.LocalEndpoint).Port}");
        File.WriteAllText(config, $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{PortOf(number)}} }
            akka.cluster.seed-nodes = ["{{AddressOf(1)}}", "{{AddressOf(2)}}", "{{AddressOf(3)}}", "{{trap}}"]
            akka.consensus {
              members = [node-1, node-2, node-3]
              tls { certificate = {{Quoted(FileOf(certificate))}}, key = {{Quoted(KeyOf(certificate))}}
                    authority = {{Quoted(AuthorityFile)}}
                check-name = on }
            }
            """);
        _nodes[node] = LoggedProcess.Start("env", $"SSL_CERT_FILE={FileOf("system")}",
            Tool.Executable, "node", "--id", node, "--data", Path.Combine(Folder, node), "--config", config);
    }

    public async Task KillAsync(string node) => await _nodes[node].KillAsync();

    /// <summary>
    /// Restarts a node with its current certificate file, as for a renewal, and waits until it votes. The other nodes keep running.
    /// </summary>
    public async Task RestartAsync(string node)
    {
        _nodes[node].Signal("TERM");
        await _nodes[node].EndAsync();
        Start(node, node);
        await UntilVotesAsync(node);
    }

    /// <summary>Waits until a node votes and reaches a quorum.</summary>
    public async Task UntilVotesAsync(string node)
    {
        Ended? health = null;
        var contact = AddressOf(Nodes.ToList().IndexOf(node) + 1);
        await UntilAsync(async () => (health = await RunAsync(node, "health", "--contact", contact)).ExitCode == 0,
            () => $"{health}\n{string.Join('\n', _nodes[node].Lines)}");
    }

    /// <inheritdoc cref="Voting.EachVoterVotesAsync"/>
    public async Task EachVoterVotesAsync()
    {
        var tls = ConfigurationFactory.ParseString($$"""
            akka.consensus.tls { certificate = {{Quoted(FileOf("node-1"))}}, key = {{Quoted(KeyOf("node-1"))}}
                                 authority = {{Quoted(AuthorityFile)}} }
            """);
        var contacts = Nodes.Select((_, i) => Actor.Address.Parse(AddressOf(i + 1)));
        await using var client = ClusterConnection.Open(new Access([.. contacts], tls));
        await Voting.EachVoterVotesAsync(client.System);
    }

    /// <summary>Waits until a lock is granted.</summary>
    public async Task ReadyAsync()
    {
        var ended = await RunAsync("node-1", "lock", "ready", "--wait", "5m", "--", "true");
        Assert.True(ended.ExitCode == 0,
            $"{ended}\n{string.Join("\n", _nodes.Select(n => $"{n.Key}:\n{string.Join('\n', n.Value.Lines)}"))}");
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.Values)
            await node.DisposeAsync();
        Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    public void Dispose()
    {
        _hangsUp.Dispose();
        _authority.Dispose();
        _public.Dispose();
    }

    private string[] Options(string certificate) =>
        ["--certificate", FileOf(certificate), "--key", KeyOf(certificate), "--authority", AuthorityFile];

    private async Task HangUpAsync()
    {
        try
        {
            while (true)
            {
                using var connection = await _hangsUp.AcceptSocketAsync();
                Interlocked.Increment(ref _hungUp);
            }
        }
        catch (Exception over) when (over is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }
}
