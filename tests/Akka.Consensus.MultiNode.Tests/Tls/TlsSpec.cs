using System.CommandLine;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>Three nodes with TLS: which peers are accepted, which are refused, and that refused peers do no harm.</summary>
[Trait("Tier", "gate")]
public sealed class TlsSpec(TlsCluster cluster) : IClassFixture<TlsCluster>
{
    [Fact(DisplayName = "A trusted certificate should be accepted, as PEM from options or as PKCS#12 from the environment")]
    public async Task A_certificate_of_the_authority_should_get_in()
    {
        using var certificate = cluster.Authority.Issue("operator");
        cluster.Write("operator", certificate);
        var file = Path.Combine(cluster.Folder, "operator.p12");
        await File.WriteAllBytesAsync(file, certificate.Export(X509ContentType.Pkcs12, "secret"));

        var byOptions = await cluster.RunAsync("operator", "lock", "tls", "--wait", "5m", "--", "true");
        var byEnvironment = await Tool.EndAsync(Tool.Start("env",
        [
            $"AKKA_CONSENSUS_CERTIFICATE={file}", "AKKA_CONSENSUS_CERTIFICATE_PASSWORD=secret",
                $"AKKA_CONSENSUS_AUTHORITY={cluster.AuthorityFile}",
            $"{ClusterQuery.TimeoutVariable}=2m", Tool.Executable, "leader", "--contact", cluster.AddressOf(2),
        ]));

        Assert.True(byOptions.ExitCode == 0, byOptions.ToString());
        Assert.True(byEnvironment.ExitCode == 0, byEnvironment.ToString());
    }

    [Theory(DisplayName = "Any other certificate should be refused with one log line, however often it is tried, and do no harm")]
    [InlineData("foreign", "issued by 'CN=another authority'")]
    [InlineData("public", "issued by 'CN=public authority'")]
    [InlineData("self-signed", "is self-signed")]
    [InlineData("expired", "expired on")]
    [InlineData("for servers", "is not valid:")]
    [InlineData("none", "it has no certificate")]
    public async Task Any_other_certificate_should_be_refused(string kind, string reason)
    {
        using var another = new TestAuthority("another authority");
        using var certificate = kind switch
        {
            "foreign" => another.Issue("node-1"),
            "public" => cluster.PublicAuthority.Issue("node-1"),
            "self-signed" => TestAuthority.SelfSigned("node-1"),
            "expired" => cluster.Authority.Issue("node-1", TestAuthority.Yesterday),
            "for servers" => cluster.Authority.Issue("node-1", purposes: TestAuthority.ForServers),
            _ => null,
        };

        for (var i = 0; i < 3; i++)
            await AssertRefusedAsync(certificate);

        await UntilLoggedAsync(1, reason);
        await cluster.ReadyAsync();
        Assert.Single(cluster.LogOf(1), l => l.Contains("TLS: Refused", StringComparison.Ordinal)
            && l.Contains(reason, StringComparison.Ordinal));
        AssertNoErrors(cluster.LogOf(1));
    }

    [Fact(DisplayName = "A command with a certificate of another authority should exit with 75 and point to the certificate")]
    public async Task A_command_with_a_foreign_certificate_should_be_75()
    {
        using var another = new TestAuthority("yet another authority");
        using var certificate = another.Issue("stranger");
        cluster.Write("stranger", certificate);

        var refused = await cluster.RunAsync("stranger", "leader");

        Assert.True(refused.ExitCode == 75, refused.ToString());
        Assert.True(refused.Error.Contains("rejected this process's certificate", StringComparison.Ordinal), refused.Error);
    }

    [Fact(DisplayName = "A command without TLS should report that the contact needs it, and plaintext should not disturb a node")]
    public async Task A_command_without_TLS_should_be_told()
    {
        var told = await Tool.RunAsync(["leader", "--contact", cluster.AddressOf(1)]);
        var plain = await Tool.RunAsync(["leader", "--contact",
            cluster.AddressOf(3).Replace("akka.ssl.tcp", "akka.tcp", StringComparison.Ordinal)]);

        Assert.Equal((64, 75), (told.ExitCode, plain.ExitCode));
        Assert.Contains("--certificate", told.Error, StringComparison.Ordinal);
        await UntilLoggedAsync(3, "TLS handshake failed");
        await cluster.ReadyAsync();
        AssertNoErrors(cluster.LogOf(3));
    }

