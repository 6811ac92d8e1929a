using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>Leads the log while this node is elected: phase 1 once, then phase 2 for batches of commands, several at a time.</summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.2 and §3. A batch waits only for the previous one:
/// see <see cref="Flush"/>. No timer delays a single command, and under load one journal row holds many. The leader's own acceptor gets
/// each batch at the same time as the fastest quorum (see <see cref="Replication"/>), and its vote counts only when it is durable.
/// </remarks>
internal class Proposer(NodeId self, Quorum quorum, GroupSettings settings, PhaseOne phaseOne, ProposerState state)
{
    private readonly PendingCommands _pending = new(settings);
    private readonly LeaderFeed _feed = new(self, settings);
    private SortedDictionary<NodeId, Progress> _progress = [];

    /// <summary>A proposer that has never led and knows no journals.</summary>
    public Proposer(NodeId self, Quorum quorum, GroupSettings settings)
        : this(self, quorum, settings, new PhaseOne(self, quorum, settings), new ProposerState(new JournalRegistry()))
    {
    }

    public BallotPatience Patience { private get; init; } = new(settings.ElectionTimeout);

    public DiskMonitor Disks { private get; init; } = new(self, settings.ElectionTimeout);

    /// <summary>The highest round that this node has durably reserved.</summary>
    public long ReservedRound => state.ReservedRound;

    /// <summary>The ballot that this node leads, or led last.</summary>
    public Ballot Ballot => phaseOne.Ballot;

    /// <summary>The present phase.</summary>
    public Phase Phase { get; private set; } = new Phase.Idle();

    /// <summary>Whether no acceptor has promised this ballot yet.</summary>
    public bool AwaitsFirstPromise => Phase is Phase.Preparing && !Patience.HasPromise;

    /// <summary>The commit index: the log up to here is known to be chosen.</summary>
    public LogIndex Committed => Log?.Committed ?? default;

    /// <summary>The end of the log that phase 1 adopted.</summary>
    public LogIndex Adopted => Log?.Adopted ?? default;

    /// <summary>
    /// Whether a quorum has accepted, in this ballot, everything that phase 1 adopted. Before that the leader may lack chosen entries (M5).
    /// </summary>
    public bool IsEstablished => Phase is Phase.Leading { IsEstablished: true };

    /// <summary>Whether this ballot ends with a stop-sign. Other voters may choose the entries after it, without its knowledge.</summary>
    public virtual bool IsSealed => Phase is Phase.Leading { IsSealed: true };

    /// <summary>The last stop-sign that was proposed here: its ballot, and the voters after it. It outlasts a resignation.</summary>
    public (Ballot Ballot, Quorum Next)? LastStopSign { get; private set; }

    /// <summary>The quorum rounds by which this leader checks that it still leads.</summary>
    public QuorumRounds Rounds { get; private set; } = new(quorum);

    /// <summary>What is known about the voters' journals.</summary>
    public JournalRegistry Journals => state.Journals;

    /// <summary>The end of this ballot's log.</summary>
    public LogIndex Last => Log?.Last ?? default;

    /// <summary>How far this ballot's log is on this node's disk.</summary>
    public LogIndex Written => _progress.TryGetValue(self, out var own) ? own.Matched : Progress.Nothing;

    /// <summary>The commands that wait for a batch.</summary>
    public PendingCommands Pending => _pending;

    /// <summary>Whether no command is pending and every proposed command is chosen.</summary>
    public bool IsQuiet => _pending.Count == 0 && Committed == Last;

    /// <summary>The progress of the other acceptors, ordered by id; empty while this proposer is idle.</summary>
    public IEnumerable<Progress> Followers => _progress.Values.Where(p => p.Member != self);

    /// <summary>The progress of any acceptor, this node's too; null while this proposer is idle.</summary>
    public Progress? ProgressOf(NodeId voter) => _progress.GetValueOrDefault(voter);

    private BallotLog? Log => Phase.Adopted?.Log;

    /// <summary>Restores a stored event.</summary>
    public void Recover(ProposerCheckpoint reserved) => state.Recover(reserved);

    /// <summary>Registers the new journal of a voter. The answer is sent when the registration is durable.</summary>
    public void Receive(RoleAddress from, RegisterJournal introduce, Effects effects) => state.Receive(from, introduce, effects);

