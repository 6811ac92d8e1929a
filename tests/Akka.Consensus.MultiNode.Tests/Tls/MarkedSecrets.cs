using System.Security.Cryptography.X509Certificates;
using System.Text;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Tls;

/// <summary>A secret of each kind, and the search for any part of one.</summary>
internal sealed class MarkedSecrets
{
    private const int PartLength = 10;
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

    private readonly HashSet<string> _parts = new(StringComparer.OrdinalIgnoreCase);

    public MarkedSecrets(int seed)
    {
        var random = new Random(seed);
        using var authority = new TestAuthority("authority");
        using var own = authority.Issue("own");
        using var key = own.GetECDsaPrivateKey()!;
        (Authority, Certificate) = (authority.Certificate.ExportCertificatePem(), own.ExportCertificatePem());
        (Password, GroupKey, OperatorSecret) = (Mark(random.GetString(Letters, 24)), Generate(), Generate());
        Key = key.ExportPkcs8PrivateKeyPem();
        Pkcs12 = Mark(Convert.ToBase64String(own.Export(X509ContentType.Pkcs12, Password)));

        // The end of a key is its public part, which the certificate has too.
        Mark(Convert.ToBase64String(key.ExportPkcs8PrivateKey())[..96]);
        KeyInBase64 = Convert.ToBase64String(Encoding.ASCII.GetBytes(Key));
        Mark(KeyInBase64[40..170]);

        string Generate()
        {
            var bytes = new byte[32];
            random.NextBytes(bytes);
            return Mark(Convert.ToBase64String(bytes));
        }
    }

    public string Authority { get; }

    public string Certificate { get; }

    public string Key { get; }

    public string KeyInBase64 { get; }

    public string Pkcs12 { get; }

    public string Password { get; }

    public string GroupKey { get; }

    public string OperatorSecret { get; }

    /// <summary>The ways in which secret stores deliver PEM.</summary>
    public static IEnumerable<Func<string, string>> Deliveries =>
    [
        pem => pem, pem => pem.Replace("\n", "\r\n"), pem => pem.Replace("\n", @"\n"), pem => pem.Replace("\n", @"\\r\\n"),
        pem => pem.Replace('\n', ' '), pem => pem.Replace("\n", ""), pem => $" \n\"{pem}\"\n", pem => $"'{pem}'",
        pem => System.Text.Json.JsonSerializer.Serialize(pem), pem => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem)),
    ];

    /// <summary>The secrets whose form shows what they are.</summary>
    public IEnumerable<string> Recognizable =>
    [
        Key, Key.Replace("\n", @"\n"), Key[..150], $"{Certificate}\n{Key}", KeyInBase64, Pkcs12, GroupKey,
        $"Host=127.0.0.1;Password={Password}", $"postgres://shop:{Password}@127.0.0.1/shop",
    ];

    public void AssertAbsent(string text)
    {
        var at = Enumerable.Range(0, Math.Max(0, text.Length - PartLength + 1))
            .FirstOrDefault(index => _parts.Contains(text.Substring(index, PartLength)), -1);
        Assert.True(at < 0, at < 0 ? "" : $"A secret is shown: {text[Math.Max(0, at - 200)..(at + PartLength)]}");
    }

    private string Mark(string secret)
    {
        _parts.UnionWith(Enumerable.Range(0, secret.Length - PartLength + 1).Select(index => secret.Substring(index, PartLength)));
        return secret;
    }
}
