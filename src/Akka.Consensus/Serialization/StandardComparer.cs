using System.Text.Json;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Serialization;

/// <summary>A comparer of strings that is the same in every process. Its names are stored, so they must never change.</summary>
/// <param name="Name">Its name in JSON.</param>
/// <param name="Comparer">The comparer.</param>
/// <param name="IsSorting">Whether its collection is sorted, which an interface does not show.</param>
internal sealed record StandardComparer(string Name, StringComparer Comparer, bool IsSorting)
{
    // A hashed collection is ordinal by default.
    private static readonly StandardComparer[] All =
    [
        new("OrdinalIgnoreCase", StringComparer.OrdinalIgnoreCase, IsSorting: false),
        new("InvariantCulture", StringComparer.InvariantCulture, IsSorting: false),
        new("InvariantCultureIgnoreCase", StringComparer.InvariantCultureIgnoreCase, IsSorting: false),
        new("SortedOrdinal", StringComparer.Ordinal, IsSorting: true),
        new("SortedOrdinalIgnoreCase", StringComparer.OrdinalIgnoreCase, IsSorting: true),
        new("SortedInvariantCulture", StringComparer.InvariantCulture, IsSorting: true),
        new("SortedInvariantCultureIgnoreCase", StringComparer.InvariantCultureIgnoreCase, IsSorting: true),
    ];

    /// <summary>Null if a collection has the default comparer, or one that is not among these.</summary>
    public static StandardComparer? Of(object collection) =>
        CollectionComparison.FindComparer(collection) is (StringComparer used, var isSorting)
            ? Array.Find(All, standard => standard.IsSorting == isSorting && standard.Comparer.Equals(used))
            : null;

    /// <exception cref="JsonException">No comparer has the name.</exception>
    public static StandardComparer Named(string? name) => Array.Find(All, standard => standard.Name == name)
        ?? throw new JsonException("The collection does not begin with the name of a known comparer.");
}
