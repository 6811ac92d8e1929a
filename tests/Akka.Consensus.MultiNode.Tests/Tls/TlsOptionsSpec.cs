using System.CommandLine;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Tls;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>How TLS settings from options, environment variables and a node's file are combined.</summary>
public sealed class TlsOptionsSpec : IDisposable
{
    private static readonly Config NoFile = Configuration.Config.Empty;

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;

    public TlsOptionsSpec()
    {
        using var authority = new TestAuthority("authority");
        using var own = authority.Issue("own");
        File.WriteAllText(PathOf("authority.pem"), authority.Certificate.ExportCertificatePem());
        File.WriteAllText(PathOf("own.pem"), $"{own.ExportCertificatePem()}\n{own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        File.WriteAllText(PathOf("own-without-key.pem"), own.ExportCertificatePem());
        File.WriteAllText(PathOf("empty.pem"), "\n");
    }

    /// <summary>Every combination of the source of the certificates and the source of check-name.</summary>
    public static TheoryData<string, string> Places
    {
        get
        {
            var all = new TheoryData<string, string>();
            foreach (var files in new[] { "option", "variable", "file" })
            {
                foreach (var check in new[] { "option", "variable", "file", "nobody" })
                    all.Add(files, check);
            }

            return all;
        }
    }

    [Theory(DisplayName = "Names should be checked if an option, a variable or a file enables it, wherever the certificates are set")]
    [MemberData(nameof(Places))]
    public void Names_should_be_checked_if_anybody_says_so(string files, string check)
    {
        var (own, authority) = (PathOf("own.pem"), PathOf("authority.pem"));
        var (arguments, variables) = (new List<string>(), new Dictionary<string, string>());
        if (files == "option")
            arguments.AddRange(["--certificate", own, "--authority", authority]);
        if (check == "option")
            arguments.Add("--check-name");
        if (files == "variable")
            (variables["AKKA_CONSENSUS_CERTIFICATE"], variables["AKKA_CONSENSUS_AUTHORITY"]) = (own, authority);
        if (check == "variable")
            variables["AKKA_CONSENSUS_CHECK_NAME"] = "on";
        var file = ConfigurationFactory.ParseString($$"""
            akka.consensus.tls {
              {{(files == "file" ? $"certificate = {Quoted(own)}, authority = {Quoted(authority)}" : "")}}
              {{(check == "file" ? "check-name = on" : "")}}
            }
            """);

        var settings = TlsSettings.Create(HoconFiles.Stack(Choose(arguments, file, variables).Tls, file))!;

        Assert.Equal((own, authority, check != "nobody"), (settings.Certificate, settings.Authority, settings.ChecksName));
    }

    [Fact(DisplayName = "check-name should be refused without certificates, or with a value other than on or off")]
    public void To_check_names_without_certificates_should_be_refused()
    {
        var unsure = new Dictionary<string, string> { ["AKKA_CONSENSUS_CHECK_NAME"] = "sure" };

        var nobody = Assert.Throws<CliException>(() => Choose(["--check-name"], NoFile, []));
        var neither = Assert.Throws<CliException>(() => Choose(["--certificate", PathOf("own.pem")], NoFile, unsure));

        Assert.Contains("--certificate", nobody.Message, StringComparison.Ordinal);
        Assert.Contains("on or off", neither.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A certificate error should name the option or variable that the user set")]
    [InlineData("own.pem", null, null, "--authority is not set", "AKKA_CONSENSUS_AUTHORITY is not set")]
    [InlineData(null, null, "authority.pem", "--certificate is not set", "AKKA_CONSENSUS_CERTIFICATE is not set")]
    [InlineData("own-without-key.pem", null, "authority.pem", "Set --key", "Set AKKA_CONSENSUS_KEY")]
    [InlineData("own-without-key.pem", "missing.pem", "authority.pem", "(--key)", "(AKKA_CONSENSUS_KEY)")]
    [InlineData("missing.pem", null, "authority.pem", "(--certificate)", "(AKKA_CONSENSUS_CERTIFICATE)")]
    [InlineData("own.pem", null, "own-without-key.pem", "(--authority)", "(AKKA_CONSENSUS_AUTHORITY)")]
    [InlineData("own-without-key.pem", "empty.pem", "authority.pem", "(--key) is empty", "(AKKA_CONSENSUS_KEY) is empty")]
    [InlineData("own-without-key.pem", "authority.pem", "authority.pem", "(--key) has no", "(AKKA_CONSENSUS_KEY) has no")]
    [InlineData("empty.pem", null, "authority.pem", "(--certificate) is empty", "(AKKA_CONSENSUS_CERTIFICATE) is empty")]
    [InlineData("own.pem", null, "empty.pem", "(--authority) is empty", "(AKKA_CONSENSUS_AUTHORITY) is empty")]
    public void What_is_wrong_should_be_said_by_its_name(
        string? certificate, string? key, string? authority, string byOption, string byVariable)
    {
        var given = new[] { ("certificate", certificate), ("key", key), ("authority", authority) }.Where(g => g.Item2 is not null).ToList();

        AssertSaid(byOption, Choose([.. given.SelectMany(g => new[] { $"--{g.Item1}", PathOf(g.Item2!) })], NoFile, []));
        AssertSaid(byVariable, Choose([], NoFile,
            given.ToDictionary(g => $"AKKA_CONSENSUS_{g.Item1.ToUpperInvariant()}", g => PathOf(g.Item2!))));
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task Certificates_should_work_for_a_user_without_a_home_directory()
    {
        string[] homeless = ["--map-user=1000680000", "env", "-u", "HOME", $"{ClusterQuery.TimeoutVariable}=1s", Tool.Executable];

        var ended = await Tool.EndAsync(Tool.Start("unshare",
            [.. homeless, "health", "--certificate", PathOf("own.pem"), "--authority", PathOf("authority.pem")],
            contacts: $"127.0.0.1:{FreePorts.Take(1)}"));

        Assert.True(ended.ExitCode == ExitCodes.Unavailable, $"{ended}");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static void AssertSaid(string word, (Config Tls, Func<string, string> NameOf) chosen)
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => TlsSettings.RequireUsable(chosen.Tls, chosen.NameOf));

        Assert.Contains(word, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("akka.consensus", refusal.Message, StringComparison.Ordinal);
    }

    private static (Config Tls, Func<string, string> NameOf) Choose(
        IReadOnlyList<string> arguments, Config file, Dictionary<string, string> variables)
    {
        var (command, options) = (new Command("any"), new TlsOptions());
        options.AddTo(command);
        return TlsOptions.Choose(options.Given(command.Parse(arguments)), file, variables.GetValueOrDefault);
    }

    private string PathOf(string file) => Path.Combine(_folder, file);
}
