using System.Buffers;

namespace Akka.Consensus.Core.Locks;

/// <summary>What the locks with one prefix have done.</summary>
/// <param name="Prefix">The prefix; empty for all for which there was no room.</param>
/// <param name="Acquires">The grants.</param>
/// <param name="Waits">The waits that have ended, with a grant or without.</param>
/// <param name="Waited">The sum of those waits.</param>
/// <param name="Held">The sum of the holds that have ended.</param>
/// <param name="Losses">The holds that were lost or taken away.</param>
internal readonly record struct PrefixCount(string Prefix, long Acquires, long Waits, TimeSpan Waited, TimeSpan Held, long Losses)
{
    public int Size => WireSize.Of(5, Prefix);

    public PrefixCount Plus(in PrefixCount other) =>
        new(Prefix, Acquires + other.Acquires, Waits + other.Waits, Sum(Waited, other.Waited), Sum(Held, other.Held),
            Losses + other.Losses);

    // A million locks that were held for a year do not fit.
    private static TimeSpan Sum(TimeSpan a, TimeSpan b) => new(Math.Min(Command.MaxNumber, a.Ticks + b.Ticks));
}

/// <summary>Counts by prefix over the last minutes, in bounded memory. Only for display. Not thread-safe.</summary>
internal sealed class PrefixCounts
{
    public const int Minutes = 5;
    public const int MaxPrefixes = 256;

    private const int MaxPrefixLength = 64;

    private static readonly SearchValues<char> Ends = SearchValues.Create("/:0123456789");

    private readonly Queue<(long Minute, Dictionary<string, PrefixCount> Counts)> _minutes = new();
    private Dictionary<string, PrefixCount> _present = [];
    private long _minute = long.MinValue;
    private TimeSpan? _first;

    /// <summary>A name up to and with its first slash or colon, or up to its first digit: <c>orders/</c>, <c>job-</c>.</summary>
    public static ReadOnlySpan<char> PrefixOf(string name)
    {
        var end = name.Length == 0 ? -1 : name.AsSpan(1).IndexOfAny(Ends);
        var length = Math.Min(MaxPrefixLength, end < 0 ? name.Length : char.IsAsciiDigit(name[end + 1]) ? end + 1 : end + 2);
        return name.AsSpan(0, length > 0 && char.IsHighSurrogate(name[length - 1]) ? length - 1 : length);
    }

    public void Add(TimeSpan now, string name, in PrefixCount count)
    {
        if (MinuteOf(now) != _minute)
            BeginMinute(now);
        var lookup = _present.GetAlternateLookup<ReadOnlySpan<char>>();
        if (!lookup.TryGetValue(PrefixOf(name), out var sum))
        {
            var prefix = _present.Count < MaxPrefixes ? PrefixOf(name).ToString() : "";
            sum = _present.GetValueOrDefault(prefix) with { Prefix = prefix };
        }

        _present[sum.Prefix] = sum.Plus(count);
    }

    /// <summary>The sums, and the time that they cover.</summary>
    public (IEnumerable<PrefixCount> Counts, TimeSpan Window) Read(TimeSpan now)
    {
        var oldest = MinuteOf(now) - Minutes + 1;
        var counts = _minutes.Where(m => m.Minute >= oldest).SelectMany(m => m.Counts.Values).GroupBy(c => c.Prefix)
            .Select(same => same.Aggregate((sum, count) => sum.Plus(count)));
        return (counts, now - TimeSpan.FromTicks(Math.Max((_first ?? now).Ticks, oldest * TimeSpan.TicksPerMinute)));
    }

    private static long MinuteOf(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMinute;

    private void BeginMinute(TimeSpan now)
    {
        (_minute, _present, _first) = (MinuteOf(now), [], _first ?? now);
        _minutes.Enqueue((_minute, _present));
        if (_minutes.Count > Minutes)
            _minutes.Dequeue();
    }
}