    [Fact(DisplayName = "A node that restarts with a foreign certificate should be refused and logged, while the others continue")]
    public async Task A_node_with_a_foreign_certificate_should_stay_out()
    {
        using var another = new TestAuthority("a third authority");
        using var certificate = another.Issue("node-3", host: "127.0.0.1");
        cluster.Write("imposter", certificate);
        await cluster.KillAsync("node-3");

        cluster.Start("node-3", "imposter");
        await UntilLoggedAsync(1, "a third authority");
        await UntilLoggedAsync(2, "a third authority");

        await cluster.ReadyAsync();
        Assert.True(cluster.IsRunning(1) && cluster.IsRunning(2));
        await cluster.KillAsync("node-3");
        cluster.Start("node-3", "node-3");
        await cluster.EachVoterVotesAsync();
    }

    [Fact(DisplayName = "Certificates and then the authority should be renewable node by node, while locks stay held and are granted")]
    [Trait("Tier", "long")]
    public async Task Certificates_should_be_renewed_node_by_node()
    {
        using var successor = new TestAuthority("successor");
        using var own = cluster.Authority.Issue("holder");
        cluster.Write("holder", own);
        var both = $"{cluster.Authority.Certificate.ExportCertificatePem()}\n{successor.Certificate.ExportCertificatePem()}";
        await File.WriteAllTextAsync(cluster.AuthorityFile, both);
        using var holder = cluster.StartCommand("holder", "lock", "held", "--wait", "5m", "--ttl", "1m", "--",
            "sh", "-c", "echo held; read line; exit 3");
        Assert.Equal("held", await holder.StandardOutput.ReadLineAsync().WaitAsync(Patience));

        foreach (var authority in new[] { cluster.Authority, successor })
        {
            foreach (var node in cluster.Nodes)
            {
                using var renewed = authority.Issue(node, host: "127.0.0.1");
                cluster.Write(node, renewed);
                await cluster.RestartAsync(node);
                await cluster.ReadyAsync();
            }
        }

        await holder.StandardInput.WriteLineAsync();
        Assert.Equal(3, (await Tool.EndAsync(holder)).ExitCode);
        await cluster.EachVoterVotesAsync();
    }

    [Fact(DisplayName = "A peer that closes the connection during a handshake should not stop any node")]
    public async Task Who_hangs_up_should_end_nobody()
    {
        await UntilAsync(() => cluster.HungUp >= 3, () => "nobody asked the one who hangs up");

        await cluster.ReadyAsync();
        Assert.True(cluster.IsRunning(1) && cluster.IsRunning(2));
    }

    [Fact(DisplayName = "Every command that connects to a cluster should have the certificate options")]
    public void Every_command_should_take_certificates()
    {
        var reaching = All(CommandTree.Build()).Where(c => c.Options.Any(o => o.Name == "--contact")).ToList();

        Assert.True(reaching.Count >= 10);
        Assert.All(reaching, c => Assert.Superset(new HashSet<string> { "--certificate", "--key", "--authority" },
            c.Options.Select(o => o.Name).ToHashSet()));
    }

    private static IEnumerable<Command> All(Command command) => command.Subcommands.SelectMany(All).Prepend(command);

    private async Task AssertRefusedAsync(X509Certificate2? certificate)
    {
        using var connection = new TcpClient("127.0.0.1", cluster.PortOf(1));
        await using var stream = new SslStream(connection.GetStream(), leaveInnerStreamOpen: true,
            (_, node, _, _) => node is not null, // the node's identity does not matter to a client that must be refused
            (_, _, _, _, _) => certificate!);
        try
        {
            await stream.AuthenticateAsClientAsync("127.0.0.1");
            await stream.WriteAsync(new byte[64]);
            Assert.Equal(0, await stream.ReadAsync(new byte[1]).AsTask().WaitAsync(Patience)); // connection closed
        }
        catch (Exception refused) when (refused is AuthenticationException or IOException)
        {
            // The expected result.
        }
    }

    private Task UntilLoggedAsync(int node, string reason) => UntilAsync(
        () => cluster.LogOf(node)
            .Any(l => l.Contains("TLS: Refused", StringComparison.Ordinal) && l.Contains(reason, StringComparison.Ordinal)),
        () => $"node-{node} did not say '{reason}'");

    // The only TLS output must be the refusal lines: no stack trace, no Akka warning.
    private static void AssertNoErrors(IReadOnlyList<string> log) => Assert.DoesNotContain(log, l =>
        (l.Contains("andshake", StringComparison.Ordinal) && !l.Contains("TLS: Refused", StringComparison.Ordinal))
        || l.Contains("AuthenticationException", StringComparison.Ordinal) || l.Contains("Rejected incoming", StringComparison.Ordinal));
}
