using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>The id of a transaction. Never reuse an id.</summary>
public readonly record struct TransactionId(string Value) : IComparable<TransactionId>
{
    /// <summary>The maximum length, in characters.</summary>
    internal const int MaxLength = 128;

    /// <summary>Whether the id is valid: not empty, within <see cref="MaxLength"/>, and plain text.</summary>
    internal bool IsSound => Value.Length > 0 && PlainText.IsValid(Value, MaxLength);

    /// <inheritdoc/>
    public int CompareTo(TransactionId other) => string.CompareOrdinal(Value, other.Value);

    /// <summary>Compares two ids by ordinal string order.</summary>
    public static bool operator <(TransactionId left, TransactionId right) => left.CompareTo(right) < 0;

    /// <summary>Compares two ids by ordinal string order.</summary>
    public static bool operator >(TransactionId left, TransactionId right) => left.CompareTo(right) > 0;

    /// <summary>Compares two ids by ordinal string order.</summary>
    public static bool operator <=(TransactionId left, TransactionId right) => left.CompareTo(right) <= 0;

    /// <summary>Compares two ids by ordinal string order.</summary>
    public static bool operator >=(TransactionId left, TransactionId right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
