using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Hosting;
using Manual;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Akka.Consensus.Tests.Docs;

/// <summary>Three nodes with the manual's transactions on its production setup: hardened, with TLS, a group key and PostgreSQL.</summary>
public sealed class ManualCluster(Postgres.PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();
    private NpgsqlDataSource _source = null!;

    public object? Execute(string sql) => server.Execute(_database, sql);

    public ValueTask<NpgsqlConnection> ConnectAsync() => _source.OpenConnectionAsync();

    public override async Task InitializeAsync()
    {
        WriteCertificates(Folder);
        _source = NpgsqlDataSource.Create(server.ConnectionTo(_database));
        await using (var db = new Samples.ShopDb(new DbContextOptionsBuilder<Samples.ShopDb>().UseNpgsql(_source).Options))
            await db.Database.EnsureCreatedAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(Build).Select(StartHostAsync));
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _source.DisposeAsync();
    }

    private IHost Build(int node)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        string[] settings =
        [
            $"Name=shop-{node}", $"DataDirectory={Folder}/{node}",
            $"Peers={string.Join(',', Enumerable.Range(FirstPort, 3).Select(port => $"127.0.0.1:{port}"))}", "SessionTimeToLive=1m",
            .. Protections(Folder),
            $"WitnessDirectory={Folder}/witness",
        ];
        builder.Configuration.AddJsonStream(SettingsOf("docs/start/production.md"));
        builder.Configuration.AddCommandLine(["PublicHostName=127.0.0.1", .. settings.Select(setting => $"Consensus:{setting}")]);
        Samples.Production(builder.Services, builder.Configuration);

        // The builder of Akka exists only after the services are complete, so each of these samples is called for one half at a time.
        AddSamples(builder.Services, new AkkaConfigurationBuilder(new ServiceCollection(), "unused"));
        var host = builder.Build();
        var akka = host.Services.GetRequiredService<AkkaConfigurationBuilder>();
        Samples.AddBank(akka, server.ConnectionTo(_database));
        AddSamples(new ServiceCollection(), akka);
        akka.AddHocon($$"""
            akka {
              loglevel = OFF
              stdout-loglevel = OFF
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{FirstPort + node}} }
              consensus.transactions.snapshot-interval = 4
            }
            """, HoconAddMode.Prepend);
        return host;
    }

    private void AddSamples(IServiceCollection services, AkkaConfigurationBuilder akka)
    {
        Samples.AddBookings(services, akka);
        Samples.AddInvoiceHandler(services, akka, _source);
    }

    public static Stream SettingsOf(string page) =>
        new MemoryStream(Encoding.UTF8.GetBytes(DocsSpec.Page(page).Split("```json")[1].Split("```")[0]));

    public static string[] Protections(string folder) =>
    [
        $"Tls:Certificate={folder}/tls.crt", $"Tls:Key={folder}/tls.key", $"Tls:Authority={folder}/ca.crt",
        "GroupKey=the key of this test group", "OperatorSecret=the secret of this test group",
    ];

    public static void WriteCertificates(string folder)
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
        File.WriteAllText($"{folder}/ca.crt", ca.ExportCertificatePem());
        File.WriteAllText($"{folder}/tls.crt", certificate.ExportCertificatePem());
        File.WriteAllText($"{folder}/tls.key", key.ExportPkcs8PrivateKeyPem());
    }
}
