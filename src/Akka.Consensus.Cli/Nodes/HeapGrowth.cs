using System.Runtime;

namespace Akka.Consensus.Cli;

/// <summary>
/// Starts background collections earlier than .NET does. Log entries live long enough to reach the oldest generation, which .NET lets
/// double before it collects it. <c>GCConserveMemory</c> would limit that too, but it compacts, which pauses a leader with a large state.
/// </summary>
/// <remarks>Only for the tool's own process: an application decides about its garbage collector.</remarks>
internal static class HeapGrowth
{
    private const long MinGrowth = 32 * 1024 * 1024;

    // A collection takes time in proportion to the live objects, so the growth between two must do so too.
    private const int LiveBytesPerGrowth = 6;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Limits the growth until the result is disposed.</summary>
    /// <returns>Null if background collections are turned off, because each collection would then pause the node.</returns>
    public static IDisposable? Limit() =>
        GCSettings.LatencyMode == GCLatencyMode.Batch ? null : new Timer(_ => CollectIfGrown(), null, Interval, Interval);

    private static void CollectIfGrown()
    {
        var (background, blocking) = (GC.GetGCMemoryInfo(GCKind.Background), GC.GetGCMemoryInfo(GCKind.FullBlocking));
        var live = (background.Index > blocking.Index ? background : blocking).PromotedBytes;
        var last = GC.GetGCMemoryInfo();
        if (last.Generation < GC.MaxGeneration
            && last.HeapSizeBytes - last.FragmentedBytes - live > Math.Max(MinGrowth, live / LiveBytesPerGrowth))
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
    }
}
