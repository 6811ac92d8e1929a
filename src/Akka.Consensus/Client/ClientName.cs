using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Akka.Consensus.Core;

namespace Akka.Consensus;

/// <summary>
/// Creates the secret and the id of a new client. The id consists of the machine's name, the process id and a digest of the secret.
/// </summary>
internal static class ClientName
{
    /// <summary>A unique id, and the secret that proves it.</summary>
    public static (ClientId Name, ClientSecret Secret) New()
    {
        Span<byte> bits = stackalloc byte[2 * sizeof(ulong)];
        RandomNumberGenerator.Fill(bits);
        var secret = new ClientSecret(BinaryPrimitives.ReadUInt64LittleEndian(bits),
            BinaryPrimitives.ReadUInt64LittleEndian(bits[sizeof(ulong)..]));
        return (ClientId.Of(string.Create(CultureInfo.InvariantCulture, $"{Environment.MachineName}/{Environment.ProcessId}"), secret),
            secret);
    }
}
