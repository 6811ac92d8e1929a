using System.Buffers;
using System.Collections.Concurrent;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Names;

namespace Akka.Consensus.Locks;

/// <summary>Sorts locks into a bounded number of kinds, for the tags of metrics. Thread-safe.</summary>
internal sealed class LockKinds
{
    public const int MaxPrefixes = 32;

    private const int MaxPrefixLength = 32;
    private const string Other = "other";

    // Without digits and punctuation, so that ids and addresses neither use up the kinds nor reach a monitoring system.
    private static readonly SearchValues<char> OfWords = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_.");

    private readonly ConcurrentDictionary<string, bool> _prefixes = new(StringComparer.Ordinal);
    private readonly Lock _adding = new();
    private int _count;

    /// <summary>The library's word for one of its own locks, or else the first word of the name with its slash or colon.</summary>
    public string Of(string name) => LockNames.ReservedPrefixOf(name) switch
    {
        LeaseName.Prefix => "lease",
        ElectionName.Prefix => "election",
        PartitionName.Prefix => "partition",
        ScheduleName.Prefix => "schedule",
        ClusterLocks.Prefix => "cluster",
        _ => name.AsSpan().IndexOfAnyExcept(OfWords) is > 0 and < MaxPrefixLength and var end && name[end] is '/' or ':'
            ? Admit(name.AsSpan(0, end + 1))
            : Other,
    };

    private string Admit(ReadOnlySpan<char> prefix)
    {
        if (_prefixes.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(prefix, out var known, out _))
            return known;
        var added = prefix.ToString();
        lock (_adding)
        {
            if (_count < MaxPrefixes && _prefixes.TryAdd(added, true))
                _count++;
            return _prefixes.ContainsKey(added) ? added : Other;
        }
    }
}
