namespace Akka.Consensus.Hosting;

/// <summary>Options of mutual TLS. A null property keeps the HOCON setting below <c>akka.consensus.tls</c>.</summary>
/// <remarks>In place of a file's path, a property may have its content: PEM text, or the file in base64.</remarks>
public sealed class ConsensusTlsOptions
{
    /// <summary>This process's certificate file, PEM or PKCS#12. It enables TLS; addresses then begin with <c>akka.ssl.tcp</c>.</summary>
    public string? Certificate { get; set; }

    /// <summary>The private key file, PEM, unless the certificate file contains the key.</summary>
    public string? Key { get; set; }

    /// <summary>The password of the key or of the PKCS#12 file.</summary>
    public string? Password { get; set; }

    /// <summary>The file of the certificate authority (CA). Only certificates that it issued are accepted.</summary>
    public string? Authority { get; set; }

    /// <summary>Whether a node's certificate must match the host name or IP address used to connect to it.</summary>
    public bool? CheckName { get; set; }

    /// <summary>If not empty, the peer's certificate must have one of these names.</summary>
    public IReadOnlyList<string>? AllowedNames { get; set; }
}
