using System.Runtime.InteropServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Feeds;

/// <summary>
/// Who follows which names. Finding those of a name, adding one and removing one cost the same however many there are. Not thread-safe.
/// </summary>
internal sealed class Subscribers<T>
{
    // The selection is computed again from all topics at most this often because some have left. Until then it is only too wide.
    private static readonly TimeSpan NarrowingInterval = TimeSpan.FromSeconds(1);

    // No set is empty.
    private readonly Dictionary<string, HashSet<T>> _ofName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, HashSet<T>> _ofPrefix = new(StringComparer.Ordinal);

    // How many keys of _ofPrefix have each length.
    private readonly Dictionary<int, int> _prefixLengths = [];

    // Both cover all topics, and may cover some that have left. _common is null if both must be computed again.
    private Topic? _common;
    private NameFilter _filter = new(0);

    private int _added;
    private int _sizedFor;
    private bool _isTooWide;
    private TimeSpan _builtAt;

    public bool IsEmpty => Count == 0;

    public IEnumerable<T> All => _ofName.Values.Concat(_ofPrefix.Values).SelectMany(set => set);

    private int Count => _ofName.Count + _ofPrefix.Count;

    public void Add(Topic topic, T subscriber)
    {
        ref var set = ref CollectionsMarshal.GetValueRefOrAddDefault(TableOf(topic), topic.Name, out var isKnown);
        (set ??= []).Add(subscriber);
        if (isKnown)
            return;
        if (topic.IsPrefix)
            _prefixLengths[topic.Name.Length] = _prefixLengths.GetValueOrDefault(topic.Name.Length) + 1;
        if (_common is null || ++_added > _sizedFor)
            _common = null;
        else
            Cover(topic);
    }

    public void Remove(Topic topic, T subscriber)
    {
        var table = TableOf(topic);
        if (!table.TryGetValue(topic.Name, out var set) || !set.Remove(subscriber) || set.Count > 0)
            return;
        table.Remove(topic.Name);
        if (topic.IsPrefix && --_prefixLengths[topic.Name.Length] == 0)
            _prefixLengths.Remove(topic.Name.Length);
        _isTooWide = true;
    }

    /// <summary>Makes the next selection leave out the topics that have left, however recently it was computed.</summary>
    public void Narrow() => _common = null;

    /// <summary>Those who follow a name, or a prefix of it.</summary>
    public IEnumerable<T> Of(string name)
    {
        var found = _ofName.GetValueOrDefault(name) ?? Enumerable.Empty<T>();
        var prefixes = _ofPrefix.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var length in _prefixLengths.Keys)
        {
            if (length <= name.Length && prefixes.TryGetValue(name.AsSpan(0, length), out var set))
                found = found.Concat(set);
        }

        return found;
    }

    /// <summary>A selection that has all names that somebody follows. There must be a subscriber.</summary>
    public Selection Select(TimeSpan now)
    {
        if (_common is null || (_isTooWide && now - _builtAt >= NarrowingInterval))
            Build(now);
        var common = _common!.Value;
        if (Count == 1 && !_isTooWide)
            return new Selection(common);
        if (Count <= NameFilter.MaxNames)
            return new Selection(common, new Value(_filter.Bytes));

        // A query for events has no prefix of its own.
        var coarse = new NameFilter(1);
        coarse.Add(common.Name, isPrefix: true);
        return new Selection(common, new Value(coarse.Bytes));
    }

    private Dictionary<string, HashSet<T>> TableOf(Topic topic) => topic.IsPrefix ? _ofPrefix : _ofName;

    private void Build(TimeSpan now)
    {
        (_common, _filter, _added, _sizedFor, _isTooWide, _builtAt) = (null, new NameFilter(Count), Count, 2 * Count, false, now);
        foreach (var name in _ofName.Keys)
            Cover(new Topic(name, IsPrefix: false));
        foreach (var prefix in _ofPrefix.Keys)
            Cover(new Topic(prefix, IsPrefix: true));
    }

    private void Cover(Topic topic)
    {
        _filter.Add(topic.Name, topic.IsPrefix);
        if (_common is not { Name: var common })
        {
            _common = topic;
            return;
        }

        // Half of a surrogate pair cannot be sent.
        var length = common.AsSpan().CommonPrefixLength(topic.Name);
        if (length > 0 && char.IsHighSurrogate(common[length - 1]))
            length--;
        _common = new Topic(common[..length], IsPrefix: true);
    }
}
