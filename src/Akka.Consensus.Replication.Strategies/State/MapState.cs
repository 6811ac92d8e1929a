using System.Collections.Immutable;
using Akka.Consensus.Maps;

namespace Akka.Consensus.Replication.State;

/// <summary>The keys of a map with their values and versions, for the strategies with a master or with atomic commit. Immutable.</summary>
internal sealed class MapState
{
    /// <summary>A map without keys.</summary>
    public static readonly MapState Empty = new(ImmutableSortedDictionary.Create<string, Entry>(StringComparer.Ordinal), 0);

    private MapState(ImmutableSortedDictionary<string, Entry> values, long position) => (Values, Position) = (values, position);

    /// <summary>The version of the last write. If one node at a time assigns the versions, they tell how far a copy is.</summary>
    public long Position { get; }

    /// <summary>
    /// The last write of each key. A removal stays here: atomic commit derives the key's next version from it, and a former master lists
    /// it as discarded.
    /// </summary>
    public ImmutableSortedDictionary<string, Entry> Values { get; }

    /// <summary>The version of a key; 0 if it is absent.</summary>
    public long VersionOf(string key) => Values.GetValueOrDefault(key) is { IsRemoved: false } entry ? entry.Version : 0;

    /// <summary>Finds a read of a command whose version is not the present one; null if there is none.</summary>
    public MapResult? FindConflict(MapCommand command) => command.FindConflict(VersionOf);

    /// <summary>Writes values, and removes keys.</summary>
    /// <param name="writes">The writes.</param>
    /// <param name="version">Their version: higher than those of the keys before.</param>
    public MapState Apply(IEnumerable<MapWrite> writes, long version) =>
        new(Values.SetItems(writes.Select(w => KeyValuePair.Create(w.Key, w.ToEntry(version)))), Math.Max(Position, version));

    /// <summary>Answers a query.</summary>
    public MapAnswer Find(string key) => Values.GetValueOrDefault(key) switch
    {
        null => new MapAnswer { Position = Position },
        { IsRemoved: true } removal => new MapAnswer { RemovedAt = removal.Version, Position = Position },
        var entry => new MapAnswer { Value = entry.Value, Version = entry.Version, Position = Position },
    };

    /// <summary>The whole state. Equal states give equal bytes.</summary>
    public SavedMap Save() => new() { Position = Position, Entries = { Values.Values } };

    /// <summary>The state that was saved.</summary>
    public static MapState Restore(SavedMap saved) => Of(saved.Entries, saved.Position);

    /// <summary>The state with these entries.</summary>
    public static MapState Of(IEnumerable<Entry> entries, long position) =>
        new(Empty.Values.SetItems(entries.Select(e => KeyValuePair.Create(e.Key, e))), position);
}
