using System.Collections.Immutable;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Applies the chosen entries to the state machine in order, without gaps, each exactly once. Restores and captures its state.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.3. A learner stores no entries: the acceptors have them. On the leader's node, the leader sends
/// the chosen entries to the learner; on other nodes, the acceptor does. The learner asks for entries only after a start, after a gap, and
/// when nothing has arrived for a while. After an election timeout without news it asks the acceptors of other nodes in turn. So a node
/// that has lost only the leader still learns, and so does a node that may not vote.
/// </remarks>
internal class Learner(NodeId self, Quorum quorum, GroupSettings settings, IStateMachine state, SnapshotTransfer transfer)
{
    // In election timeouts: after this time a failed snapshot is tried again, and a halted learner looks for a newer one.
    private const int TimeoutsToRetry = 10;

    // SQLite stores no larger row.
    private const long MaxSnapshotBytes = 999_000_000;

    private readonly StallDetector _retry = new(TimeoutsToRetry * settings.ElectionTimeout);
    private readonly StallDetector _silence = new(settings.ElectionTimeout);
    private readonly StallDetector _transferStall = new(settings.ElectionTimeout);
    private readonly LearnerSnapshots _snapshots = new(self, settings);
    private Fingerprint _log = Fingerprint.Empty;
    private Snapshot? _migrated;
    private int _nextPeer;
    private LogIndex _askedAfter;
    private bool _hasAsked;
    private bool _isFed;
    private bool _hasProgressed;
    private bool _isTransferIdle;

    // Whether it has caught up since its start, or since another node's snapshot. Until then, the present is not the time of an entry.
    private bool _isLive;

    // Whether the state has been told the time since it was last restored.
    private bool _isDated;

    // See ChosenFeed.Recovered. It is kept, because the leader's feed does not say it.
    private LogIndex _recovered;

    // The entry or the snapshot at which this learner has halted.
    private LogIndex _haltedAt;

    /// <summary>The index of the last entry that was applied, directly or as part of a snapshot.</summary>
    public LogIndex Applied { get; private set; }

    /// <summary>The fingerprint of the log up to <see cref="Applied"/>. It is equal on all replicas at the same index (M2).</summary>
    public Fingerprint Log => _log;

    /// <inheritdoc cref="LearnerSnapshots.Newest"/>
    public Snapshot? Snapshot => _snapshots.Newest;

    /// <inheritdoc cref="LearnerSnapshots.DurableUpTo"/>
    public LogIndex DurableUpTo => _snapshots.DurableUpTo;

    /// <summary>
    /// Why this process cannot apply the log any further; null if it can. Then the learner only stores the snapshots of other nodes, which
    /// its own node needs in order to vote. It continues from the first later one that it can read.
    /// </summary>
    public string? HaltReason { get; private set; }

    /// <summary>The membership at <see cref="Applied"/>; null if the log has not changed it.</summary>
    public Membership? Membership { get; private set; }

    /// <summary>No entry after this index has changed <see cref="Membership"/>.</summary>
    public LogIndex MembershipSince { get; private set; }

    /// <summary>The acceptor on this node has told who the voters are. They are asked for what this node lacks.</summary>
    public void Reconfigure(Membership membership)
    {
        if (membership.Supersedes(quorum))
            (quorum, _nextPeer) = (membership.ToQuorum(), 0);
    }

    /// <summary>Translates a snapshot of an earlier format, or returns null. It is used only if the log here is trimmed.</summary>
    public Func<Snapshot, Snapshot?>? Migration { get; init; }

    /// <summary>The voters.</summary>
    public ImmutableArray<NodeId> Voters => quorum.Members;

    /// <summary>Whether the last attempt to take or store a snapshot has failed.</summary>
    public bool CannotSave => _snapshots.HasFailed;

    /// <summary>The present state for a backup; null if it is large. Then a job completes it, and returns it in a message.</summary>
    /// <exception cref="NotSavedException">The state cannot be written now.</exception>
    public Snapshot? CaptureForBackup(Func<Snapshot, IMessage> message, Effects effects)
    {
        var (index, log, writer) = (Applied, _log, WriteState(isForBackup: true));
        if (writer.Length <= settings.InlineSnapshotBytes)
            return Core.Snapshot.Of(index, log, writer.ToArray());
        effects.Offload(() => message(Core.Snapshot.Of(index, log, writer.ToArray())));
        return null;
    }

    /// <summary>Takes a snapshot now, unless one is under way.</summary>
    /// <returns>Whether it has tried.</returns>
    public bool TrySave(Effects effects)
    {
        _snapshots.Assemble(effects);
        if (_snapshots.IsBusy)
            return false;
        Save(effects);
        return true;
    }

    /// <summary>A job has completed a snapshot.</summary>
    public void Receive(SnapshotAssembled assembled, Effects effects) => _snapshots.Receive(assembled, effects);

    /// <summary>Restores the stored snapshot. A damaged one is ignored, because another node has one.</summary>
    public void Recover(Snapshot snapshot)
    {
        if (!IsSound(snapshot))
        {
            _migrated = Migration?.Invoke(snapshot);
            return;
        }

        RestoreFrom(snapshot);
        _snapshots.Recover(snapshot);
    }

