using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Google.Protobuf;
using Failure = Akka.Consensus.Maps.MapResult.Types.Failure;
using QueryKind = Akka.Consensus.Maps.MapQuery.Types.Kind;
using WriteKind = Akka.Consensus.Maps.MapWrite.Types.Kind;

namespace Akka.Consensus.Maps;

/// <summary>A map as a state machine of the replicated log. Every node can create it: see <see cref="MapCatalog"/>.</summary>
/// <remarks>
/// Logs of format 2 are replayed with version 1: every write is a plain one, every query reads one key, and there is no history.
/// </remarks>
/// <param name="isSuccessor">Whether it replaces a retired map.</param>
internal sealed class MapStateMachine(bool isSuccessor = false)
    : IReplicatedStateMachine, IVersionedStateMachine, ISelfFreezing, ISessionStateMachine, IWatchableStateMachine,
        ICultureIndependentStateMachine
{
    /// <summary>The version with removals, lists, watches, ephemeral keys and increments.</summary>
    public const int CompleteVersion = 2;

    // The history takes at most this fraction of the limit.
    private const int HistoryShare = 16;

    private KeyTable _keys = new([]);
    private History _history = new([]);

    // The version of the last change. It only rises, so no key ever has a version twice.
    private long _position;

    public string Kind => isSuccessor ? MapCatalog.SuccessorKind : MapCatalog.FirstKind;

    public int Version => CompleteVersion;

    public int FirstVersion => CompleteVersion;

    public int VersionInEffect { get; set; } = 1;

    public CallContext Context { private get; set; } = new(MachineTerms.None);

    private bool IsComplete => VersionInEffect >= CompleteVersion;

    /// <summary>The bytes that are set aside for the history, so that the watches of a full map still work.</summary>
    private long HistoryRoom => Math.Clamp(Context.Terms.Limit / HistoryShare, 0, History.MaxBytes);

    /// <summary>What a command does to an empty map. The result has version 0 if it writes nothing.</summary>
    /// <exception cref="Exception">The command is invalid.</exception>
    public static MapResult ApplyToEmpty(ReadOnlyMemory<byte> command) =>
        MapResult.Parser.ParseFrom(new MapStateMachine { VersionInEffect = CompleteVersion }.Apply(command).Span);

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        // A command causes at most two versions: its write, and the end of an ephemeral key. So no earlier map has reached this one.
        if (isSuccessor && _position == 0)
            _position = 2 * Context.Index.Value;
        var parsed = MapCommand.Parser.ParseFrom(command.Span);
        MapLimits.Check(parsed);
        ShareValue(parsed, command);
        if (!IsComplete)
        {
            foreach (var write in parsed.Writes)
                write.Kind = WriteKind.Put;
        }

        var result = parsed.FindConflict(key => _keys.Find(key)?.Version ?? 0) ?? Run(parsed);
        return result.Failure == Failure.None || parsed.KnowsFailures
            ? result.ToByteArray()
            : throw new InvalidOperationException($"The map refused a write ({result.Failure}), and its sender cannot read refusals.");
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var (asked, answer) = (MapQuery.Parser.ParseFrom(query.Span), new MapAnswer { Position = _position });
        switch (IsComplete ? asked.Kind : QueryKind.Get)
        {
            case QueryKind.Get:
                if (_keys.Find(asked.Key) is { } found)
                    (answer.Value, answer.Version) = (found.Value, found.Version);
                break;
            case QueryKind.List:
                answer.Page = _keys.List(asked.Key, asked.AfterKey, asked.Count);
                break;
            case QueryKind.ChangesOfKey:
                answer.Page = _history.After(asked.AfterVersion, _position, key => key == asked.Key);
                break;
            case QueryKind.ChangesOfPrefix:
                answer.Page = _history.After(asked.AfterVersion, _position,
                    key => key.StartsWith(asked.Key, StringComparison.Ordinal) && NameFilter.Passes(asked.Filter.Span, key));
                break;
            default:
                throw new ArgumentException($"a query of the kind {asked.Kind} is unknown", nameof(query));
        }

        return answer.ToByteArray();
    }

    public byte[]? FindNext(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
        var (asked, found) = (MapQuery.Parser.ParseFrom(query.Span), MapAnswer.Parser.ParseFrom(answer.Span));
        var isWatch = asked.Kind is QueryKind.ChangesOfKey or QueryKind.ChangesOfPrefix;
        if (!isWatch || found.Page is not { IsLast: true, Entries.Count: 0 } || found.Position < asked.AfterVersion)
            return null;
        asked.AfterVersion = found.Page.UpTo;
        return asked.ToByteArray();
    }

    /// <inheritdoc/>
    /// <remarks>Each key is a change of its own, because all of them together may not fit into a watcher's page.</remarks>
    public void SessionEnded(long session)
    {
        foreach (var key in _keys.KeysOf(session))
            Commit([new Entry { Key = key, Version = _position + 1, IsRemoved = true }]);
    }

    public ReadOnlyMemory<byte> Save() => SavedMapWriter.Write(_position, _keys.Entries, _history.Changes).Join();

    public Func<SavedState> Freeze()
    {
        var (position, entries, changes) = (_position, _keys.Entries, _history.Changes);
        return () => WithDigest(SavedMapWriter.Write(position, entries, changes));
    }

    public void Restore(ReadOnlyMemory<byte> saved)
    {
        var map = SavedMap.Parser.ParseFrom(saved.Span);
        (_position, _keys, _history) = (map.Position, new KeyTable(map.Entries), new History(map.History));
    }

    private static SavedState WithDigest(Rope saved)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var piece in saved.Pieces)
            hash.AppendData(piece.Span);
        return new SavedState(saved, BinaryPrimitives.ReadInt64LittleEndian(hash.GetHashAndReset()));
    }

    /// <summary>
    /// Replaces the parser's copy of a value by the same bytes in the command, which the log holds anyway and never modifies. The entry
    /// then keeps the whole command in memory, so the value must be most of it.
    /// </summary>
    private static void ShareValue(MapCommand parsed, ReadOnlyMemory<byte> command)
    {
        if (parsed.Writes is [{ Value: var value } write] && value.Length > command.Length * 7 / 8)
            write.Value = UnsafeByteOperations.UnsafeWrap(command.Slice(command.Span.LastIndexOf(value.Span), value.Length));
    }

    /// <summary>Carries out all writes of a command, or none.</summary>
    private MapResult Run(MapCommand command)
    {
        var (result, changes, growth) = (new MapResult { IsWritten = true }, new List<Entry>(), 0);
        foreach (var write in command.Writes)
        {
            var (before, change) = (_keys.Find(write.Key), write.ToEntry(_position + 1));
            switch (write.Kind)
            {
                case WriteKind.Put:
                    break;
                case WriteKind.Remove when before is null:
                    continue;
                case WriteKind.Remove:
                    result.Removed++;
                    break;
                case WriteKind.PutEphemeral when command.Writes.Count == 1:
                    change.Session = Context.Session.Value;
                    break;
                case WriteKind.Increment when command.Writes.Count == 1:
                    if (Increment(before, write.Amount, change, result) is not Failure.None and var failure)
                        return new MapResult { Failure = failure };
                    break;
                default:
                    throw new ArgumentException($"a write of the kind {write.Kind} is unknown, or must be the only one", nameof(command));
            }

            growth += (change.IsRemoved ? 0 : Sizes.Of(change)) - Sizes.Of(before);
            changes.Add(change);
        }

        if (growth > 0 && Sizes.Empty + _keys.Size + growth + HistoryRoom > Context.Terms.Limit)
            return new MapResult { Failure = Failure.Full };
        if (changes.Count > 0)
            Commit(changes);
        result.Version = _position;
        return result;
    }

    /// <summary>Puts the sum into the change and into the result.</summary>
    private static Failure Increment(Entry? before, long amount, Entry change, MapResult result)
    {
        var text = before is null ? "0"u8 : before.Value.Span;
        if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return Failure.NotANumber;
        if ((Int128)number + amount != unchecked(number + amount))
            return Failure.Overflow;
        result.Number = number + amount;
        change.Value = ByteString.CopyFromUtf8(result.Number.ToString(CultureInfo.InvariantCulture));
        if (before is { HasSession: true })
            change.Session = before.Session;
        return Failure.None;
    }

    private void Commit(List<Entry> changes)
    {
        _position++;
        foreach (var change in changes)
            _keys.Apply(change);
        _history.Add(changes, IsComplete ? HistoryRoom : 0);
    }
}
