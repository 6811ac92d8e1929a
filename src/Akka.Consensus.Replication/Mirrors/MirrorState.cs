using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Replication.Mirrors;

/// <summary>One report of a mirror. A key without a readable value is present, and reading its value throws. Immutable.</summary>
/// <remarks>
/// A key keeps its last readable value only where every mirror that shows a value shows the same one: this mirror has seen each change
/// since that value, and each of them changed no other key, so that ignoring it splits no transaction.
/// </remarks>
internal sealed class MirrorState<T> : IReadOnlyDictionary<string, T>
{
    private readonly ImmutableSortedDictionary<string, Slot> _slots;
    private readonly Func<MapEntry<ReadOnlyMemory<byte>>, T> _read;

    /// <summary>An empty state.</summary>
    /// <param name="read">Deserializes a value, or throws.</param>
    public MirrorState(Func<MapEntry<ReadOnlyMemory<byte>>, T> read)
        : this(ImmutableSortedDictionary.Create<string, Slot>(StringComparer.Ordinal), read)
    {
    }

    private MirrorState(ImmutableSortedDictionary<string, Slot> slots, Func<MapEntry<ReadOnlyMemory<byte>>, T> read) =>
        (_slots, _read) = (slots, read);

    public int Count => _slots.Count;

    public IEnumerable<string> Keys => _slots.Keys;

    public IEnumerable<T> Values => _slots.Values.Select(ValueOf);

    public T this[string key] => ValueOf(_slots[key]);

    public bool ContainsKey(string key) => _slots.ContainsKey(key);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out T value)
    {
        var isPresent = _slots.TryGetValue(key, out var slot);
        value = isPresent ? ValueOf(slot!) : default;
        return isPresent;
    }

    public IEnumerator<KeyValuePair<string, T>> GetEnumerator() =>
        _slots.Select(slot => KeyValuePair.Create(slot.Key, ValueOf(slot.Value))).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The state after a change, or after a report that has all keys.</summary>
    /// <param name="change">The report.</param>
    /// <param name="unreadable">Gets each key whose new value cannot be deserialized; null to throw instead.</param>
    public MirrorState<T> After(MapChange<ReadOnlyMemory<byte>> change, Action<string, Exception>? unreadable)
    {
        var isChange = change.Kind == MapChangeKind.Changed;
        var slots = (isChange ? _slots : _slots.Clear()).ToBuilder();
        slots.RemoveRange(change.Removed);
        foreach (var entry in change.Written)
        {
            try
            {
                slots[entry.Key] = new Slot(_read(entry), hasValue: true, unreadable: null);
            }
            catch (Exception failure) when (unreadable is not null && !ProcessFailure.Is(failure))
            {
                var former = _slots.GetValueOrDefault(entry.Key);
                var keepsValue = isChange ? change is { Written.Count: 1, Removed.Count: 0 } : former?.Unreadable?.Version == entry.Version;
                slots[entry.Key] = keepsValue && former is not null
                    ? new Slot(former.Value, former.HasValue, entry)
                    : new Slot(default, hasValue: false, entry);
                unreadable(entry.Key, failure);
            }
        }

        return new(slots.ToImmutable(), _read);
    }

    // Deserializing again gives each caller an exception of its own.
    private T ValueOf(Slot slot) => slot.HasValue ? slot.Value! : _read(slot.Unreadable!.Value);

    // No record, because the dictionary ignores a write of an equal value, and the application defines the equality of its values.
    private sealed class Slot(T? value, bool hasValue, MapEntry<ReadOnlyMemory<byte>>? unreadable)
    {
        /// <summary>The last readable value.</summary>
        public T? Value => value;

        public bool HasValue => hasValue;

        /// <summary>The key's present entry, if that cannot be deserialized.</summary>
        public MapEntry<ReadOnlyMemory<byte>>? Unreadable => unreadable;
    }
}
