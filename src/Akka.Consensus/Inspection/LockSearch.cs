using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Inspection;

/// <summary>The locks in use in a range of names.</summary>
/// <param name="Items">The held locks.</param>
/// <param name="Unheld">The locks that have only a lock delay or waiters.</param>
/// <param name="Next">The next page begins after this name; null on the last.</param>
internal sealed record LockListing(IReadOnlyList<LockStatus> Items, IReadOnlyList<UnheldLock> Unheld, string? Next);

/// <summary>Lists the locks whose names begin with a prefix. The library's own are left out, unless the prefix asks for them.</summary>
/// <param name="ask">Sends a query.</param>
/// <param name="prefix">The prefix; empty for all locks.</param>
internal sealed class LockSearch(Func<Func<long, Query>, Task<LockQueryAnswer>> ask, string prefix)
{
    /// <summary>The beginning of the name of each of the library's own locks.</summary>
    public const string OwnPrefix = "akka.";

    private const int PageLength = 50;

    /// <summary>Whether the locks of leases, elections, partitions and cluster members are listed too.</summary>
    public bool IncludesOwn { get => field || prefix.StartsWith(OwnPrefix, StringComparison.Ordinal); init; }

    /// <summary>Lists all locks with a prefix, as the leader knows them.</summary>
    public static Task<LockListing> ListAsync(IReplicatedLocks locks, string prefix, bool includesOwn, TimeSpan? timeout,
        CancellationToken stop)
    {
        LockNames.CheckQuestion(prefix, nameof(prefix));
        return new LockSearch(query => ((ReplicatedLocks)locks).Client.AskAsync<LockQueryAnswer>(query, timeout, stop), prefix)
        {
            IncludesOwn = includesOwn,
        }.ReadAllAsync();
    }

    public Task<LockListing> ReadPageAsync(string after) => ReadAsync(after, PageLength, isCompact: false);

    public Task<LockListing> ReadAllAsync() => ReadAsync(after: "", int.MaxValue, isCompact: true);

    private async Task<LockListing> ReadAsync(string after, int enough, bool isCompact)
    {
        var (held, unheld) = (new List<LockStatus>(), new List<UnheldLock>());

        // A query lists the names after a given one, so a lock whose name is the prefix needs its own.
        if (string.CompareOrdinal(after, prefix) < 0)
        {
            await AddAsync(name: prefix, from: "").ConfigureAwait(false);
            after = prefix;
        }

        while (true)
        {
            var page = await AddAsync(name: null, after).ConfigureAwait(false);
            if (page.IsComplete || !Matches(page.UpTo) || string.CompareOrdinal(page.UpTo, after) <= 0)
                return new LockListing(held, unheld, Next: null);

            // The leases of shards alone can fill many pages.
            after = page.UpTo;
            if (!IncludesOwn && LockNames.ReservedPrefixOf(after) is { } own && string.CompareOrdinal(own + char.MaxValue, after) > 0)
                after = own + char.MaxValue;
            if (held.Count + unheld.Count >= enough)
                return new LockListing(held, unheld, after);
        }

        async Task<LockQueryAnswer> AddAsync(string? name, string from)
        {
            var page = await ask(id =>
                new LockQuery(default, id, name, from, IsLinearizable: true) { IsCompact = isCompact, WantsUnheld = true, Prefix = prefix })
                .ConfigureAwait(false);
            held.AddRange(page.Locks.Where(l => IsWanted(l.Name)).Select(StatusMapping.Of));
            unheld.AddRange(page.Unheld.Where(l => IsWanted(l.Name)));
            return page;
        }
    }

    private bool Matches(string name) => name.StartsWith(prefix, StringComparison.Ordinal);

    private bool IsWanted(string name) => Matches(name) && (IncludesOwn || !LockNames.IsReserved(name));
}
