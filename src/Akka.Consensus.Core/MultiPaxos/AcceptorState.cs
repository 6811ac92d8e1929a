using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The durable state of an acceptor: (promised, accepted ballot, log, commit index), and whether it may vote. Every change is one event,
/// and the events restore the state. Only the commit index and the entries of <see cref="KeepChosen"/> are stored later. Not thread-safe.
/// </summary>
internal class AcceptorState(NodeId self, Quorum quorum, long incarnation)
{
    // Has no gaps (M3). Entries up to Committed may be trimmed, but are never replaced by different commands (M1).
    private ChainedLog _log = new(LogIndex.Zero, Fingerprint.Empty);

    // The number of events that this journal has ever been given, also those that a checkpoint replaced. Never decreases.
    private long _position;

    // The log after this index is chosen, and only in memory; null if the journal has the whole log. Always null on a voter.
    private LogIndex? _unstoredAfter;

    /// <summary>The promised ballot: lower ballots are refused. Never decreases (P1).</summary>
    public Ballot Promised { get; private set; } = Ballot.Zero;

    /// <summary>
    /// The last ballot in which the log was accepted. Never above <see cref="Promised"/> (P2). Zero again when a snapshot replaces the log.
    /// </summary>
    public Ballot Accepted { get; private set; } = Ballot.Zero;

    /// <summary>
    /// The commit index: the log up to here is known to be chosen, and never changes. Never beyond the end of the log. It only rises, but
    /// the stored value may lag, so it can be lower after a restart.
    /// </summary>
    public LogIndex Committed { get; private set; }

    /// <summary>The log, for reading only. Only this class changes it, with an event for each change.</summary>
    public ChainedLog Log => _log;

    /// <summary>Decides whether the acceptor may vote.</summary>
    public VotingPermission VotingPermission { get; } = new(self, quorum);

    /// <summary>The membership at the commit index. So an acceptor knows a configuration only with the log before it (R3).</summary>
    public Membership Membership { get; private set; } = Membership.Founded(quorum.Members);

    /// <summary>The identity of the journal, and its number of events. Not available before <see cref="Begin"/>.</summary>
    public JournalMark Mark => new(VotingPermission.Genesis!.Incarnation, _position);

    /// <summary>Restores a stored event.</summary>
    public void Recover(IEvent stored)
    {
        _position++;
        switch (stored)
        {
            case Genesis genesis:
                VotingPermission.Recover(genesis);
                Membership = Membership.Founded(genesis.Members);
                break;
            case Admitted:
                VotingPermission.Admit();
                break;
            case Promised promised:
                Promised = promised.Ballot;
                break;
            case Appended appended:
                Replace(appended.Previous, appended.Entries);
                Accepted = appended.Ballot;
                Commit(appended.Committed);
                break;
            case AcceptorCheckpoint trimmed:
                Recover(trimmed);
                break;
        }
    }

    /// <summary>Starts a new journal, if none was recovered.</summary>
    public void Begin(Effects effects)
    {
        Invariant.Require(Accepted <= Promised, "P2: nothing is accepted above the promise");
        if (VotingPermission.Genesis is null)
            Persist(VotingPermission.Begin(incarnation), effects);
        if (Membership.Configuration == 0)
            VotingPermission.RequireSameFounders();
    }

    /// <summary>Stores the recovered log in the format of this version. Call this before any other change.</summary>
    /// <param name="migration">Returns the same entries in another form; null if they stay as they are.</param>
    /// <param name="effects">Takes the event.</param>
    public void Migrate(Func<ChainedLog, IReadOnlyList<Command>?> migration, Effects effects)
    {
        if (migration(_log) is not { } entries)
            return;
        _log.TruncateAfter(_log.Start);
        foreach (var entry in entries)
            _log.Add(entry);
        PersistCheckpoint(effects);
    }

    /// <summary>Stores the commit index and the whole log now, because the membership depends on them.</summary>
    public virtual void StoreCommitted(Effects effects) => StoreRest(effects);

    /// <summary>A node has registered this journal.</summary>
    /// <returns>Whether this was the last missing node, so that the acceptor may vote from now on.</returns>
    public bool Register(NodeId from, JournalRegistered introduced, Effects effects)
    {
        if (!VotingPermission.Register(from, introduced))
            return false;
        Persist(new Admitted(), effects);
        return true;
    }

    /// <summary>A node knows another journal of this acceptor, or more events in this one.</summary>
    /// <exception cref="AmnesiaException">This acceptor may have voted before, and must not vote again.</exception>
    public void ReportMismatch(NodeId from, JournalMark known) => VotingPermission.ReportMismatch(from, known, _position);

    /// <summary>Promises to refuse every lower ballot.</summary>
    public void Promise(Ballot ballot, Effects effects)
    {
        Promised = ballot;
        PersistPromise(ballot, effects);
    }

    /// <summary>Replaces the log after an index, and accepts the whole log in a ballot.</summary>
    /// <param name="ballot">The ballot.</param>
    /// <param name="previous">The index after which the log is replaced.</param>
    /// <param name="entries">The new entries.</param>
    /// <param name="committed">The new commit index. It is stored with the event, but takes effect only with <see cref="Commit"/>.</param>
    /// <param name="effects">Takes the event.</param>
    public void Store(Ballot ballot, LogIndex previous, IReadOnlyList<Command> entries, LogIndex committed, Effects effects)
    {
        Replace(previous, entries);
        Accepted = ballot;
        Persist(new Appended(ballot, previous, entries, LogIndex.Max(Committed, committed)), effects);
    }

