using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>
/// The journal of one incarnation of a role. Checks on replay that all rows are present and unchanged, adds new ones, and advances the
/// high-water mark. Not thread-safe.
/// </summary>
internal sealed class RoleJournal
{
    private readonly string _persistenceId;
    private readonly IJournalStore _store;
    private readonly ILoggingAdapter _log;
    private readonly RowChain _chain;
    private readonly RoleMark _mark;
    private bool _isMarkStuck;

    public RoleJournal(string persistenceId, IJournalStore store, SerializerWithStringManifest serializer, ILoggingAdapter log)
    {
        _persistenceId = persistenceId;
        _store = store;
        _log = log;
        _chain = new RowChain(store.Name, persistenceId, serializer);
        _mark = store.Mark.Of(persistenceId);
    }

    /// <summary>Reads the next row during recovery.</summary>
    /// <param name="stored">The row from the journal plugin.</param>
    /// <param name="number">The row's sequence number.</param>
    /// <returns>The event; null to skip it: earlier rows were deleted, and a later row replaces it.</returns>
    /// <exception cref="JournalException">
    /// The row is damaged, or was written by an incompatible version. The role must not act on what it has read so far.
    /// </exception>
    public IEvent? Read(object stored, long number)
    {
        var change = _chain.Read(stored, number);
        if (number == _mark.Last.Number && _chain.Last != _mark.Last)
        {
            throw JournalFailures.Damaged(_store.Name,
                $"row {number} of '{_persistenceId}' is not the one that '{_store.Mark.Path}' has on record");
        }

        return change;
    }

    /// <summary>All rows have been read: checks that none is missing at the end.</summary>
    /// <param name="highest">The journal's highest sequence number.</param>
    /// <exception cref="JournalCorruptException">The end of the journal is missing.</exception>
    public void Complete(long highest)
    {
        _chain.Complete();
        var last = _chain.Last;
        if (last.Number < highest)
            throw JournalFailures.Damaged(_store.Name, $"row {highest} of '{_persistenceId}' exists, but cannot be read");
        if (last.Number < _mark.Last.Number)
            throw JournalFailures.Truncated(_store.Name, _store.Mark.Path, _persistenceId, last.Number, _mark.Last.Number);
        if (last == _mark.Last)
            return;
        if (_mark.Last.Number == 0 && _store.Mark.WasMissing)
        {
            _log.Warning("'{0}' was missing, so this start cannot detect whether the journal '{1}' was truncated.",
                _store.Mark.Path, _store.Name);
        }

        Raise(last);
    }

    /// <summary>Creates the row for an event.</summary>
    public StoredRow Add(IEvent change)
    {
        var row = _chain.Add(change, out var stamp);

        // The journal's thread calls it: the mark is a file too, and an actor that runs inline must not wait for the disk.
        row.OnDurable = () => Raise(stamp.Value);
        return row;
    }

    /// <summary>Why the node must stop after a journal failure; null if a restart may help.</summary>
    public JournalException? AsFatalFailure(Exception failure) => JournalFailures.FindDamage(failure, _store.IsDamage) switch
    {
        null => null,
        JournalException known => known,
        var damage => JournalFailures.Damaged(_store.Name,
            $"'{_persistenceId}' cannot be used after row {_chain.Count} ({damage.Message.TrimEnd('.')})".ReplaceLineEndings(" "),
                damage),
    };

    // If the mark falls behind, the next start may not notice a loss. That does not justify stopping a voter now.
    private void Raise(RowStamp row)
    {
        try
        {
            _mark.Raise(row);
            _isMarkStuck = false;
        }
        catch (IOException failure)
        {
            if (!_isMarkStuck)
                _log.Warning("'{0}' cannot be written: {1}", _store.Mark.Path, failure.Message);
            _isMarkStuck = true;
        }
    }
}
