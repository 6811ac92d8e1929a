namespace Akka.Consensus.Serialization;

/// <summary>
/// A link in the chain of the objects that this process's Akka serializers have read in part. Only the last link is kept, and those after
/// one that a running recovery holds. Thread-safe.
/// </summary>
internal sealed class PartialRead
{
    private static readonly Lock Gate = new();
    private static PartialRead _last = new();

    private volatile Entry? _next;

    public static PartialRead Last => Volatile.Read(ref _last);

    /// <summary>The next read; null if there has been none yet.</summary>
    public Entry? Next => _next;

    public static void Add(object value)
    {
        var link = new PartialRead();
        lock (Gate)
        {
            _last._next = new Entry(value, link);
            Volatile.Write(ref _last, link);
        }
    }

    internal sealed record Entry(object Value, PartialRead Link);
}
