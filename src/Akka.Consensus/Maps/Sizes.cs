using System.Text;

namespace Akka.Consensus.Maps;

/// <summary>
/// How many bytes the parts of a map take when they are saved or sent, at most. The limit and the history depend on these numbers, so a
/// change needs a new version of the state machine.
/// </summary>
internal static class Sizes
{
    /// <summary>A saved map without entries.</summary>
    public const int Empty = 10;

    /// <summary>The entries of one answer. The changes of any one command fit.</summary>
    public const int Page = MapLimits.MaxCommandBytes;

    // Tags, lengths, and a version below 2^56.
    private const int PerEntry = 20;
    private const int PerSession = 10;

    /// <summary>An entry; 0 for null. It does not depend on the version, so that a value of the same length never adds bytes.</summary>
    public static int Of(Entry? entry) =>
        entry is null ? 0 : PerEntry + Encoding.UTF8.GetByteCount(entry.Key) + entry.Value.Length + (entry.HasSession ? PerSession : 0);
}
