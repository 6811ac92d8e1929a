using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>A value that Paxos can choose: a sequence of bytes. Immutable. Values with the same bytes are equal.</summary>
internal sealed class Value : IEquatable<Value>
{
    private readonly byte[] _bytes;

    /// <summary>Creates a value from a copy of the bytes.</summary>
    public Value(ReadOnlySpan<byte> bytes) => _bytes = bytes.ToArray();

    private Value(byte[] bytes) => _bytes = bytes;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes;

    /// <summary>The number of bytes.</summary>
    public int Length => _bytes.Length;

    /// <summary>Creates a value without a copy. The array must never be modified again.</summary>
    public static Value Wrap(byte[] bytes) => new(bytes);

    /// <summary>Creates a value from a text, as UTF-8.</summary>
    public static Value Of(string text) => new(Encoding.UTF8.GetBytes(text));

    public bool Equals(Value? other) => other is not null && _bytes.AsSpan().SequenceEqual(other._bytes);

    public override bool Equals(object? obj) => Equals(obj as Value);

    public override int GetHashCode()
    {
        var fingerprint = Fingerprint.Empty;
        fingerprint.Add(_bytes.AsSpan());
        return fingerprint.Value.GetHashCode();
    }

    /// <summary>The bytes, decoded as UTF-8.</summary>
    public override string ToString() => Encoding.UTF8.GetString(_bytes);
}