    /// <summary>Raises the commit index, but not beyond the end of the log.</summary>
    public void Commit(LogIndex committed)
    {
        for (var upTo = LogIndex.Min(committed, _log.Last); Committed < upTo; Committed = Committed.Next)
        {
            if (_log[Committed.Next] is Reconfigure change)
                Adopt(change.Next);
        }
    }

    /// <summary>
    /// Stores chosen entries from another acceptor without accepting its ballot. That is safe: if they extend or contradict the log here,
    /// they were chosen in a higher ballot, and every phase-1 quorum has a member that accepted in it. Entries here that agree with them
    /// stay, and so do the entries that follow, because they may be chosen.
    /// </summary>
    /// <returns>Whether the commit index has risen.</returns>
    public bool StoreChosen(LogIndex previous, IReadOnlyList<Command> entries, Effects effects)
    {
        var hasRisen = KeepChosen(previous, entries);
        StoreKept(effects);
        return hasRisen;
    }

    /// <summary>
    /// Like <see cref="StoreChosen"/>, but the entries are only in memory until <see cref="StoreKept"/>. A voter must call that before it
    /// sends anything. A node becomes a voter only by a change of the membership, and <see cref="StoreCommitted"/> then stores them too.
    /// </summary>
    /// <returns>Whether the commit index has risen.</returns>
    public bool KeepChosen(LogIndex previous, IReadOnlyList<Command> entries)
    {
        var (before, count) = (Committed, entries.Count);
        var same = (int)Math.Clamp(_log.Start - previous, 0, count);
        while (same < count && previous + (same + 1) <= _log.Last && _log[previous + (same + 1)] == entries[same])
            same++;
        if (same < count)
        {
            Replace(previous + same, [.. entries.Skip(same)]);
            _unstoredAfter ??= previous + same;
        }

        Commit(previous + count);
        return Committed > before;
    }

    /// <summary>Stores the entries that are only in memory.</summary>
    /// <returns>Whether there were any.</returns>
    public virtual bool StoreKept(Effects effects)
    {
        if (_unstoredAfter is null)
            return false;
        StoreRest(effects);
        return true;
    }

    /// <summary>Whether the entries that are only in memory fill a batch.</summary>
    public bool HasUnstoredBatch(GroupSettings settings) => _unstoredAfter is { } stored
        && (_log.Last - stored >= settings.MaxBatchEntries || _log.BytesBetween(stored, _log.Last) >= settings.MaxBatchBytes);

    /// <summary>Drops the entries up to an index. Snapshots replace them.</summary>
    public void TrimUpTo(LogIndex index, Effects effects)
    {
        _log.TrimUpTo(index);
        PersistCheckpoint(effects);
    }

    /// <summary>
    /// Replaces the whole log by a snapshot that goes further. In which ballots its entries were chosen is unknown here, so the log has no
    /// accepted ballot any more.
    /// </summary>
    public void RestartAfter(Snapshotted snapshot, Effects effects)
    {
        Accepted = Ballot.Zero;
        _log = new ChainedLog(snapshot.Index, snapshot.Log);
        Committed = snapshot.Index;
        if (snapshot.Membership is { } membership)
            Adopt(membership);
        PersistCheckpoint(effects);
    }

    /// <summary>
    /// Takes a membership from the log. A node that joins skips those from before its time: they may be of the group that this one was
    /// restored from, and name another node with the same id.
    /// </summary>
    public void Adopt(Membership next)
    {
        Versions.RequireReadable(next.Level);
        var isNamed = next.Find(self) is { } member && IsOwn(member.Journal);
        if (isNamed)
            VotingPermission.Admit();
        if (isNamed || Membership.IsKnown)
            Membership = next;
    }

    /// <summary>Whether this is the incarnation of this journal.</summary>
    public virtual bool IsOwn(long? journal) => journal == Mark.Incarnation;

    /// <summary>Stores a promise. It must be durable before it is sent.</summary>
    protected virtual void PersistPromise(Ballot ballot, Effects effects) => Persist(new Promised(ballot), effects);

    private void Persist(IEvent change, Effects effects)
    {
        _position++;
        effects.Persist(change);
    }

    private void StoreRest(Effects effects)
    {
        var stored = _unstoredAfter ?? _log.Last;
        _unstoredAfter = null;
        Persist(new Appended(Accepted, stored, _log.After(stored), Committed), effects);
    }

    private void PersistCheckpoint(Effects effects)
    {
        _unstoredAfter = null;
        Persist(new AcceptorCheckpoint(VotingPermission.Genesis!, _position + 1, Promised, Accepted,
            _log.Start, _log.FingerprintAt(_log.Start), _log.After(_log.Start), Committed)
        {
            Membership = Membership.Revision > 0 ? Membership : null,
            IsAdmitted = VotingPermission.IsAdmitted,
        }, effects);
    }

    private void Recover(AcceptorCheckpoint trimmed)
    {
        VotingPermission.Recover(trimmed.Genesis);
        if (trimmed.IsAdmitted)
            VotingPermission.Admit();
        Membership = trimmed.Membership ?? Membership.Founded(trimmed.Genesis.Members);
        Versions.RequireReadable(Membership.Level);
        _position = trimmed.Position;
        Promised = trimmed.Promised;
        Accepted = trimmed.Accepted;
        Committed = trimmed.Committed;
        _log = new ChainedLog(trimmed.Start, trimmed.Log);
        foreach (var entry in trimmed.Entries)
            _log.Add(entry);
    }

    private void Replace(LogIndex previous, IReadOnlyList<Command> entries)
    {
        Invariant.Require(previous <= _log.Last, "M3: the log has no gaps");
        Invariant.Require(previous >= Committed, "M1: a chosen entry never changes");
        _log.TruncateAfter(previous);
        foreach (var entry in entries)
            _log.Add(entry);
    }
}
