namespace Akka.Consensus.Core.Support;

/// <summary>
/// Splits items into messages that fit into a frame of the transport. The transport drops a larger message, and every retry of it.
/// </summary>
internal static class Pieces
{
    /// <summary>
    /// How many bytes of items go into one message. A single item may be larger. Even with the largest item and its other fields, a message
    /// stays below the usual remote frame size of 128,000 bytes.
    /// </summary>
    public const int MaxBytes = 64 * 1024;

    /// <summary>The pieces, in order.</summary>
    /// <param name="items">The items to send.</param>
    /// <param name="sizeOf">The largest size of an item in a message, in bytes.</param>
    /// <param name="maxBytes">The largest size of a piece, in bytes. A single item may be larger.</param>
    /// <param name="maxItems">The largest number of items in a piece.</param>
    public static IEnumerable<IReadOnlyList<T>> Of<T>(IEnumerable<T> items, Func<T, int> sizeOf, int maxBytes = MaxBytes,
        int maxItems = int.MaxValue)
    {
        var piece = new List<T>();
        var bytes = 0;
        foreach (var item in items)
        {
            var size = sizeOf(item);
            if (piece.Count == maxItems || (piece.Count > 0 && bytes + size > maxBytes))
            {
                yield return piece;
                piece = [];
                bytes = 0;
            }

            piece.Add(item);
            bytes += size;
        }

        if (piece.Count > 0)
            yield return piece;
    }
}
