using System.Collections.Immutable;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.State;

/// <summary>The keys of a map with their values and versions. All strategies use it. Immutable.</summary>
internal sealed class MapState
{
    /// <summary>A map without keys.</summary>
    public static readonly MapState Empty = new(ImmutableSortedDictionary.Create<string, MapValue>(StringComparer.Ordinal), 0);

    private MapState(ImmutableSortedDictionary<string, MapValue> values, long position) => (Values, Position) = (values, position);

    /// <summary>The version of the last write. If one node at a time assigns the versions, they tell how far a copy is.</summary>
    public long Position { get; }

    /// <summary>The values.</summary>
    public ImmutableSortedDictionary<string, MapValue> Values { get; }

    /// <summary>The value of a key.</summary>
    public MapValue this[string key] => Values.GetValueOrDefault(key);

    /// <summary>Finds a read of a command whose version is not the present one; null if there is none.</summary>
    public MapResult? FindConflict(MapCommand command)
    {
        foreach (var read in command.Reads)
        {
            if (this[read.Key].Version is var present && present != read.Version)
                return new MapResult { Version = present, Conflict = read.Key };
        }

        return null;
    }

    /// <summary>Writes values.</summary>
    /// <param name="writes">The values.</param>
    /// <param name="version">Their version: higher than those of the keys before.</param>
    public MapState Apply(IEnumerable<MapWrite> writes, long version) =>
        new(Values.SetItems(writes.Select(w => KeyValuePair.Create(w.Key, new MapValue(w.Value.Memory, version)))),
            Math.Max(Position, version));

    /// <summary>Carries out a command if there is no conflict. The position counts the writes.</summary>
    public (MapState Next, MapResult Result) Run(MapCommand command)
    {
        if (FindConflict(command) is { } conflict)
            return (this, conflict);
        var next = command.Writes.Count == 0 ? this : Apply(command.Writes, Position + 1);
        return (next, new MapResult { IsWritten = true, Version = next.Position });
    }

    /// <summary>Answers a query.</summary>
    public MapAnswer Find(string key)
    {
        var found = this[key];
        return new MapAnswer { Value = Bytes.Wrap(found.Value), Version = found.Version, Position = Position };
    }

    /// <summary>The whole state. Equal states give equal bytes.</summary>
    public SavedMap Save()
    {
        var saved = new SavedMap { Position = Position };
        saved.Entries.AddRange(Values.Select(v => Bytes.EntryOf(v.Key, v.Value)));
        return saved;
    }

    /// <summary>The state that was saved.</summary>
    public static MapState Restore(SavedMap saved) => Of(saved.Entries, saved.Position);

    /// <summary>The state with these entries.</summary>
    public static MapState Of(IEnumerable<Entry> entries, long position) =>
        new(Empty.Values.SetItems(entries.Select(e => KeyValuePair.Create(e.Key, new MapValue(e.Value.Memory, e.Version)))), position);
}
