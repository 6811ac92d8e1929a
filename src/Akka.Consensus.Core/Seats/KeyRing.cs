using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

internal enum KeyVerdict
{
    /// <summary>Only another <see cref="KeyRing.Refresh"/> can tell.</summary>
    Open,
    Trusted,
    Unknown,
}

/// <summary>Inserts a process's next entry in place of its earlier ones, commits, and then lists entries, in one round trip.</summary>
/// <param name="first">The number of the process's first entry.</param>
/// <param name="entry">The new entry.</param>
/// <param name="lastListed">The list has the entries up to this number, and the new one.</param>
internal sealed class RenewKey(long first, Row entry, long lastListed) : Statement
{
    public long First => first;

    public Row Entry => entry;

    public long LastListed => lastListed;

    public IReadOnlyList<Row> Rows { get; set; } = [];
}

internal sealed class DeleteKeys(IReadOnlyList<long> numbers) : Statement
{
    public IReadOnlyList<long> Numbers => numbers;
}

/// <summary>
/// The keys that one process trusts: those of the processes that it has seen writing to its database. Each process has an entry in the
/// snapshot table, with the fingerprint of its key, and replaces it regularly. docs/internals/protocols.md has the rules.
/// </summary>
/// <remarks>
/// An entry that was there at the first read proves nothing, because it may be left over, or have come with a copy of another database.
/// Each renewal has a new number, so it never collides with a row that a restore is about to load.
/// </remarks>
/// <param name="ownKey">The fingerprint of this process's key.</param>
/// <param name="random">A random number, from which the numbers of its entries follow.</param>
/// <param name="isClient">Whether it accepts no connection, and so needs only the keys of the nodes.</param>
/// <param name="settings">The times.</param>
internal class KeyRing(string ownKey, long random, bool isClient, SeatSettings settings)
{
    public const string Stream = "#keys";

    /// <summary>More entries are deleted. That costs a running process nothing but a delay, because it writes its entry again.</summary>
    public const int MaxEntries = 4096;

    /// <summary>While only strangers ask, this is the shortest time between two statements.</summary>
    public static readonly TimeSpan LongestGap = TimeSpan.FromSeconds(1);

    private const int Format = 1;
    private const int MaxDeleted = 512;
    private const long LastOfNodes = 1L << 61;

    private static readonly TimeSpan ShortestGap = TimeSpan.FromMilliseconds(20);

    private readonly long _first = 1 + (isClient ? LastOfNodes : 0) + (random & (LastOfNodes / 2 - 1));
    private readonly Dictionary<string, Peer> _peers = [];
    private long _renewals;
    private TimeSpan? _listedAt;
    private TimeSpan? _triedAt;
    private TimeSpan _gap = ShortestGap;
    private bool _isWanted;

    /// <summary>Whether other processes can find this one's entry.</summary>
    public bool IsPublished => _listedAt is not null;

    /// <summary>Why the last refresh failed; null if it succeeded.</summary>
    public string? Failure { get; private set; }

    /// <summary>When the next <see cref="Refresh"/> is due.</summary>
    public TimeSpan DueAt => _triedAt is not { } last ? TimeSpan.Zero
        : last + (Failure is not null ? LongestGap : _isWanted ? _gap : settings.KeyRenewInterval);

    public bool Trusts(string key) => key == ownKey || _peers.GetValueOrDefault(key) is { IsTrusted: true };

    /// <summary>Judges the key of a peer. The next refresh may then be due sooner.</summary>
    /// <param name="key">Its fingerprint.</param>
    /// <param name="shownAt">When the peer showed it. A peer writes its entry before that.</param>
    public KeyVerdict Judge(string key, TimeSpan shownAt)
    {
        // The peer trusts this process only after a renewal that follows its own first read. It shows its key after that read.
        if (_peers.GetValueOrDefault(key) is { IsTrusted: true, IsAnswered: false } peer)
            (peer.IsAnswered, _isWanted, _gap) = (true, true, ShortestGap);
        if (Trusts(key))
            return KeyVerdict.Trusted;
        if (_listedAt > shownAt && !_peers.ContainsKey(key))
            return KeyVerdict.Unknown;
        _isWanted = true;
        return KeyVerdict.Open;
    }