    /// <summary>Starts phase 1 of a ballot that this node was elected to lead.</summary>
    public void Lead(Ballot ballot, Effects effects)
    {
        Invariant.Require(ballot.Node == self && ballot > Ballot, "P3: a proposer never uses a ballot twice");
        Resign();
        phaseOne.Begin(ballot, quorum);
        Phase = new Phase.Preparing();
        Rounds = new QuorumRounds(quorum);
        Journals.BeginBallot();
        Patience.Begin();
        Disks.Begin();
        foreach (var member in quorum.Members)
            _progress[member] = new Progress(member);
        state.Reserve(ballot, effects);
        foreach (var member in quorum.Members)
            phaseOne.Ask(member, effects);
    }

    /// <summary>Stops leading, and asks the voters of another configuration from now on.</summary>
    public virtual void Reconfigure(Quorum next)
    {
        Resign();
        quorum = next;
    }

    /// <summary>Stops leading. Proposed commands may still be chosen. Pending commands are dropped, and clients retry them.</summary>
    public void Resign()
    {
        Phase = new Phase.Idle();
        _progress = [];
        _pending.Clear();
    }

    /// <summary>
    /// The learner on this node has applied the log up to an index. While this node leads, it sends the learner the entries that follow.
    /// </summary>
    /// <param name="upTo">The index.</param>
    /// <param name="isAnew">Whether the learner may have lost entries that it was sent.</param>
    /// <param name="effects">Takes the messages.</param>
    public void Applied(LogIndex upTo, bool isAnew, Effects effects)
    {
        _feed.Applied(upTo, isAnew);
        if (IsEstablished)
            _feed.Push(Log!, effects);
    }

    /// <summary>Puts a command into the next batch. Call <see cref="Flush"/> after the last one.</summary>
    /// <returns>False if this proposer does not lead, has proposed a stop-sign, or if too much is pending.</returns>
    public bool Propose(Command command)
    {
        if (Phase is not Phase.Leading leading || IsSealed || !_pending.TryAdd(command))
            return false;
        if (command is Reconfigure { IsStopSign: true } stopSign)
            (leading.IsSealed, LastStopSign) = (true, (Ballot, stopSign.Next.ToQuorum()));
        return true;
    }

    /// <summary>Handles a message from an acceptor.</summary>
    /// <returns>The higher ballot that ended this one; null if this one goes on.</returns>
    public Ballot? Receive(NodeId from, IMessage message, Effects effects)
    {
        if (!_progress.TryGetValue(from, out var progress))
            return null;
        switch (Phase, message)
        {
            case (_, Promise promise) when IsCurrent(promise.Ballot) && state.Counts(from, promise, effects):
                progress.WasHeard = true;
                OnPromise(progress, promise, effects);
                break;
            case (Phase.Adopting { Adopted: var adopted }, Fetched fetched) when fetched.Ballot == Ballot && from == adopted.Source:
                progress.WasHeard = progress.HasProgressed = true;
                if (fetched.Previous == adopted.Log.Last)
                {
                    adopted.Log.Add(fetched.Entries);
                    FetchAdoptedLog(adopted, effects);
                }

                break;
            case (Phase.Adopting { Adopted: var adopted }, Compacted) when from == adopted.Source:
                AdoptAnother(adopted, effects);
                break;
            case (Phase.Leading leading, Accepted accepted) when accepted.Ballot == Ballot && accepted.UpTo <= Last
                && state.Counts(from, accepted, effects):
                progress.WasHeard = true;
                OnAccepted(leading, progress, accepted, effects);
                break;
            case (Phase.Leading leading, SendHeldBack):
                leading.Replication.SendHeldBack(_progress.Values, effects);
                SendBatches(leading, mayWait: false, effects);
                break;
            case (_, Reject reject) when reject.Ballot == Ballot && reject.Promised > Ballot:
                Resign();
                return reject.Promised;
        }

        return null;
    }

    /// <summary>Repeats unanswered requests, and sends the commit index to the acceptors.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        if (Phase is Phase.Idle)
            return;
        if (!IsEstablished)
            Patience.Observe(now, _progress.Values);
        if (Phase is Phase.Adopting { Adopted: var adopted })
        {
            if (Patience.IsExhausted(now))
                AdoptAnother(adopted, effects);
            else
                adopted.Fetch(effects);
        }
        else if (Phase is Phase.Leading)
        {
            Disks.Observe(now, _progress.Values, IsEstablished);
            BeginCheckedRound(effects);
        }

