using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>The configured id of a voter. Ids are compared by their character codes, so their order is the same on every host.</summary>
public readonly record struct NodeId(string Value) : IComparable<NodeId>
{
    /// <summary>The largest number of characters. The id is a part of every ballot.</summary>
    internal const int MaxLength = 128;

    /// <summary>Whether this is a valid id for a voter.</summary>
    internal bool IsSound => Value.Length > 0 && PlainText.IsValid(Value, MaxLength);

    /// <inheritdoc/>
    public int CompareTo(NodeId other) => string.CompareOrdinal(Value, other.Value);

    /// <summary>Order of ids.</summary>
    public static bool operator <(NodeId left, NodeId right) => left.CompareTo(right) < 0;

    /// <summary>Order of ids.</summary>
    public static bool operator >(NodeId left, NodeId right) => left.CompareTo(right) > 0;

    /// <summary>Order of ids.</summary>
    public static bool operator <=(NodeId left, NodeId right) => left.CompareTo(right) <= 0;

    /// <summary>Order of ids.</summary>
    public static bool operator >=(NodeId left, NodeId right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public override string ToString() => Value;
}
