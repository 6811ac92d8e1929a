using System.Collections.Immutable;
using System.Globalization;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Google.Protobuf;
using Failure = Akka.Consensus.Maps.MapResult.Types.Failure;
using QueryKind = Akka.Consensus.Maps.MapQuery.Types.Kind;
using WriteKind = Akka.Consensus.Maps.MapWrite.Types.Kind;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>A simple model of the Paxos map, for what <see cref="MapRequests"/> draws. Immutable.</summary>
/// <param name="Position">The version of the last change.</param>
/// <param name="Entries">The keys that have a value.</param>
/// <param name="History">The last changes, oldest first.</param>
internal sealed record ReferenceMap(long Position, ImmutableSortedDictionary<string, Entry> Entries, ImmutableList<Entry> History)
{
    private const int PageBytes = 30 * 1024;

    public static ReferenceMap Empty { get; } = new(0, ImmutableSortedDictionary.Create<string, Entry>(StringComparer.Ordinal), []);

    /// <summary>The bytes that the product's map saves in this state.</summary>
    public byte[] Save() => new SavedMap { Position = Position, Entries = { Entries.Values }, History = { History } }.ToByteArray();

    public (ReferenceMap After, MapResult Result) Apply(MapCommand command, CallContext context)
    {
        if (command.Reads.FirstOrDefault(r => r.Version != VersionOf(r.Key)) is { } stale)
            return (this, new MapResult { Conflict = stale.Key, Version = VersionOf(stale.Key) });
        var (changes, result) = (new List<Entry>(), new MapResult { IsWritten = true });
        foreach (var write in command.Writes.Where(w => w.Kind != WriteKind.Remove || Entries.ContainsKey(w.Key)))
        {
            var isRemoved = write.Kind == WriteKind.Remove;
            var change = new Entry { Key = write.Key, Value = write.Value, Version = Position + 1, IsRemoved = isRemoved };
            if (write.Kind == WriteKind.PutEphemeral)
                change.Session = context.Session.Value;
            if (write.Kind == WriteKind.Increment && Increment(change, write.Amount, result) is { } failure)
                return (this, new MapResult { Failure = failure });
            changes.Add(change);
        }

        var after = changes.Count == 0 ? this : With(changes, context.Terms);
        var size = after.Entries.Values.Sum(SizeOf);
        if (size > Entries.Values.Sum(SizeOf) && 10 + size + HistoryBytes(context.Terms) > context.Terms.Limit)
            return (this, new MapResult { Failure = Failure.Full });
        (result.Version, result.Removed) = (after.Position, changes.Count(c => c.IsRemoved));
        return (after, result);
    }

    /// <summary>Removes the keys of sessions that have ended, one version for each.</summary>
    public ReferenceMap Without(Func<long, bool> hasEnded, MachineTerms terms) => Entries.Values
        .Where(e => e.HasSession && hasEnded(e.Session)).OrderByDescending(e => e.Session)
        .Aggregate(this, (map, gone) => map.With([new Entry { Key = gone.Key, Version = map.Position + 1, IsRemoved = true }], terms));

    public MapAnswer Answer(MapQuery query)
    {
        var answer = new MapAnswer { Position = Position };
        bool IsMeant(Entry entry) =>
            query.Kind == QueryKind.ChangesOfKey ? entry.Key == query.Key : entry.Key.StartsWith(query.Key, StringComparison.Ordinal);
        if (query.Kind == QueryKind.Get)
        {
            (answer.Value, answer.Version) = (Entries.GetValueOrDefault(query.Key)?.Value ?? ByteString.Empty, VersionOf(query.Key));
        }
        else if (query.Kind == QueryKind.List)
        {
            var rest = Entries.Values.Where(e => IsMeant(e) && string.CompareOrdinal(e.Key, query.AfterKey) > 0).ToList();
            answer.Page = new EntryPage { Entries = { rest.Take(query.Count) }, IsLast = rest.Count <= query.Count };
        }
        else if (query.AfterVersion >= Position || History.Exists(e => e.Version == query.AfterVersion + 1))
        {
            var later = History.Where(e => IsMeant(e) && e.Version > query.AfterVersion).ToList();
            var upTo = later.Where((_, i) => later.Take(i + 1).Sum(SizeOf) > PageBytes).Select(e => e.Version - 1)
                .FirstOrDefault(Math.Max(Position, query.AfterVersion));
            answer.Page = new EntryPage { Entries = { later.Where(e => e.Version <= upTo) }, UpTo = upTo, IsLast = upTo >= Position };
        }

        return answer;
    }

    private static long SizeOf(Entry entry) => 20 + entry.Key.Length + entry.Value.Length + (entry.HasSession ? 10 : 0);

    private static long HistoryBytes(MachineTerms terms) => Math.Min(terms.Limit / 16, 4 * 1024 * 1024);

    private long VersionOf(string key) => Entries.GetValueOrDefault(key)?.Version ?? 0;

    private Failure? Increment(Entry change, long amount, MapResult result)
    {
        var before = Entries.GetValueOrDefault(change.Key);
        if (!Int128.TryParse(before?.Value.ToStringUtf8() ?? "0", CultureInfo.InvariantCulture, out var number))
            return Failure.NotANumber;
        if (number + amount > long.MaxValue || number + amount < long.MinValue)
            return Failure.Overflow;
        result.Number = (long)(number + amount);
        change.Value = ByteString.CopyFromUtf8(result.Number.ToString(CultureInfo.InvariantCulture));
        if (before is { HasSession: true })
            change.Session = before.Session;
        return null;
    }

    private ReferenceMap With(List<Entry> changes, MachineTerms terms)
    {
        var history = terms.Version == 1 ? [] : History.AddRange(changes);
        while (history.Sum(SizeOf) > HistoryBytes(terms) && history[0].Version is var oldest)
            history = history.RemoveAll(e => e.Version == oldest);
        var entries = changes.Aggregate(Entries, (all, c) => c.IsRemoved ? all.Remove(c.Key) : all.SetItem(c.Key, c));
        return new ReferenceMap(Position + 1, entries, history);
    }
}
