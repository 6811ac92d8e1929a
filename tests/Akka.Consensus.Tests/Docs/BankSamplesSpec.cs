using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Tests.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's bank on the manual's production setup: hardened, with TLS, a group key and PostgreSQL.</summary>
[Trait("Tier", "gate")]
[Collection(Postgres.PostgresSpecs.Name)]
public sealed class BankSamplesSpec(Postgres.PostgresServer server) : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-");
    private readonly string _database = server.CreateDatabase();
    private readonly int _port = FreePorts.Take(3);
    private IHost[] _hosts = [];

    public async Task InitializeAsync()
    {
        WriteCertificates();
        _hosts = [.. Enumerable.Range(0, 3).Select(Build)];
        await Task.WhenAll(_hosts.Select(host => host.StartAsync()));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => LocalGroup.AbortAsync(host.System())));
        Array.ForEach(_hosts, host => host.Dispose());

        // The shutdown of an aborted system continues in the background, and may write a session file to the former path.
        _folder.MoveTo($"{_folder}-ended");
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_bank_should_transfer_once_and_read_consistently()
    {
        var first = _hosts[0].System();
        await ExecuteAsync(first, salary => salary.EnlistEntity(AccountsOf(first), "ada", new Samples.Deposit(50)));

        foreach (var system in _hosts.Select(host => host.System()))
        {
            Assert.Equal("ada has 10 left", await Samples.TransferAsync(system, "first", default));
            Assert.Equal("refused: account ada has only 10", await Samples.TransferAsync(system, "second", default));
            Assert.Equal(50, await Samples.AuditAsync(system, AccountsOf(system), default));
            Assert.Empty(ParticipantProblems.Of(system).Degrading);
        }

        var found = await AtomicCommit.Get(first).FindOutcomeAsync("first", AccountsOf(first), "bob", Patience);
        Assert.Equal(40, Assert.IsType<Committed>(found).ResultOf<Samples.Balance>("bob").Amount);
        Assert.Null(await AtomicCommit.Get(first).FindOutcomeAsync("third", AccountsOf(first), "bob", Patience));
        await UntilAsync(() => server.Execute(_database, "SELECT count(*) FROM snapshot") is > 0L);
        await CollectFeesAsync(first);
    }

    private static IActorRef AccountsOf(ActorSystem system) => ActorRegistry.For(system).Get<Samples.Account>();

    private static async Task<Committed> ExecuteAsync(ActorSystem system, Action<IAtomicTransaction> enlist)
    {
        var transaction = AtomicCommit.Get(system).Begin();
        enlist(transaction);
        return Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
    }

    // Two accounts pay at the same time, and each audit among their payments must see all the money.
    private static async Task CollectFeesAsync(ActorSystem system)
    {
        var (accounts, revenue) = (AccountsOf(system), system.ActorOf(Props.Create<Samples.Revenue>()));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async order =>
        {
            await ExecuteAsync(system, payment =>
            {
                payment.EnlistEntity(accounts, order % 2 == 0 ? "ada" : "bob", new Samples.Deposit(-1));
                payment.Enlist(revenue, new Samples.Fee((uint)order, 1));
            });
            var read = await ExecuteAsync(system, audit =>
            {
                audit.EnlistEntity(accounts, "ada", new Samples.GetBalance());
                audit.EnlistEntity(accounts, "bob", new Samples.GetBalance());
                audit.Enlist(revenue, new Samples.GetBalance());
            });
            Assert.Equal(50, Enumerable.Range(0, 3).Sum(index => read.ResultOf<Samples.Balance>(index).Amount));
        }));
        Assert.Equal(30, await Samples.AuditAsync(system, accounts, default));
    }

    private IHost Build(int node)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        string[] settings =
        [
            $"Name=shop-{node}", $"DataDirectory={_folder}/{node}",
            $"Peers={string.Join(',', Enumerable.Range(_port, 3).Select(port => $"127.0.0.1:{port}"))}", "SessionTimeToLive=1m",
            $"Tls:Certificate={_folder}/tls.crt", $"Tls:Key={_folder}/tls.key", $"Tls:Authority={_folder}/ca.crt",
            "GroupKey=the key of this test group", "OperatorSecret=the secret of this test group",
            $"WitnessDirectory={_folder}/witness",
        ];
        var shown = DocsSpec.Page("docs/start/production.md").Split("```json")[1].Split("```")[0];
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(shown)));
        builder.Configuration.AddCommandLine(["PublicHostName=127.0.0.1", .. settings.Select(setting => $"Consensus:{setting}")]);
        Samples.Production(builder.Services, builder.Configuration);
        var host = builder.Build();
        var akka = host.Services.GetRequiredService<AkkaConfigurationBuilder>();
        Samples.AddBank(akka, server.ConnectionTo(_database));
        akka.AddHocon($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_port + node}} }
              coordinated-shutdown.run-by-actor-system-terminate = off
              consensus.transactions.snapshot-interval = 4
            }
            """, HoconAddMode.Prepend);
        return host;
    }

    private void WriteCertificates()
    {
        using ECDsa caKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ca", caKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var ca = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.Create(ca, ca.NotBefore, ca.NotAfter, [1]);
        File.WriteAllText($"{_folder}/ca.crt", ca.ExportCertificatePem());
        File.WriteAllText($"{_folder}/tls.crt", certificate.ExportCertificatePem());
        File.WriteAllText($"{_folder}/tls.key", key.ExportPkcs8PrivateKeyPem());
    }
}
