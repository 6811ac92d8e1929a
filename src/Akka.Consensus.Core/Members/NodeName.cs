using System.Globalization;

namespace Akka.Consensus.Core.Members;

/// <summary>
/// A node's name outlives its disk, and its id does not. The id of an incarnation is the name, a tilde and eight random hex digits. Any
/// other id is its own name.
/// </summary>
internal static class NodeName
{
    /// <summary>The largest number of characters.</summary>
    public const int MaxLength = NodeId.MaxLength - SuffixLength;

    /// <summary>Stands between the name and the incarnation.</summary>
    public const char Separator = '~';

    private const int SuffixLength = 9;

    /// <summary>Orders nodes as a StatefulSet numbers them: pod-2 before pod-10.</summary>
    public static Comparer<NodeId> Order { get; } = Comparer<NodeId>.Create((left, right) =>
        Of(left).Length.CompareTo(Of(right).Length) is not 0 and var byLength ? byLength : left.CompareTo(right));

    /// <summary>The id of a new incarnation.</summary>
    public static NodeId Incarnation(string name, uint random) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{name}{Separator}{random:x8}"));

    /// <summary>Whether an id was made by <see cref="Incarnation"/>.</summary>
    public static bool IsIncarnation(NodeId id) => id.Value.Length > SuffixLength && id.Value[^SuffixLength] == Separator
        && id.Value[^(SuffixLength - 1)..].All(char.IsAsciiHexDigitLower);

    /// <summary>Whether two ids are different incarnations of one name.</summary>
    public static bool AreNamesakes(NodeId one, NodeId other) => one != other && Of(one) == Of(other);

    /// <summary>The name of a node.</summary>
    public static string Of(NodeId id) => IsIncarnation(id) ? id.Value[..^SuffixLength] : id.Value;
}
