using System.Collections.Immutable;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Masters;

/// <summary>Sends entries to other copies, and again until they have stored them. Thread-safe.</summary>
internal sealed class Resending(MasterStore store, CopyClient client)
{
    private const int MaxBytesAtOnce = 16 * 1024;
    private const int MaxEntryBytes = 124_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    // The keys that a node may lack. A node is here while a task sends to it. Only keys are kept, so this is no larger than the map.
    private readonly Dictionary<string, HashSet<string>> _missing = new(StringComparer.Ordinal);
    private volatile bool _isStopped;

    /// <summary>Sends what was just written.</summary>
    public async Task SendAsync(string node, IReadOnlyList<MergedEntry> entries)
    {
        if (!await TrySendAsync(node, new MergedEntries { Entries = { entries } }).ConfigureAwait(false))
            await ResendAsync(node, entries.Select(e => e.Key)).ConfigureAwait(false);
    }

    /// <summary>Sends everything.</summary>
    public async Task SendAllAsync(string node) =>
        await ResendAsync(node, await store.ListKeysAsync().ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Sends nothing again any more.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>The discarded writes of all keys, in the order of keys and versions.</summary>
    public async Task<IEnumerable<Discarded>> ListDiscardedAsync(ImmutableArray<string> nodes)
    {
        var discarded = new List<Discarded>();
        await foreach (var value in store.ReadAllAsync().ConfigureAwait(false))
            discarded.AddRange(value.Discarded.Select(d => new Discarded { Entry = d, Node = nodes[MergedValue.NodeOf(d.Version)] }));
        return discarded.OrderBy(d => d.Entry.Key, StringComparer.Ordinal).ThenBy(d => d.Entry.Version);
    }

    private async Task ResendAsync(string node, IEnumerable<string> keys)
    {
        if (!Add(node, keys))
            return;
        while (Take(node) is { } missing)
        {
            var entries = new MergedEntries();
            foreach (var key in missing.TakeWhile(_ => !_isStopped))
            {
                // An entry that fits into no frame would hold up all others for ever. The next write of its key replaces it.
                var entry = (await store.GetAsync(key).ConfigureAwait(false)).Entry;
                var size = entry.CalculateSize();
                if (size > MaxEntryBytes)
                    continue;
                if (entries.CalculateSize() + size > MaxBytesAtOnce)
                {
                    await DeliverAsync(node, entries).ConfigureAwait(false);
                    entries = new MergedEntries();
                }

                entries.Entries.Add(entry);
            }

            await DeliverAsync(node, entries).ConfigureAwait(false);
        }
    }

    private async Task DeliverAsync(string node, MergedEntries entries)
    {
        while (entries.Entries.Count > 0 && !_isStopped && !await TrySendAsync(node, entries).ConfigureAwait(false))
            await Task.Delay(Patience).ConfigureAwait(false);
    }

    /// <summary>Notes keys that a node may lack.</summary>
    /// <returns>Whether the caller must send them, because no task sends to that node.</returns>
    private bool Add(string node, IEnumerable<string> keys)
    {
        lock (_missing)
        {
            var isFirst = _missing.TryAdd(node, new HashSet<string>(StringComparer.Ordinal));
            _missing[node].UnionWith(keys);
            return isFirst;
        }
    }

    /// <summary>Takes the keys to send next. If there are none, returns null, and the caller's task is over.</summary>
    private string[]? Take(string node)
    {
        lock (_missing)
        {
            string[] keys = [.. _missing[node]];
            _missing[node].Clear();
            if (keys.Length > 0)
                return keys;
            _missing.Remove(node);
            return null;
        }
    }

    private async Task<bool> TrySendAsync(string node, MergedEntries entries)
    {
        try
        {
            return await client.AskAsync(node, new MapMessage { Merge = entries }, Patience, default).ConfigureAwait(false) is not null;
        }
        catch (ObjectDisposedException)
        {
            Stop(); // the ActorSystem has terminated
            return false;
        }
    }
}
