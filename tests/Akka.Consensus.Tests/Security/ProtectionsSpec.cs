using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>A voter does not start with a protection that is missing, ignored, hidden or weak.</summary>
public sealed class ProtectionsSpec : TestBed
{
    private const string Secret = "a secret of this test only";
    private const string Tls = "tls.certificate = a.pem, tls.authority = b.pem";

    [Theory]
    [InlineData("name = a", "without mutual TLS")]
    [InlineData("node-id = a, members = [a]", "without mutual TLS")]
    [InlineData($"in-database = on, {Tls}, operator-secret = X", "without a group key")]
    [InlineData($"in-database = on, {Tls}, group-key = X", "without an operator secret")]
    public async Task An_open_voter_should_be_refused_before_it_writes_anything(string settings, string reason)
    {
        using var host = Create(akka => akka.WithRemoting("0.0.0.0", 0, "127.0.0.1").AddHocon(Ours(settings), HoconAddMode.Append)
            .WithSqlPersistence($"Data Source={Folder}/shop.db", "SQLite.MS").WithConsensus(options => options.DataDirectory = Folder));

        Assert.Matches($"{reason}.*AllowPlaintext", await RefusalAsync(host));
        Assert.Empty(Directory.GetFileSystemEntries(Folder));
    }

    [Fact]
    public void An_open_voter_without_a_host_should_be_refused()
    {
        var system = StartSystem("shop", Consensus.Identify(Ours($"node-id = a, members = [a], data-dir = {Quoted(Folder)}")
            .WithFallback(BaseConfig($"{Silent}akka.remote.dot-netty.tcp.hostname = 0.0.0.0"))));

        Assert.Matches("without mutual TLS", Assert.Throws<ConsensusConfigurationException>(() => Consensus.Get(system)).Message);
    }

    [Theory]
    [InlineData("node-id = a, members = [a], allow-plaintext = on")]
    [InlineData("")]
    public void A_client_or_a_voter_on_a_private_network_should_need_no_TLS(string settings) => Assert.Equal("0.0.0.0",
        TestHost.ConfigurationOf(akka => akka.WithRemoting("0.0.0.0", 0, "127.0.0.1").WithClustering().WithConsensus()
            .AddHocon(Ours(settings), HoconAddMode.Append)).GetString("akka.remote.dot-netty.tcp.hostname"));