    /// <summary>Renews this process's entry, reads the others, and deletes those that have expired.</summary>
    public IEnumerable<Statement> Refresh()
    {
        var wasWanted = _isWanted;
        _isWanted = false;

        // A client sees all entries once, so that their number has a bound even while no node runs.
        var entry = new Row(Stream, _first + _renewals++, OwnEntry());
        var renew = new RenewKey(_first, entry, isClient && IsPublished ? LastOfNodes : long.MaxValue);
        yield return renew;
        _triedAt = renew.AnsweredAt;
        Failure = renew.Failure ?? (IsCurrent(renew) ? null : "The database does not show the row that this process has just written.");
        if (Failure is not null)
            yield break;
        var entries = renew.Rows.Select(Entry.Parse).Where(each => each.Key != ownKey).ToList();
        if (Observe(entries, renew.SentAt))
            _gap = ShortestGap;
        else if (wasWanted)
            _gap = TimeSpan.FromTicks(Math.Min(2 * _gap.Ticks, LongestGap.Ticks));
        if (FindStale(entries) is [_, ..] stale)
            yield return new DeleteKeys(stale);
    }

    /// <summary>Deletes this process's entry. If that fails, it expires.</summary>
    public IEnumerable<Statement> Withdraw() => _renewals == 0 ? [] : [new DeleteKeys([_first + _renewals - 1])];

    /// <summary>A list without the reader's own write comes from a standby, and could hide a deletion or a newcomer.</summary>
    protected virtual bool IsCurrent(RenewKey renew) => renew.Rows.Any(row => row.Number == renew.Entry.Number);

    /// <summary>Whether an entry that this process sees for the first time was written during its life.</summary>
    protected virtual bool IsNewEntryRecent => IsPublished;

    /// <summary>An outage or a pause of this process counts as one interval, because the others may have lacked the database too.</summary>
    protected virtual TimeSpan AgeOver(TimeSpan elapsed) => elapsed < settings.KeyRenewInterval ? elapsed : settings.KeyRenewInterval;

    private byte[] OwnEntry()
    {
        var writer = new StateWriter();
        writer.Write(Format);
        writer.Write(ownKey);
        writer.Write(settings.KeyLifetime.Ticks);
        return writer.ToArray();
    }

    /// <returns>Whether a key has become trusted.</returns>
    private bool Observe(List<Entry> entries, TimeSpan now)
    {
        // A missing entry ages like one that is not renewed. A failover may have lost it, and its process writes it again.
        var age = AgeOver(now - (_listedAt ?? now));
        foreach (var peer in _peers.Values)
            peer.Remaining -= age;
        var hasNewcomer = false;
        foreach (var entry in entries)
        {
            var known = _peers.GetValueOrDefault(entry.Key);
            if (known?.Number >= entry.Number)
                continue;
            var isRecent = known is not null || IsNewEntryRecent;
            hasNewcomer |= isRecent && known is not { IsTrusted: true };
            _peers[entry.Key] = new Peer(entry.Number, isRecent)
            {
                Remaining = entry.Lifetime < settings.LongestKeyLifetime ? entry.Lifetime : settings.LongestKeyLifetime,
                IsAnswered = known is { IsTrusted: true, IsAnswered: true },
            };
        }

        // An expired entry is remembered until it is gone. Otherwise it would count as new.
        var expired = _peers.Where(peer => peer.Value.HasExpired).Select(peer => peer.Key);
        foreach (var key in expired.Except(entries.Select(entry => entry.Key)).ToList())
            _peers.Remove(key);
        _listedAt = now;
        return hasNewcomer;
    }

    private List<long> FindStale(List<Entry> entries)
    {
        var count = Math.Max(entries.Count(entry => _peers[entry.Key].HasExpired), entries.Count + 1 - MaxEntries);
        var oldestFirst = entries.OrderBy(entry => (!_peers[entry.Key].HasExpired, Trusts(entry.Key), _peers[entry.Key].Remaining));
        return [.. oldestFirst.Take(Math.Min(count, MaxDeleted)).Select(entry => entry.Number)];
    }

    /// <param name="Number">That of its latest entry.</param>
    /// <param name="IsRecent">Whether that entry was written after this process's first read.</param>
    private sealed record Peer(long Number, bool IsRecent)
    {
        public TimeSpan Remaining { get; set; }

        /// <summary>Whether this process has planned a renewal since the peer first showed its key.</summary>
        public bool IsAnswered { get; set; }

        public bool HasExpired => Remaining <= TimeSpan.Zero;

        public bool IsTrusted => IsRecent && !HasExpired;
    }

    private sealed record Entry(long Number, string Key, TimeSpan Lifetime)
    {
        /// <summary>A row that cannot be read admits nobody, and has expired. A later format must use another stream.</summary>
        public static Entry Parse(Row row)
        {
            try
            {
                var reader = new StateReader(row.Content);
                if (reader.ReadInt() == Format)
                    return new Entry(row.Number, reader.ReadText(), TimeSpan.FromTicks(reader.ReadNumber()));
            }
            catch (InvariantException)
            {
            }

            return new Entry(row.Number, Key: "", TimeSpan.Zero);
        }
    }
}
