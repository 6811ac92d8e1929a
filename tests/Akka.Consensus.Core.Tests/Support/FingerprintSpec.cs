using System.Text;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Support;

/// <summary>Fingerprints are stored, and compared between versions: they must stay FNV-1a of the little-endian bytes.</summary>
public sealed class FingerprintSpec
{
    [Theory]
    [InlineData(0, "")]
    [InlineData(-1, "orders/42")]
    [InlineData(uint.MaxValue, "\u00ff\u0100")]
    [InlineData(1L << 32, "\U0001F512")]
    public void A_fingerprint_should_be_that_of_its_bytes(long number, string text)
    {
        var fingerprint = Fingerprint.Empty;
        byte[] bytes = [.. BitConverter.GetBytes(number), .. BitConverter.GetBytes((long)text.Length), .. Encoding.Unicode.GetBytes(text)];

        fingerprint.Add(number);
        fingerprint.Add(text);

        Assert.Equal(bytes.Aggregate(14695981039346656037, (hash, octet) => unchecked((hash ^ octet) * 1099511628211)), fingerprint.Value);
    }
}
