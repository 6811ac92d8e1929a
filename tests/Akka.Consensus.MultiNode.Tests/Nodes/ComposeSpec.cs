using System.CommandLine.Invocation;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.MultiNode.Tests.Tls;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>Checks that docker-compose.yml and its image match the command line. Renaming an option fails these tests.</summary>
public sealed class ComposeSpec
{
    private static readonly string[] CertificateVariables =
        ["AKKA_CONSENSUS_CERTIFICATE", "AKKA_CONSENSUS_KEY", "AKKA_CONSENSUS_AUTHORITY"];

    private readonly ComposeFile _file = ComposeFile.Read();

    private string Dockerfile => File.ReadAllText(Path.Combine(Repository.Root, _file.Services["worker"].Build.Dockerfile));

    [Fact(DisplayName = "Every command of the compose file should be accepted by the tool's parser")]
    public void Every_command_should_be_understood()
    {
        Assert.Equal(4, _file.Services.Count);
        foreach (var (name, service) in _file.Services)
            AssertUnderstood(name, service.Command);
        Assert.All(_file.Nodes.Values, node =>
            Assert.Contains($"/127.0.0.1/{node.ValuesOf("--http").Single()} ", node.Healthcheck!.Test[^1], StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Every variable of the compose file should be read by the tool, and not be duplicated by an option")]
    public void Every_variable_should_be_read()
    {
        var known = TlsOptions.Variables.Append(AccessOptions.Variable).Append(GroupKey.Variable).Append("NODE_NAME")
            .Append(LockClientSettings.OperatorSecretVariable).ToHashSet();
        foreach (var (name, service) in _file.Services)
        {
            Assert.All(service.Environment.Keys, v => Assert.Contains(v, known));
            Assert.True(service.ValuesOf("--contact").Count == 0 && service.ValuesOf("--certificate").Count == 0, name);
        }
    }

    [Fact(DisplayName = "The nodes should form one cluster with mutual TLS, use their own names, and be the worker's contacts")]
    public void The_nodes_should_be_one_cluster()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var tls = Certificates(folder)
            .WithFallback("""akka.consensus { group-key = "from the environment", operator-secret = "from the environment" }""");
        foreach (var (name, service) in _file.Nodes)
        {
            var file = HoconSource.Read(service.OnHost(service.ValuesOf("--config").Single()));
            var given = new HoconResolver(file, service.Environment.GetValueOrDefault).Resolve().WithFallback(tls);
            var settings = NodeSettings.Load(id: null, [], Path.Combine(folder, name), Config.Empty, flags: given).Config;

            Assert.Equal((name, name), (settings.GetString("akka.consensus.name"), service.Hostname));
            Assert.Equal(name, settings.GetString("akka.remote.dot-netty.tcp.public-hostname"));
            Assert.Equal(_file.Nodes.Keys, settings.GetStringList("akka.consensus.peers"));
            Assert.Equal(_file.Nodes.Count, settings.GetInt("akka.consensus.voters"));
        }

        Assert.Equal(_file.Nodes.Keys, _file.Services["worker"].Environment[AccessOptions.Variable].Split(','));
        Directory.Delete(folder, recursive: true);
    }

    [Theory(DisplayName = "Only the nodes should have the secrets, and they should not start without them")]
    [InlineData(GroupKey.Variable)]
    [InlineData(LockClientSettings.OperatorSecretVariable)]
    public void The_nodes_should_have_the_key(string variable)
    {
        Assert.Equal(_file.Nodes.Keys, _file.Services.Where(s => s.Value.Environment.ContainsKey(variable)).Select(s => s.Key));
        Assert.All(_file.Nodes.Values, n => Assert.StartsWith($"${{{variable}:?", n.Environment[variable], StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Each node should have its own journal volume, and each service a read-only certificate folder")]
    public void Each_node_should_have_a_volume_of_its_own()
    {
        var data = _file.Nodes.Values.Select(n => n.Mounts[n.ValuesOf("--data").Single()]).ToList();

        Assert.Equal(_file.Volumes.Keys.Order(), data.Order());
        Assert.Equal(data.Distinct(), data);
        Assert.All(_file.Nodes.Values, n => Assert.Contains($"VOLUME {n.ValuesOf("--data").Single()}", Dockerfile.Split('\n')));
        foreach (var (name, service) in _file.Services)
        {
            var files = CertificateVariables.Select(variable => service.OnHost(service.Environment[variable]));
            Assert.All(files, f => Assert.Equal(Path.Combine(Repository.Root, "certificates", name), Path.GetDirectoryName(f)));
            Assert.All(service.Volumes.Where(v => v.StartsWith('.')), v => Assert.EndsWith(":ro", v, StringComparison.Ordinal));
        }
    }

    [Fact(DisplayName = "Each service should restart after a crash, and have enough time to stop and to report its health")]
    public void Each_service_should_have_the_time_that_it_needs()
    {
        Assert.All(_file.Services.Values, s => Assert.Equal("unless-stopped", s.Restart));
        Assert.All(_file.Services.Values, s => Assert.True(Seconds(s.StopGracePeriod) > TimeSpan.FromSeconds(5))); // a node takes up to 3 s
        Assert.All(_file.Nodes.Values, s => Assert.True(Seconds(s.Healthcheck!.Timeout) > ClusterQuery.Patience));
    }

    [Fact(DisplayName = "A worker should start whichever node is down, because it waits for the lock and not for specific nodes")]
    public void A_worker_should_start_whichever_node_is_lost()
    {
        var worker = _file.Services["worker"];

        Assert.Null(worker.DependsOn);
        Assert.NotEmpty(worker.ValuesOf("--wait"));
        Assert.Equal(_file.Nodes.Count, worker.Environment[AccessOptions.Variable].Split(',').Length);
    }

    [Fact(DisplayName = "The image should run the tool directly as an unprivileged user, and copy only files that exist")]
    public void The_image_should_run_the_tool_itself()
    {
        var lines = Dockerfile.Split('\n');

        Assert.Equal(["USER app"], lines.Where(l => l.StartsWith("USER", StringComparison.Ordinal)));
        Assert.Contains("STOPSIGNAL SIGTERM", lines);
        Assert.Contains("""ENTRYPOINT ["akka-consensus"]""", lines);
        var copied = lines.Where(l => l.StartsWith("COPY ", StringComparison.Ordinal) && !l.Contains("--from", StringComparison.Ordinal))
            .SelectMany(l => l.Split(' ')[1..^1]).ToList();
        Assert.NotEmpty(copied);
        Assert.All(copied, c => Assert.True(Path.Exists(Path.Combine(Repository.Root, c)), c));
        var kept = File.ReadAllLines(Path.Combine(Repository.Root, _file.Services["worker"].Build.Dockerfile + ".dockerignore"));
        Assert.Superset(copied.Select(c => $"!{c}").ToHashSet(), kept.ToHashSet());
    }

    private static TimeSpan Seconds(string text) => TimeSpan.FromSeconds(int.Parse(text.TrimEnd('s'), CultureInfo.InvariantCulture));

    private static void AssertUnderstood(string service, IReadOnlyList<string> arguments)
    {
        var parsed = CommandTree.Build().Parse(arguments);

        Assert.True(parsed.Action is not ParseErrorAction && parsed.UnmatchedTokens.Count == 0,
            $"{service}: {string.Join(' ', arguments)}: {string.Join("; ", parsed.Errors.Select(e => e.Message))}");
    }

    private static Config Certificates(string folder)
    {
        using var authority = new TestAuthority("authority");
        using var certificate = authority.Issue("node");
        using var key = certificate.GetECDsaPrivateKey()!;
        return ConfigurationFactory.ParseString($$"""
            akka.consensus.tls {
              certificate = {{Write("certificate.pem", certificate.ExportCertificatePem())}}
              key = {{Write("key.pem", key.ExportPkcs8PrivateKeyPem())}}
              authority = {{Write("authority.pem", authority.Certificate.ExportCertificatePem())}}
            }
            """);

        string Write(string name, string text)
        {
            var path = Path.Combine(folder, name);
            File.WriteAllText(path, text);
            return SettingValues.Quoted(path);
        }
    }
}