        state.StoreIfDue(effects);
        foreach (var progress in _progress.Values)
        {
            Retransmit(progress, effects);
            progress.Tick();
        }
    }

    /// <summary>Whether this proposer has waited so long for its own journal, or for phase 1, that another node should lead.</summary>
    public bool IsStalled(TimeSpan now, Func<NodeId, bool> isReachable) =>
        IsEstablished ? Disks.ShouldGiveWay(now, quorum.Phase2, isReachable) : Phase is not Phase.Idle && Patience.IsExhausted(now);

    /// <inheritdoc cref="DiskMonitor.IsLogSlow"/>
    public bool IsLogSlow(TimeSpan now) => Disks.IsLogSlow(now, quorum.Phase2);

    /// <summary>Whether a quorum has answered this quorum round or a later one.</summary>
    public virtual bool IsConfirmed(long round) => round <= Rounds.Confirmed;

    /// <summary>
    /// Whether nothing is in progress: either this node does not lead, or every responsive acceptor has all that it was sent, and was
    /// sent the commit index.
    /// </summary>
    public bool IsSettled => Phase switch
    {
        Phase.Idle => true,
        Phase.Leading leading => leading.AnnouncedCommit == Committed
            && _progress.Values.All(p => !p.IsAlive || (p.Stream is { } stream && p.Matched == stream.Sent)),
        _ => false,
    };

    /// <summary>Starts a quorum round at once, for a question that should not wait for the next batch.</summary>
    public void BeginRound(Effects effects)
    {
        if (Phase is Phase.Leading leading)
            leading.AnnouncedCommit = Committed;
        var commit = new Commit(Ballot, Committed, Rounds.Begin(), Snapshotted());
        foreach (var progress in _progress.Values)
        {
            if (progress.Promise is not null)
                effects.Send(RoleAddress.Acceptor(progress.Member), commit);
        }
    }

    /// <summary>
    /// Sends the pending commands in batches, as far as the previous batch is written and the window has room. While batches follow
    /// closely, the next one waits until the previous is chosen, or until <see cref="SendHeldBack"/>. A full batch waits for neither.
    /// </summary>
    public void Flush(Effects effects)
    {
        if (Phase is Phase.Leading leading)
            SendBatches(leading, mayWait: leading.Replication.IsHoldingBack, effects);
    }

    /// <summary>Whether a promise belongs to this ballot, and not to an earlier one.</summary>
    protected virtual bool IsCurrent(Ballot promised) => promised == Ballot;

    /// <summary>The last index that a quorum has accepted.</summary>
    protected virtual LogIndex ChosenUpTo(Func<NodeId, LogIndex> matched) => new(quorum.ReachedInPhase2(m => matched(m).Value));

    /// <summary>Starts a quorum round that counts only answers from journals with at least as many events as are known now.</summary>
    private void BeginCheckedRound(Effects effects)
    {
        BeginRound(effects);
        Journals.BeginRound(Rounds.Begun);
    }

    /// <summary>The last index for which a quorum has durable snapshots. They survive every loss of disks that leaves a quorum.</summary>
    private LogIndex Snapshotted() => new(quorum.ReachedInPhase2(m => _progress[m].Snapshot.Value));

    /// <summary>Asks again for what an acceptor owes.</summary>
    private void Retransmit(Progress progress, Effects effects)
    {
        switch (Phase, progress.State)
        {
            case (_, FollowerState.Asked):
                phaseOne.Ask(progress.Member, effects);
                break;
            case (Phase.Leading leading, FollowerState.Promised):
                Synchronise(leading, progress, effects);
                break;
            case (Phase.Leading leading, FollowerState.Replicating stream)
                when progress.WasHeard && !progress.HasProgressed && progress.Matched < stream.Sent:
                leading.Replication.SendAgain(progress, effects);
                break;
        }
    }

    private void OnPromise(Progress progress, Promise promise, Effects effects)
    {
        progress.HasProgressed |= !IsEstablished && promise.Committed > (progress.Promise?.Committed ?? Progress.Nothing);
        progress.Promised(promise);
        if (Phase is Phase.Preparing)
            Adopt(effects);
        else if (Phase is Phase.Leading leading)
            Synchronise(leading, progress, effects);
    }

    /// <summary>Adopts a log if a quorum has promised.</summary>
    private void Adopt(Effects effects)
    {
        if (phaseOne.Adopt(_progress.Values) is not { } adopted)
            return;
        Phase = new Phase.Adopting(adopted);
        FetchAdoptedLog(adopted, effects);
    }

    /// <summary>
    /// The acceptor whose log is being adopted does not answer. Nothing has been proposed yet, so another quorum of promises will do.
    /// </summary>
    private void AdoptAnother(AdoptedLog adopted, Effects effects)
    {
        _progress[adopted.Source].AskAgain();
        Patience.Restart();
        Phase = new Phase.Preparing();
        Adopt(effects);
    }

    /// <summary>Fetches the missing part of the adopted log. When the log is complete, phase 2 begins.</summary>
    private void FetchAdoptedLog(AdoptedLog adopted, Effects effects)
    {
        if (!adopted.IsWhole)
        {
            adopted.Fetch(effects);
            return;
        }

        var leading = new Phase.Leading(adopted, new Replication(Ballot, adopted.Log, Rounds, settings));
        Phase = leading;
        foreach (var progress in _progress.Values.Where(p => p.Promise is not null))
            Synchronise(leading, progress, effects);
    }

    /// <summary>
    /// Starts to send this ballot's log to an acceptor, from the last index at which both logs are known to agree. If those entries are no
    /// longer kept here, the acceptor must catch up first.
    /// </summary>
    private void Synchronise(Phase.Leading leading, Progress progress, Effects effects)
    {
        var agreed = LogIndex.Max(leading.Adopted.MatchIndexOf(progress.Promise!), progress.Matched);
        if (leading.Replication.TryBegin(progress, agreed, effects))
            return;
        var start = leading.Adopted.Log.Start;
        var source = FindSource(start, progress) ?? leading.Adopted.Source;
        effects.Send(RoleAddress.Acceptor(progress.Member), new CatchUp(Ballot, start, source));
    }

    /// <summary>An acceptor that has every entry up to an index; the one on this node if possible.</summary>
    private NodeId? FindSource(LogIndex upTo, Progress lacking)
    {
        return _progress.Values
            .Where(p => p != lacking && (p.Matched >= upTo || p.Promise?.Committed >= upTo))
            .OrderByDescending(p => p.Member == self).ThenByDescending(p => p.IsAlive)
            .FirstOrDefault()?.Member;
    }

    private void OnAccepted(Phase.Leading leading, Progress progress, Accepted accepted, Effects effects)
    {
        progress.Vote(accepted.UpTo);
        progress.Snapshot = LogIndex.Max(progress.Snapshot, accepted.Snapshot);
        Rounds.Answer(progress.Member, accepted.Round);
        var chosen = ChosenUpTo(member => _progress[member].Matched);
        if (chosen >= Adopted && (!leading.IsEstablished || chosen > Committed))
        {
            var wasEstablished = leading.IsEstablished;
            leading.IsEstablished = true;
            leading.Adopted.Log.CommitUpTo(chosen);
            leading.Replication.Rank(_progress.Values);

            // In this order: a learner that misses a batch asks for it only at its next tick.
            _feed.Push(leading.Adopted.Log, effects);
            leading.Adopted.Log.Trim();

            // Later changes of the commit index reach the acceptors with the next batch or quorum round.
            if (!wasEstablished || leading.IsSealed)
                BroadcastCommit(effects);
        }

        leading.Replication.Offer(progress, effects);
        Flush(effects);
    }

    private void BroadcastCommit(Effects effects)
    {
        var commit = new Commit(Ballot, Committed, 0, Snapshotted());
        foreach (var progress in _progress.Values.Where(p => p.Promise is not null))
            effects.Send(RoleAddress.Acceptor(progress.Member), commit);
    }

    private void SendBatches(Phase.Leading leading, bool mayWait, Effects effects)
    {
        var log = leading.Adopted.Log;
        while (_pending.Count > 0 && log.HasRoom && (_pending.IsBatchFull || Committed >= Last || (!mayWait && Written >= Last)))
        {
            log.AddBatch(_pending);
            Rounds.Begin();
            leading.Replication.OfferToAll(_progress.Values, effects);
        }
    }
}
