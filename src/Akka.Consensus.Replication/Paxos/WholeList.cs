using Akka.Consensus.Maps;

namespace Akka.Consensus.Replication.Paxos;

/// <summary>Reads all keys with a prefix as they were at one version, however many pages they fill.</summary>
/// <remarks>
/// After each page, the earlier ones are brought to its version with the map's history. So the history has to last only for one page,
/// and a busy writer does not make the list start again.
/// </remarks>
internal static class WholeList
{
    /// <param name="prefix">The prefix.</param>
    /// <param name="ask">Sends a linearizable query.</param>
    /// <returns>Null if the history has a gap, because the map was deleted or changes faster than this process reads.</returns>
    public static async Task<MapPage<ReadOnlyMemory<byte>>?> TryReadAsync(string prefix, Func<MapQuery, Task<MapAnswer>> ask)
    {
        var (entries, lastKey, version) = (new SortedDictionary<string, Entry>(StringComparer.Ordinal), "", (long?)null);
        while (true)
        {
            var listed = await ask(new() { Kind = MapQuery.Types.Kind.List, Key = prefix, AfterKey = lastKey, Count = int.MaxValue })
                .ConfigureAwait(false);
            for (version ??= listed.Position; version < listed.Position;)
            {
                var changes = await ask(new() { Kind = MapQuery.Types.Kind.ChangesOfPrefix, Key = prefix, AfterVersion = version.Value })
                    .ConfigureAwait(false);
                if (changes.Page is null || changes.Position < listed.Position)
                    return null;
                foreach (var change in changes.Page.Entries.Where(change => change.Version <= listed.Position))
                    Apply(change);
                version = Math.Min(changes.Page.UpTo, listed.Position);
            }

            if (version > listed.Position)
                return null;
            foreach (var entry in listed.Page.Entries)
                Apply(entry);
            if (listed.Page.IsLast)
                return new([.. entries.Values.Select(EntryOf)], listed.Position, Next: null);
            lastKey = listed.Page.Entries[^1].Key;
        }

        void Apply(Entry change)
        {
            if (change.IsRemoved)
                entries.Remove(change.Key);
            else
                entries[change.Key] = change;
        }
    }

    public static MapEntry<ReadOnlyMemory<byte>> EntryOf(Entry entry) => new(entry.Key, entry.Value.Memory, entry.Version);
}