    /// <summary>Asks the acceptor on this node for the next entries.</summary>
    public void Ask(Effects effects)
    {
        (_hasAsked, _askedAfter) = (true, Applied);
        Ask(self, effects);
    }

    /// <summary>Repeats unanswered requests.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        if (!_isDated)
            Date(now);

        // The acceptor may have restarted. Then it knows neither the applied index nor the snapshot.
        // On a node that does not vote, it reports the applied index to the leader.
        if (((!_hasAsked && !_isFed) || !quorum.Members.Contains(self)) && HaltReason is null)
            Ask(effects);
        _hasAsked = _isFed = false;
        _snapshots.Report(effects);
        Retry(now, effects);
        _snapshots.AssembleInTurn(now, quorum, effects);

        _silence.Observe(now, isWaiting: quorum.Members.Length > 1 && HaltReason is null, _hasProgressed);
        _transferStall.Observe(now, isWaiting: transfer.Source is not null, transfer.HasProgressed);
        _isTransferIdle = transfer.Source is not null && !transfer.HasProgressed;
        _hasProgressed = transfer.HasProgressed = false;
        if (transfer.Source is null && _silence.IsStalled(now))
        {
            Ask(NextPeer(), effects);
            _silence.Reset();
        }
        else if (transfer.Source is not null && _transferStall.IsStalled(now))
        {
            transfer.FetchFrom(NextPeer(), effects);
            _transferStall.Reset();
        }
        else if (transfer.Source is not null)
        {
            transfer.Ask(effects);
        }
    }

    /// <summary>Whether a snapshot transfer is in progress.</summary>
    public bool IsFetching => transfer.Source is not null;

    /// <summary>Applies the new entries.</summary>
    public void Receive(TimeSpan now, NodeId from, Chosen chosen, Effects effects)
    {
        if (chosen.Previous == Applied && chosen.Log != _log)
        {
            // Another node's message alone must not stop this node. If the logs really differ, this node's own acceptor will show it.
            Invariant.Require(from != self, $"M2: the log and what was applied of '{self}' differ at or before {Applied}");
            return;
        }

        _recovered = LogIndex.Max(_recovered, chosen.Recovered);
        var before = Applied;
        try
        {
            if (IsContiguous(chosen.Previous))
            {
                for (var i = (int)Math.Clamp(Applied - chosen.Previous, 0, chosen.Entries.Count); i < chosen.Entries.Count; i++)
                {
                    var index = chosen.Previous + (i + 1);
                    Apply(_isLive && index > _recovered ? now : TimeSpan.MinValue, index, chosen.Entries[i], effects);
                }

                if (Applied > before && (!_isLive || before < _recovered))
                    Date(now);
                _isLive |= !chosen.HasMore;
            }
        }
        catch (CannotApplyException lacking)
        {
            (HaltReason, _haltedAt, Applied) = (lacking.Message, Applied, Snapshot?.Index ?? LogIndex.Zero);
            return;
        }

        _hasProgressed |= Applied > before;
        if (_snapshots.IsDue(before, Applied))
            Capture(effects);
        _snapshots.AssembleInTurn(now, quorum, effects);
        if (from != self && Applied > before)
            Ask(from, effects);
        else if (from == self && MustAsk(chosen, before))
            Ask(effects);
    }

    /// <summary>
    /// Whether this learner must ask for the next entries: there is a gap, or there are more than are sent unasked, or its acceptor must
    /// hear what was applied before it sends more.
    /// </summary>
    private bool MustAsk(Chosen chosen, LogIndex before)
    {
        if (chosen.Previous > Applied)
            return !_hasAsked;
        (_hasAsked, _isFed) = (false, true);
        return Applied > before && (chosen.HasMore || Applied - _askedAfter >= settings.MaxInFlightEntries / 2);
    }

    /// <summary>The next entries are dropped, so this learner needs a snapshot.</summary>
    /// <returns>Whether the state was replaced, by a snapshot of an earlier format.</returns>
    public bool Receive(NodeId from, Compacted gone, Effects effects)
    {
        if (gone.Start <= Applied)
            return false;
        if (from == self && _migrated is { } own && own.Index >= gone.Start && Applied == LogIndex.Zero)
        {
            _migrated = null;
            return Install(own, effects);
        }

        Invariant.Require(from != self || quorum.Members is not [var only] || only != self,
            $"The journal is trimmed up to log index {gone.Start}, and the snapshot that replaces those entries is missing or damaged.");
        if (transfer.Source is null)
            FetchSnapshotOf(from, effects);
        return false;
    }

    /// <summary>
    /// The acceptor on this node needs a snapshot: this learner's own, or one from another node. The acceptor has just heard from the node
    /// that it names. A node that was asked earlier and does not answer may be unreachable.
    /// </summary>
    public void Receive(NeedSnapshot need, Effects effects)
    {
        if (Applied >= need.AtLeast)
        {
            if (DurableUpTo < need.AtLeast)
                Save(effects);
        }
        else if (transfer.Source is null || (_isTransferIdle && !transfer.HasProgressed))
        {
            FetchSnapshotOf(need.Source, effects);
        }
    }

    /// <summary>Sends a piece of the newest snapshot.</summary>
    public void Receive(RoleAddress from, FetchSnapshot fetch, Effects effects) => _snapshots.Receive(from, fetch, effects);

    /// <summary>Takes a piece of another node's snapshot.</summary>
    /// <returns>Whether the snapshot is now complete and the state machine was restored from it.</returns>
    public bool Receive(SnapshotChunk chunk, Effects effects)
    {
        if (HaltReason is null || chunk.Index > Applied)
            return transfer.Take(chunk, effects) is { } snapshot && snapshot.Index > Applied && Install(snapshot, effects);
        transfer.Stop();
        return false;
    }

    /// <summary>The disk has stored the snapshot, or has failed to.</summary>
    public void Receive(SnapshotSaved saved, Effects effects) => _snapshots.Receive(saved, effects);

    /// <summary>Whether a stored snapshot is intact.</summary>
    protected virtual bool IsSound(Snapshot snapshot) => snapshot.IsWhole;

    /// <summary>Whether entries after this index leave no gap (M3).</summary>
    protected virtual bool IsContiguous(LogIndex previous) => previous <= Applied;

    private bool Install(Snapshot snapshot, Effects effects)
    {
        RestoreFrom(snapshot);
        (_hasProgressed, _isLive, _isDated) = (true, false, false);
        _snapshots.Store(snapshot, effects);
        if (HaltReason is not null)
            return false;
        Ask(effects);
        return true;
    }

    private void Date(TimeSpan now)
    {
        _isDated = true;
        state.CaughtUpAt(now);
    }

    private void Apply(TimeSpan now, LogIndex index, Command entry, Effects effects)
    {
        Applied = index;
        entry.AddTo(ref _log);
        _snapshots.Count(entry);
        if (entry is Reconfigure change)
            (Membership, MembershipSince) = (change.Next, index);
        state.Apply(now, index, entry is IMigratedEntry migrated ? migrated.Command : entry, effects);
    }

    private StateWriter WriteState(bool isForBackup)
    {
        var writer = new StateWriter { IsForBackup = isForBackup };
        if (Membership is { } membership)
        {
            MembershipCodec.Write(writer, membership);
            writer.EndHead();
        }

        state.Write(writer);
        return writer.Length <= MaxSnapshotBytes
            ? writer
            : throw new NotSavedException($"The snapshot would have {writer.Length} bytes, but the limit is {MaxSnapshotBytes}.");
    }

    private void Retry(TimeSpan now, Effects effects)
    {
        _retry.Observe(now, isWaiting: CannotSave || HaltReason is not null, hasMoved: false);
        if (!_retry.IsStalled(now))
            return;
        _retry.Reset();
        if (CannotSave)
            Save(effects);
        if (HaltReason is not null && transfer.Source is null && NextPeer() is var peer && peer != self)
            transfer.FetchFrom(peer, effects);
    }

    private void Save(Effects effects)
    {
        Capture(effects);
        _snapshots.Assemble(effects);
    }

    /// <summary>A halted learner has no state of its own, so it stores its newest snapshot again.</summary>
    private void Capture(Effects effects)
    {
        if (_snapshots.IsBusy)
            return;
        try
        {
            if (HaltReason is null)
                _snapshots.Take(Applied, _log, WriteState(isForBackup: false), effects);
            else if (Snapshot is { } newest)
                _snapshots.Store(newest, effects);
        }
        catch (NotSavedException)
        {
            _snapshots.HasFailed = true;
        }

        _snapshots.ResetCount();
    }

    private void RestoreFrom(Snapshot snapshot)
    {
        var reader = new StateReader(snapshot.State.Join());
        var membership = MembershipCodec.Read(reader);
        if (membership?.Revision != Membership?.Revision)
            MembershipSince = membership is { Level: >= Versions.Fourth } ? membership.Index : snapshot.Index;
        Membership = membership;
        try
        {
            if (HaltReason is null || snapshot.Index >= _haltedAt)
            {
                HaltReason = null;
                state.Read(snapshot.Index, reader);
            }
        }
        catch (CannotApplyException lacking)
        {
            (HaltReason, _haltedAt) = (lacking.Message, snapshot.Index);
        }

        Applied = snapshot.Index;
        _log = snapshot.Log;
        _snapshots.ResetCount();
    }

    private void Ask(NodeId node, Effects effects) =>
        effects.Send(RoleAddress.Acceptor(node), new Fetch(Ballot.Zero with { Configuration = quorum.Configuration }, Applied, default));

    private void FetchSnapshotOf(NodeId node, Effects effects) => transfer.FetchFrom(node == self ? NextPeer() : node, effects);

    private NodeId NextPeer()
    {
        var peers = quorum.Members.Remove(self);
        if (peers.Length == 0)
            return self;
        var peer = peers[_nextPeer];
        _nextPeer = (_nextPeer + 1) % peers.Length;
        return peer;
    }
}
