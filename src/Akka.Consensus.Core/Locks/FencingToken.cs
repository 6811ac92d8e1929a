using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// A number that rises with each grant of any lock of the group. Only a re-entrant grant repeats the owner's token. A resource should
/// refuse a token lower than one that it has seen. Then a client that has lost its lock, and does not know it yet, can do no harm.
/// </summary>
/// <param name="Value">The epoch in the upper 16 bits, the number of the grant in the lower 48. Never 0.</param>
public readonly record struct FencingToken(long Value) : IComparable<FencingToken>, IParsable<FencingToken>
{
    private const int NumberBits = 48;

    /// <summary>Usually 0 or 1. Only a restore or a recovery raises it.</summary>
    public int Epoch => (int)(Value >> NumberBits);

    /// <summary>Rises with each grant of an epoch. It is at least the log index of the grant, and may jump.</summary>
    public long Number => Value & ((1L << NumberBits) - 1);

    /// <summary>Creates the token of a grant.</summary>
    public static FencingToken Of(int epoch, long number) => new(((long)epoch << NumberBits) | number);

    /// <summary>Reads what <see cref="ToString"/> wrote: decimal digits only.</summary>
    /// <param name="s">The text.</param>
    /// <param name="provider">Ignored: the text is the same in every culture.</param>
    /// <exception cref="FormatException">The text is not a token.</exception>
    public static FencingToken Parse(string s, IFormatProvider? provider = null)
    {
        ArgumentNullException.ThrowIfNull(s);
        return TryParse(s, provider, out var token)
            ? token : throw new FormatException("A fencing token must be a decimal number of at most 63 bits, without a sign.");
    }

    /// <summary>Reads what <see cref="ToString"/> wrote. False if the text is not a token.</summary>
    public static bool TryParse([NotNullWhen(true)] string? s, out FencingToken result) => TryParse(s, provider: null, out result);

    /// <inheritdoc cref="TryParse(string, out FencingToken)"/>
    public static bool TryParse([NotNullWhen(true)] string? s, IFormatProvider? provider, out FencingToken result)
    {
        var isToken = long.TryParse(s, NumberStyles.None, CultureInfo.InvariantCulture, out var value);
        result = new FencingToken(value);
        return isToken;
    }

    /// <inheritdoc/>
    public int CompareTo(FencingToken other) => Value.CompareTo(other.Value);

    /// <summary>Order of tokens.</summary>
    public static bool operator <(FencingToken left, FencingToken right) => left.Value < right.Value;

    /// <summary>Order of tokens.</summary>
    public static bool operator >(FencingToken left, FencingToken right) => left.Value > right.Value;

    /// <summary>Order of tokens.</summary>
    public static bool operator <=(FencingToken left, FencingToken right) => left.Value <= right.Value;

    /// <summary>Order of tokens.</summary>
    public static bool operator >=(FencingToken left, FencingToken right) => left.Value >= right.Value;

    /// <summary>The value as a decimal number. A larger number is newer.</summary>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
