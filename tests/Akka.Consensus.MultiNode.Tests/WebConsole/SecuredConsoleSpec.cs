using System.Net;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.MultiNode.Tests.Tls;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using Xunit.Abstractions;
using static Akka.Consensus.MultiNode.Tests.Docs.Replicas;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>The consoles of the application and of the CLI, for a group with mutual TLS and an operator secret.</summary>
[Trait("Tier", "gate")]
public sealed class SecuredConsoleSpec(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Secret = "the operator secret of this group";
    private const string Variable = "AKKA_CONSENSUS_OPERATOR_SECRET";

    private readonly Docs.Replicas _replicas = new(output);
    private readonly int _port = FreePorts.Take(1);
    private WebApplication _app = null!;

    private IReplicatedLocks Locks => _app.Services.GetRequiredService<IReplicatedLocks>();

    public async Task InitializeAsync()
    {
        using var authority = new TestAuthority("authority");
        await File.WriteAllTextAsync(FileOf("authority"), authority.Certificate.ExportCertificatePem());
        foreach (var name in (string[])["replica", "operator"])
        {
            using var issued = authority.Issue(name, host: "127.0.0.1");
            using var key = issued.GetECDsaPrivateKey()!;
            await File.WriteAllLinesAsync(FileOf(name), [issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        }

        _app = _replicas.Build((services, section) => services.AddConsensus(ConsensusDatabase.Sqlite, _replicas.Sqlite, section),
            $"{Section}:Port={_port}", $"{Section}:RequestTimeout=00:01:00", $"{Section}:OperatorSecret={Secret}",
            $"{Section}:Tls:Certificate={FileOf("replica")}", $"{Section}:Tls:Authority={FileOf("authority")}");
        await _app.StartAsync();
    }

    public Task DisposeAsync() => _replicas.StopAsync();

    [Fact]
    public async Task Both_consoles_should_show_each_page_and_act_only_with_the_secret()
    {
        await using var cli = StartCli(Secret);
        await using var own = await ConsoleSite.StartAsync(_app.Services.GetRequiredService<ActorSystem>());
        await using var outside = await ConsoleSite.OpenAsync(cli);

        foreach (var site in (ConsoleSite[])[own, outside])
        {
            var held = await Locks.Get("orders").AcquireAsync(Patience);
            var release = $"take-away?name=orders&token={held.Token}";
            foreach (var page in (string[])["", "cluster", "sessions", "transactions", "schedules", "lock?name=orders", release])
                Assert.DoesNotContain(Secret, (await site.UntilShownAsync(page, page == release ? "Operator secret" : "Read from")).Text);

            Assert.Equal(HttpStatusCode.Forbidden, (await site.ConfirmAsync(release)).Status);
            Assert.Equal(HttpStatusCode.Forbidden, (await site.ConfirmAsync(release, secret: "a guess")).Status);
            Assert.Single((await Locks.DescribeAsync("orders")).Holders);
            Assert.Contains("was force-released", (await site.ConfirmAsync(release, Secret)).Text, StringComparison.Ordinal);
            await UntilAsync(() => held.Lost.IsCancellationRequested);
        }
    }

    [Fact]
    public async Task A_console_without_the_secret_should_say_what_it_lacks()
    {
        await using var cli = StartCli(secret: "");
        await using var site = await ConsoleSite.OpenAsync(cli);
        var held = await Locks.Get("orders").AcquireAsync(Patience);
        await site.UntilShownAsync("locks", "orders");

        var refused = await site.ConfirmAsync($"take-away?name=orders&token={held.Token}");

        Assert.Equal(HttpStatusCode.Forbidden, refused.Status);
        Assert.Contains(Variable, refused.Text, StringComparison.Ordinal);
        Assert.Single((await Locks.DescribeAsync("orders")).Holders);
    }

    private LoggedProcess StartCli(string secret) => LoggedProcess.Start("env", $"{Variable}={secret}",
        Tool.LongTimeout, Tool.Executable, "console", "--contact", $"127.0.0.1:{_port}", "--certificate", FileOf("operator"),
        "--authority", FileOf("authority"));

    private string FileOf(string name) => Path.Combine(_replicas.Folder.FullName, $"{name}.pem");
}
