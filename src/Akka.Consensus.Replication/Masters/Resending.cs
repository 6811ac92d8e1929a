using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Masters;

/// <summary>Sends everything to a node that can be reached again. Thread-safe.</summary>
internal sealed class Resending(MasterStore store, CopyClient client)
{
    private const int MaxBytesAtOnce = 16 * 1024;
    private const int MaxAttempts = 5;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, bool> _nodes = new(StringComparer.Ordinal);

    /// <summary>Begins to send to a node, unless that is under way.</summary>
    public void Begin(string node)
    {
        if (_nodes.TryAdd(node, true))
            _ = SendAllAsync(node);
    }

    /// <summary>The discarded writes of all keys, in the order of keys and versions.</summary>
    public async Task<IEnumerable<Discarded>> ListDiscardedAsync(ImmutableArray<string> nodes)
    {
        var discarded = new List<Discarded>();
        await foreach (var value in store.ReadAllAsync().ConfigureAwait(false))
            discarded.AddRange(value.Discarded.Select(d => new Discarded { Entry = d, Node = nodes[MergedValue.NodeOf(d.Version)] }));
        return discarded.OrderBy(d => d.Entry.Key, StringComparer.Ordinal).ThenBy(d => d.Entry.Version);
    }

    private async Task SendAllAsync(string node)
    {
        try
        {
            var entries = new MergedEntries();
            await foreach (var value in store.ReadAllAsync().ConfigureAwait(false))
            {
                entries.Entries.Add(value.Entry);
                if (entries.CalculateSize() < MaxBytesAtOnce)
                    continue;
                if (!await SendAsync(node, entries).ConfigureAwait(false))
                    return; // it is away again
                entries = new MergedEntries();
            }

            await SendAsync(node, entries).ConfigureAwait(false);
        }
        finally
        {
            _nodes.TryRemove(node, out _);
        }
    }

    private async Task<bool> SendAsync(string node, MergedEntries entries)
    {
        for (var i = 0; i < MaxAttempts; i++)
        {
            var answer = await client.AskAsync(node, new MapMessage { Merge = entries }, Patience, default).ConfigureAwait(false);
            if (answer is not null)
                return true;
        }

        return false;
    }
}
