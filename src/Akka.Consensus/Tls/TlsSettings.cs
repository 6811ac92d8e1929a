using Akka.Configuration;

namespace Akka.Consensus.Tls;

/// <summary>The TLS settings. Immutable. In place of a file, each may have its content: see <see cref="Tls.CertificateSource"/>.</summary>
/// <param name="Certificate"><c>akka.consensus.tls.certificate</c>: the file with this process's own certificate.</param>
/// <param name="Key">
/// <c>akka.consensus.tls.key</c>: the file with its private key; empty if the certificate's file contains the key.
/// </param>
/// <param name="Password"><c>akka.consensus.tls.password</c>; empty if there is none.</param>
/// <param name="Authority"><c>akka.consensus.tls.authority</c>: the file with the authority's certificates.</param>
/// <param name="ChecksName"><c>akka.consensus.tls.check-name</c>.</param>
/// <param name="AllowedNames"><c>akka.consensus.tls.allowed-names</c>.</param>
internal sealed record TlsSettings(
    string Certificate, string Key, string Password, string Authority, bool ChecksName, IReadOnlyList<string> AllowedNames)
{
    /// <summary>The path of the configuration section.</summary>
    public const string Section = "akka.consensus.tls";

    /// <summary>Maps a setting's key to the name that its user knows, for error messages.</summary>
    public required Func<string, string> NameOf { get; init; }

    public CertificateSource CertificateSource => new(Certificate, NameOf("certificate"));

    public CertificateSource KeySource => new(Key, NameOf("key"));

    public CertificateSource AuthoritySource => new(Authority, NameOf("authority"));

    /// <summary>Reads all files, so that mistakes are reported before anything starts.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="nameOf">Maps a key to the name that its user knows; null to use its path.</param>
    /// <exception cref="ConsensusConfigurationException">A setting or file cannot be used. The message names it.</exception>
    public static void RequireUsable(Config system, Func<string, string>? nameOf = null)
    {
        if (Create(system, nameOf) is not { } settings)
            return;
        CertificateFiles.ReadOwn(settings).Dispose();
        _ = new CertificateCheck(settings);
    }

    /// <summary>Reads the section <c>akka.consensus.tls</c> of an ActorSystem's configuration.</summary>
    /// <param name="system">The ActorSystem's configuration.</param>
    /// <param name="nameOf">Maps a key to the name that its user knows; null to use its path.</param>
    /// <returns>Null if no certificate is configured: TLS is off then.</returns>
    /// <exception cref="ConsensusConfigurationException">The settings are incomplete.</exception>
    public static TlsSettings? Create(Config system, Func<string, string>? nameOf = null)
    {
        var settings = new TlsSettings(Text("certificate"), Text("key"), Text("password"), Text("authority"),
            system.GetSwitch($"{Section}.check-name"), [.. system.GetStringList($"{Section}.allowed-names", [])])
        {
            NameOf = nameOf ?? (key => $"{Section}.{key}"),
        };
        if (settings.Certificate.Length == 0)
        {
            return settings.Key.Length == 0 && settings.Authority.Length == 0 && settings.AllowedNames.Count == 0
                ? null
                : throw new ConsensusConfigurationException(
                    $"{settings.NameOf("certificate")} is not set: TLS needs a certificate for this process.");
        }

        return settings.Authority.Length > 0
            ? settings
            : throw new ConsensusConfigurationException(
                $"{settings.NameOf("authority")} is not set. Set it to the certificate file of the certificate authority (CA) to trust.");

        string Text(string key) => system.GetString($"{Section}.{key}", "");
    }
}
