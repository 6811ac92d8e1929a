using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The log of one ballot, as its leader keeps it: the log that phase 1 adopted, and the commands proposed since then. Not thread-safe.
/// </summary>
/// <param name="committed">The commit index when the log was adopted. Entries up to it are not kept.</param>
/// <param name="before">The fingerprint of the log up to the commit index.</param>
/// <param name="adopted">The end of the adopted log.</param>
/// <param name="settings">The limits of the group.</param>
internal sealed class BallotLog(LogIndex committed, Fingerprint before, LogIndex adopted, GroupSettings settings)
{
    private readonly ChainedLog _entries = new(committed, before);
    private long _uncommittedBytes;

    /// <summary>Entries up to here are not kept.</summary>
    public LogIndex Start => _entries.Start;

    /// <summary>The end of the log.</summary>
    public LogIndex Last => _entries.Last;

    /// <summary>The end of the log that phase 1 adopted.</summary>
    public LogIndex Adopted { get; } = adopted;

    /// <summary>The commit index: the log up to here is known to be chosen.</summary>
    public LogIndex Committed { get; private set; } = committed;

    /// <summary>Whether the last entry is a stop-sign that is not known to be chosen.</summary>
    public bool EndsWithStopSign => Last > Committed && _entries[Last] is Reconfigure { IsStopSign: true };

    /// <summary>Whether the window has room for more proposals.</summary>
    public bool HasRoom => Last - Committed < settings.MaxInFlightEntries && _uncommittedBytes < settings.MaxInFlightBytes;

    /// <summary>The fingerprint of the log up to an index, from <see cref="Start"/> on.</summary>
    public Fingerprint FingerprintAt(LogIndex index) => _entries.FingerprintAt(index);

    /// <summary>Adds a piece of the log that phase 1 adopted.</summary>
    public void Add(IReadOnlyList<Command> adoptedEntries)
    {
        foreach (var entry in adoptedEntries)
        {
            _entries.Add(entry);
            _uncommittedBytes += entry.Size;
        }
    }

    /// <summary>Adds the next batch of pending commands.</summary>
    public void AddBatch(PendingCommands pending) => _uncommittedBytes += pending.MoveBatch(_entries);

    /// <summary>The entries after an index, as many as fit into one message.</summary>
    public IReadOnlyList<Command> Slice(LogIndex previous) => _entries.Slice(previous, Last, settings);

    /// <summary>The chosen entries after an index, as many as fit into one message.</summary>
    public IReadOnlyList<Command> ChosenAfter(LogIndex previous) => _entries.Slice(previous, Committed, settings);

    /// <summary>Raises the commit index.</summary>
    public void CommitUpTo(LogIndex chosen)
    {
        for (; Committed < chosen; Committed = Committed.Next)
            _uncommittedBytes -= _entries[Committed.Next].Size;
    }

    /// <summary>Of the chosen entries, keeps only those that followers which are slightly behind may need.</summary>
    public void Trim()
    {
        var start = LogIndex.Max(new LogIndex(Committed.Value - settings.KeptEntries), _entries.StartOfLast(settings.KeptBytes, Committed));
        if (start > Start && (start - Start >= settings.KeptEntries / 8 + 1
            || _entries.BytesBetween(Start, start) >= settings.KeptBytes / 8))
            _entries.TrimUpTo(start);
    }
}
