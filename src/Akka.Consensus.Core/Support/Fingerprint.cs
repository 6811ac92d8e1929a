namespace Akka.Consensus.Core.Support;

/// <summary>
/// A running 64-bit FNV-1a hash. The same content gives the same value in every process. It detects mistakes, not attacks.
/// </summary>
internal record struct Fingerprint(ulong Value)
{
    private const ulong Prime = 1099511628211;

    // A zero byte only multiplies by the prime. Most characters and numbers end in such bytes, which are added in one step.
    private const ulong PrimeSquared = unchecked(Prime * Prime);
    private const ulong PrimeToTheFourth = unchecked(PrimeSquared * PrimeSquared);

    /// <summary>The fingerprint of no content.</summary>
    public static Fingerprint Empty => new(14695981039346656037);

    /// <summary>Adds a number.</summary>
    public void Add(long number)
    {
        var bits = number >> 32 == 0 ? 32 : 64;
        for (var shift = 0; shift < bits; shift += 8)
            Value = With(Value, unchecked((byte)(number >> shift)));
        if (bits == 32)
            Value = unchecked(Value * PrimeToTheFourth);
    }

    /// <summary>Adds a text with its length, so that adjacent texts cannot be confused.</summary>
    public void Add(string text)
    {
        Add(text.Length);
        var hash = Value;
        foreach (var unit in text)
            hash = unchecked(unit <= byte.MaxValue ? (hash ^ unit) * PrimeSquared : With(With(hash, (byte)unit), (byte)(unit >> 8)));
        Value = hash;
    }

    /// <summary>Adds bytes with their length.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        Add(bytes.Length);
        AddPiece(bytes);
    }

    /// <summary>Adds bytes without their length.</summary>
    public void AddPiece(ReadOnlySpan<byte> bytes)
    {
        var hash = Value;
        foreach (var octet in bytes)
            hash = With(hash, octet);
        Value = hash;
    }

    private static ulong With(ulong hash, byte octet) => unchecked((hash ^ octet) * Prime);
}