    [Theory]
    [InlineData("operator-secret = sesame", "operator-secret has fewer than 16 characters")]
    [InlineData("group-key = off", "group-key has fewer than 16 characters")]
    [InlineData("group-key = X, accepted-group-key = old", "accepted-group-key has fewer than 16 characters")]
    [InlineData("operator-secret = \"${THE_SECRET_OF_THE_OPERATORS}\"", "placeholder")]
    [InlineData("accepted-group-key = X", "has no effect without a group-key")]
    public async Task A_secret_that_protects_nothing_should_be_refused(string setting, string problem)
    {
        using var host = Create(akka => Vote(akka).AddHocon(Ours(setting), HoconAddMode.Append));

        Assert.Contains(problem, await RefusalAsync(host), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("operator-secret = X", "operator-secret = \"\"")]
    [InlineData("group-key = X", "group-key = \"\"")]
    [InlineData("tls.certificate = a.pem", "tls.certificate = \"\"")]
    [InlineData($"{Tls}, tls.allowed-names = [a]", "tls.allowed-names = []")]
    public async Task An_empty_setting_should_not_hide_a_protection(string lower, string upper)
    {
        using var host = Create(akka => Vote(akka).AddHocon(Ours(upper), HoconAddMode.Prepend).AddHocon(Ours(lower), HoconAddMode.Append));

        Assert.Contains($"{upper.Split(' ')[0]} is empty, which hides", await RefusalAsync(host), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("OperatorSecret", Secret)]
    [InlineData("OperatorSecret", Secret, null)]
    [InlineData("GroupKey", Secret)]
    [InlineData("NodeId", "a")]
    [InlineData("Join", "true")]
    [InlineData("Tls:CheckName", "true")]
    public async Task An_empty_variable_should_not_hide_the_value_of_a_file(string key, string value, string? empty = "")
    {
        using var host = CreateWithSection([("NodeId", "a"), (key, value)], [(key, empty)]);

        Assert.Contains($"Votes:{key} is empty, which hides", await RefusalAsync(host), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_empty_entry_that_hides_no_protection_should_be_accepted()
    {
        var host = CreateWithSection(
            [("NodeId", "a"), ("GroupKey", ""), ("OperatorSecret", ""), ("AllowPlaintext", "true"), ("Name", "b")],
            [("Name", ""), ("OperatorSecret", Secret), ("AllowPlaintext", "")]);

        await StartHostAsync(host);

        Assert.Equal(Secret, host.System().Settings.Config.GetString("akka.consensus.operator-secret"));
    }

    [Theory]
    [InlineData("Consensus:OperatorSecret")]
    [InlineData("Consensus:GroupKey")]
    [InlineData("Consensus:Tls:Certificate")]
    [InlineData("Akka:Consensus:Operator-Secret")]
    public async Task A_protection_in_a_section_that_is_not_read_should_be_refused(string key)
    {
        using var host = Create(akka => Vote(akka), builder => builder.Configuration[key] = Secret);

        Assert.Contains($"{key} has no effect", await RefusalAsync(host), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Consensus__Tls__Certificate", "a.pem", "", true)]
    [InlineData("AKKA__CONSENSUS__GROUP_KEY", Secret, "", true)]
    [InlineData("AKKA_CONSENSUS_OPERATOR_SECRET", "", "", true)]
    [InlineData("AKKA_CONSENSUS_OPERATOR_SECRET", "", "operator-secret = X", false)]
    [InlineData("Consensus__OperatorSecret", Secret, "operator-secret = X", false)]
    [InlineData("AKKA_CONSENSUS_CERTIFICATE", "for-the-cli.pem", "", false)]
    [InlineData("Consensus__GroupKey", "", "allow-plaintext = on", true)]
    [InlineData("Billing__Consensus__GroupKey", Secret, "", false)]
    [InlineData("KAFKA_GROUP_KEY", Secret, "", false)]
    public void A_variable_that_supplies_no_protection_should_be_refused(string name, string value, string settings, bool isRefused)
    {
        var failure = Record.Exception(() => Protections.RefuseIgnored(Ours(settings), "variable", [new(name, value)]));

        Assert.Equal(isRefused ? typeof(ConsensusConfigurationException) : null, failure?.GetType());
    }

    [Fact]
    public async Task Development_mode_should_ignore_the_settings_of_production()
    {
        var host = Create(akka => akka.WithRemoting("0.0.0.0", 4053).WithConsensusForDevelopment(),
            builder => builder.Configuration["Consensus:Tls:Certificate"] = "/tls/tls.crt");

        await StartHostAsync(host);

        Assert.Equal("127.0.0.1", Cluster.Cluster.Get(host.System()).SelfAddress.Host);
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Prod")]
    [InlineData("Staging")]
    public async Task Development_mode_should_give_no_lock_in_a_deployment_even_before_the_host_starts(string environment)
    {
        using var host = Create(akka => akka.WithConsensusForDevelopment(), builder => builder.Environment.EnvironmentName = environment);

        Assert.Throws<ConsensusConfigurationException>(host.Services.GetRequiredService<IReplicatedLocks>);
        Assert.Matches($"environment {environment}.*DOTNET_ENVIRONMENT.*Voters = 1", await RefusalAsync(host));
    }

    private static Config Ours(string settings) =>
        $"akka.consensus {{ {settings.Replace("= X", $"= \"{Secret}\"", StringComparison.Ordinal)} }}";

    private static async Task<string> RefusalAsync(IHost host) =>
        (await Assert.ThrowsAsync<ConsensusConfigurationException>(() => host.StartAsync())).Message;

    private static IHost Create(Action<AkkaConfigurationBuilder> configure, Action<HostApplicationBuilder>? host = null) =>
        TestHost.Build(builder =>
        {
            host?.Invoke(builder);
            builder.Services.AddShop(akka =>
                configure(akka.WithRemoting("127.0.0.1", 0).WithClustering().AddHocon(Silent + AbruptEnd, HoconAddMode.Prepend)));
        });

    private AkkaConfigurationBuilder Vote(AkkaConfigurationBuilder akka) =>
        akka.WithConsensus(new ConsensusOptions { NodeId = "a", Members = ["a"], DataDirectory = Folder });

    private IHost CreateWithSection(params (string Key, string? Value)[][] sources)
    {
        IConfiguration? section = null;
        return Create(akka => akka.WithConsensus(section!, o => (o.Members, o.DataDirectory) = (["a"], Folder)), builder =>
        {
            foreach (var source in sources)
                builder.Configuration.AddInMemoryCollection(source.Distinct().ToDictionary(e => $"Votes:{e.Key}", e => e.Value));
            section = builder.Configuration.GetSection("Votes");
        });
    }
}
