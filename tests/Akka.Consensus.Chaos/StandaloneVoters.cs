using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Consensus.Chaos;

/// <summary>Voters that are processes of the CLI, as the chart and Compose run them.</summary>
internal static class StandaloneVoters
{
    public const string Certificate = "node.pem";
    public const string Authority = "ca.pem";

    private const string Settings = "voter.conf";

    public static string Cli =>
        Path.Combine(AppContext.BaseDirectory, "../../../../../src/Akka.Consensus.Cli/bin/Release/net11.0/akka-consensus");

    public static string[] CommandOf(int voter) =>
    [
        Cli, "node", "--name", $"node-{voter}", "--data", $"node-{voter}", "--config", Settings, "--listen", PlaceOf(voter),
        "--peers", string.Join(',', Enumerable.Range(0, Layout.Voters).Select(PlaceOf)),
        "--bootstrap-nodes", string.Join(',', Enumerable.Range(0, Layout.Voters).Select(index => $"node-{index}")),
    ];

    /// <summary>Writes their settings, and a certificate that all processes share.</summary>
    public static void Prepare(string folder)
    {
        using ECDsa rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256), key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=chaos", rootKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        using var root = request.CreateSelfSigned(DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddYears(1));
        using var leaf = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256).Create(root, root.NotBefore, root.NotAfter, [1]);
        File.WriteAllText(Path.Combine(folder, Authority), root.ExportCertificatePem());
        File.WriteAllLines(Path.Combine(folder, Certificate), [leaf.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        File.WriteAllText(Path.Combine(folder, Settings), $$"""
            akka.consensus.group-key = "{{Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}}"
            akka.consensus.tls { certificate = "{{Certificate}}", authority = "{{Authority}}" }
            """);
    }

    private static string PlaceOf(int voter) => $"{Layout.HostOf(voter)}:{Layout.Port}";
}
