using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The acceptor of the replicated log. Its state is (promised, accepted ballot, log, commit index), stored in <see cref="AcceptorState"/>.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.5; with one accepted ballot for the whole log, as in Sequence Paxos. Phase 1 prefers the log
/// with the highest accepted ballot. So an acceptor must not accept ballot b with only a part of the log that b's leader adopted: that part
/// would win over a longer log of a lower ballot that holds a chosen entry. Therefore the pieces of an adopted log are staged, and stored
/// as one event (<see cref="Stage"/>).
/// </remarks>
internal class Acceptor(NodeId self, GroupSettings settings, AcceptorState state) : IRole
{
    private static readonly Role[] OtherRoles =
        [Role.Learner, Role.RegisterAcceptor, Role.RegisterProposer, Role.CommitAcceptor, Role.Coordinator];

    private readonly Staging _staging = new();
    private readonly EntryTransfer _transfer = new();
    private readonly ChosenFeed _feed = new(self, settings);
    private readonly LogFollower _follower = new(self, state, settings);
    private readonly PledgeKeeper _pledge = new(state);
    private readonly Turn _turn = new(settings);
    private LogIndex _snapshotted;
    private TimeSpan _now;

    // The first ballot of a configuration often arrives just before the stop-sign does.
    private Prepare? _earlyPrepare;

    /// <summary>An acceptor with an empty journal.</summary>
    public Acceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation)
        : this(self, settings, new AcceptorState(self, quorum, incarnation))
    {
    }

    /// <summary>See <see cref="AcceptorState.Migrate"/>. Null if the journal cannot be of an earlier version.</summary>
    public Func<ChainedLog, IReadOnlyList<Command>?>? Migration { get; init; }

    /// <summary>The promised ballot: lower ballots are refused. Never decreases (P1).</summary>
    public Ballot Promised => state.Promised;

    /// <summary>The last ballot in which the log was accepted. Never above <see cref="Promised"/>.</summary>
    public Ballot Accepted => state.Accepted;

    /// <summary>The commit index: the log up to here is known to be chosen, and never changes.</summary>
    public LogIndex Committed => state.Committed;

    /// <summary>Entries up to this index are dropped: snapshots replace them.</summary>
    public LogIndex LogStart => Log.Start;

    /// <summary>The end of the log.</summary>
    public LogIndex Last => Log.Last;

    /// <summary>The index of the last durable snapshot of this node.</summary>
    public LogIndex Snapshot { get; private set; }

    /// <summary>Decides whether this acceptor may vote.</summary>
    public VotingPermission VotingPermission => state.VotingPermission;

    /// <summary>The membership at the commit index.</summary>
    public Membership Membership => state.Membership;

    /// <summary>Whether the group has removed this node. A node that was removed before it had read its own entry is told so.</summary>
    public bool IsRemoved => Membership.IsKnown ? Membership.Find(self) is null : _follower.IsRetired;

    /// <summary>The entry at an index after <see cref="LogStart"/> and up to <see cref="Last"/>.</summary>
    public Command this[LogIndex index] => Log[index];

    private ChainedLog Log => state.Log;

    public void Recover(IEvent stored) => state.Recover(stored);

    public void Start(TimeSpan now, Effects effects)
    {
        state.Begin(effects);
        if (Migration is not null)
            state.Migrate(Migration, effects);
        _feed.Recovered = state.Log.Last;
        VotingPermission.Ask(effects);
        SendVotingStatus(effects);
        if (Membership.Revision > 0)
            NotifyLocalRoles(effects);
    }

    public Pace Pace => VotingPermission.IsAdmitted && _transfer.Ballot is null && !_follower.IsActive ? Pace.Idle : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        _transfer.Tick();
        _follower.Tick(now, effects);
        VotingPermission.Ask(effects);
        SendVotingStatus(effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        var before = Membership;
        _now = now;
        Handle(from, message, effects);
        if (Membership.Revision != before.Revision)
            OnReconfigured(before, effects);
    }

    /// <summary>Handles a message.</summary>
    protected virtual void Handle(RoleAddress from, IMessage message, Effects effects)
    {
        if (message is Fetch asked && from == RoleAddress.Learner(self))
            OnLocalLearnerFetch(asked, effects);
        switch (message)
        {
            case Prepare prepare when VotesIn(prepare.Ballot):
                OnPrepare(from, prepare, effects);
                break;
            case Prepare prepare when prepare.Ballot.Configuration > Membership.Configuration:
                _earlyPrepare = prepare;
                break;
            case Accept accept when VotesIn(accept.Ballot) && CheckBallot(from, accept.Ballot, effects):
                OnAccept(from, accept, effects);
                break;
            case Commit commit when VotesIn(commit.Ballot) && CheckBallot(from, commit.Ballot, effects):
                OnCommit(from, commit, effects);
                break;
            case GetAcceptedBallot(var ballot, var round) when MayVote && !MayHaveForgottenBallotAfter(ballot):
                effects.Send(from, new AcceptedBallot(ballot, round, Accepted, state.Mark));
                break;
            case CatchUp catchUp when VotesIn(catchUp.Ballot) && CheckBallot(from, catchUp.Ballot, effects):
                if (_transfer.Begin(catchUp))
                    FetchMissing(effects);
                break;
            case Fetched fetched when fetched.Ballot == Promised && _transfer.Ballot == Promised:
                OnFetched(fetched, effects);
                break;
            case MembershipNotice notice when !_pledge.IsBound:
                _follower.Receive(from, notice, IsFull, effects);
                break;
            case Chosen when IsFull:
                break;
            case Chosen chosen:
                _follower.Receive(_now, from.Node, chosen, effects);
                _feed.Push(state, effects);
                break;
            case Compacted gone when _transfer.Ballot is not null || _follower.IsActive:
                effects.Send(RoleAddress.Learner(self), new NeedSnapshot(gone.Start, from.Node));
                break;
            case Fetch fetch when fetch.Previous < Log.Start:
                effects.Send(from, new Compacted(Log.Start));
                break;
            case Fetch fetch when from.Role == Role.Proposer:
                OnFetch(from, fetch, effects);
                break;
            case Fetch fetch:
                _feed.Serve(from, fetch, state, effects);
                break;
            case Snapshotted snapshotted when from == RoleAddress.Learner(self):
                OnSnapshotted(snapshotted, effects);
                break;
            case JournalRegistered introduced when state.Register(from.Node, introduced, effects):
                SendVotingStatus(effects);
                break;
            case PledgeRequest request when from == RoleAddress.Proposer(self) && !_follower.IsActive:
                _pledge.Receive(request, effects);
                break;
            case GetVotingStatus:
                effects.SendWhenDurable(from, Status(MayOthersVote));
                break;
            case JournalMismatch disown:
                state.ReportMismatch(from.Node, disown.Known);
                break;
        }
    }

    /// <summary>Whether this acceptor may promise and accept.</summary>
    protected virtual bool MayVote => VotingPermission.IsAdmitted;

    /// <summary>Whether it may vote in a ballot: only as a voter, and only in the configuration that its log has reached.</summary>
    protected virtual bool VotesIn(Ballot ballot) =>
        MayVote && ballot.Configuration == Membership.Configuration && Membership.IsVoter(self);

    /// <summary>
    /// Whether the acceptors of registers and transactions on this node may vote. Their journals are lost together with this one.
    /// </summary>
    protected virtual bool MayOthersVote => MayVote;

    /// <summary>Sends a vote as soon as the accepted entries are durable.</summary>
    protected virtual void SendAccepted(RoleAddress to, Accepted vote, Effects effects) => effects.SendWhenDurable(to, vote);

    /// <summary>Whether the staged entries include the whole adopted log, so that the ballot may be accepted.</summary>
    protected virtual bool IsWhole(LogIndex stagedLast, LogIndex adopted) => stagedLast >= adopted;

    /// <summary>
    /// The last entry that may be dropped. It must be covered by snapshots of a quorum, and by this node's own in case it restarts. A node
    /// that cannot store snapshots would then keep the whole log. So beyond a size limit it relies on the other nodes: every quorum that it
    /// can be part of contains a node with a snapshot.
    /// </summary>
    protected virtual LogIndex TrimPoint(LogIndex ofQuorum, LogIndex own) => IsTooLong ? ofQuorum : LogIndex.Min(ofQuorum, own);

    private bool IsTooLong => Membership.Members.Length > 1 && Log.BytesBetween(Log.Start, Last) > settings.MaxLogBytes;

    /// <summary>
    /// A node that does not vote trims only by its own snapshots, so without them its log would grow without end. It may reach the limit
    /// just after the leader has found it caught up. Then it still takes the log up to the stop-sign, because the group counts on its vote.
    /// </summary>
    private bool IsFull => IsTooLong && !Membership.IsVoter(self) && !_follower.IsAwaited;

    /// <summary>A snapshot that replaces the log erases the accepted ballot. Then only the promise limits what it may have been.</summary>
    private bool MayHaveForgottenBallotAfter(Ballot ballot) => Accepted == Ballot.Zero && Promised > ballot;

    private void OnLocalLearnerFetch(Fetch asked, Effects effects)
    {
        _follower.Applied = asked.Previous;

        // A learner stores no membership of its own, and must know whom to ask for what this acceptor lacks.
        if (Membership.Revision > 0 && (asked.Ballot.Configuration != Membership.Configuration || asked.Previous < Log.Start))
            effects.Send(RoleAddress.Learner(self), Status(MayVote));
    }

    private void SendVotingStatus(Effects effects) => effects.SendWhenDurable(RoleAddress.Proposer(self), Status(MayVote));

    private VotingStatus Status(bool isAdmitted) => new(isAdmitted) { Membership = Membership, NewJournal = _pledge.Journal };

    private void NotifyLocalRoles(Effects effects)
    {
        foreach (var role in OtherRoles)
            effects.SendWhenDurable(new RoleAddress(role, self.Value), Status(MayOthersVote));
    }

    private void OnReconfigured(Membership before, Effects effects)
    {
        state.StoreCommitted(effects);
        SendVotingStatus(effects);
        NotifyLocalRoles(effects);
        if (Membership.Configuration == before.Configuration)
            return;
        _transfer.Stop();
        foreach (var member in Membership.Members.Where(m => m.Id != self))
            effects.Send(RoleAddress.Acceptor(member.Id), Membership.NoticeFor(member.Id));
        if (_earlyPrepare is { } early && VotesIn(early.Ballot))
            OnPrepare(RoleAddress.Proposer(early.Ballot.Node), early, effects);
    }

    private void OnPrepare(RoleAddress from, Prepare prepare, Effects effects)
    {
        if (prepare.Ballot < Promised)
        {
            effects.Send(from, new Reject(prepare.Ballot, Promised));
            return;
        }

        if (prepare.Ballot > Promised)
        {
            _transfer.Stop();
            state.Promise(prepare.Ballot, effects);
        }

        SendPromise(from, effects);
    }

    private void SendPromise(RoleAddress to, Effects effects)
    {
        if (VotesIn(Promised))
            effects.SendWhenDurable(to, new Promise(Promised, Accepted, Last, Committed, Log.FingerprintAt(Committed), state.Mark));
    }

    /// <summary>
    /// Whether the ballot is the promised one. A higher ballot must be promised first: its proposer sends the Prepare again.
    /// </summary>
    protected virtual bool CheckBallot(RoleAddress from, Ballot ballot, Effects effects)
    {
        if (ballot < Promised)
            effects.Send(from, new Reject(ballot, Promised));
        return ballot == Promised;
    }

    private void OnAccept(RoleAddress from, Accept accept, Effects effects)
    {
        var isFirst = Accepted != accept.Ballot;
        if (isFirst)
            Stage(accept, effects);
        else if (accept.Previous <= Last)
            Append(accept, effects);

        // After a gap nothing is stored. The answer tells the proposer from where to continue.
        if (Accepted != accept.Ballot)
            return;
        Commit(accept.Committed, isFirst, effects);
        SendAccepted(from, Vote(accept.Round), effects);
    }

    private Accepted Vote(long round) => new(Promised, Last, round, Snapshot, state.Mark);

    /// <summary>Adds a batch to the log, in a ballot that is already accepted.</summary>
    private void Append(Accept accept, Effects effects)
    {
        var known = (int)(Last - accept.Previous);
        if (known >= accept.Entries.Count)
            return;
        var fresh = known == 0 ? accept.Entries : [.. accept.Entries.Skip(known)];
        state.Store(accept.Ballot, Last, fresh, LogIndex.Min(accept.Committed, Last + fresh.Count), effects);
    }

    /// <summary>Collects the log that the ballot's leader adopted, and accepts the ballot when the log is complete.</summary>
    private void Stage(Accept accept, Effects effects)
    {
        if (!_staging.Add(accept) || !IsWhole(_staging.Last, accept.Adopted))
            return;

        // Entries known to be chosen stay, and the ballot's log continues them. If the two disagree, the entries were chosen in a higher
        // ballot and came here in a snapshot. Then this ballot cannot win any more, and the log here must not count as the ballot's log.
        var known = LogIndex.Max(_staging.Start, Committed);
        if (known <= _staging.Last && known <= Last && Log.FingerprintAt(known) == _staging.FingerprintAt(known))
            state.Store(accept.Ballot, known, _staging.After(known), LogIndex.Min(accept.Committed, _staging.Last), effects);
        _staging.Clear();
    }

    private void OnCommit(RoleAddress from, Commit commit, Effects effects)
    {
        if (Accepted != commit.Ballot)
        {
            SendPromise(from, effects);
            return;
        }

        _snapshotted = LogIndex.Max(_snapshotted, commit.Snapshotted);
        Commit(commit.Committed, isFirst: false, effects);
        Trim(effects);
        if (commit.Round > 0)
            SendAccepted(from, Vote(commit.Round), effects);
    }

    /// <summary>
    /// Handles the leader's commit index. The learner on the leader's node already has these entries, except those chosen before it led.
    /// </summary>
    private void Commit(LogIndex committed, bool isFirst, Effects effects)
    {
        state.Commit(committed);
        if (Accepted.Node == self && !isFirst)
            _feed.Skip(state);
        else
            _feed.Push(state, effects);
    }

    /// <summary>Asks for the next missing chosen entries, or tells the proposer that none is missing.</summary>
    private void FetchMissing(Effects effects)
    {
        if (_transfer.Ask(Promised, Committed, effects) is { } reached)
            SendPromise(RoleAddress.Proposer(reached.Ballot.Node), effects);
    }

    private void OnFetched(Fetched fetched, Effects effects)
    {
        if (fetched.Previous > Committed)
            return;
        var count = (int)Math.Clamp(fetched.Committed - fetched.Previous, 0, fetched.Entries.Count);
        var hasMoved = state.StoreChosen(fetched.Previous, [.. fetched.Entries.Take(count)], effects);
        _feed.Push(state, effects);
        if (!hasMoved)
            return;
        _transfer.RecordProgress();
        FetchMissing(effects);
    }

    /// <summary>A proposer in phase 1 adopts this log, so it may also get entries that are not known to be chosen.</summary>
    private void OnFetch(RoleAddress from, Fetch fetch, Effects effects)
    {
        if (VotesIn(fetch.Ballot) && CheckBallot(from, fetch.Ballot, effects) && Accepted < fetch.Ballot && fetch.UpTo <= Last)
            effects.Send(from, new Fetched(fetch.Ballot, fetch.Previous, Log.Slice(fetch.Previous, fetch.UpTo, settings), Committed));
    }

    /// <summary>
    /// This node has a new durable snapshot. If the log here reaches the snapshot's index and agrees with it, the log stays. Otherwise the
    /// snapshot replaces the whole log: entries that differ were never chosen.
    /// </summary>
    private void OnSnapshotted(Snapshotted snapshotted, Effects effects)
    {
        var index = snapshotted.Index;
        Snapshot = LogIndex.Max(Snapshot, index);
        if (index >= Log.Start && index <= Last && Log.FingerprintAt(index) == snapshotted.Log)
        {
            state.Commit(index);
            _feed.Skip(state);
            Trim(effects);
            return;
        }

        Invariant.Require(index > Committed || index < Log.Start, "M2: this node's snapshot and its journal have the same past");
        if (index < Log.Start || !(MayVote || _follower.IsActive))
            return;
        state.RestartAfter(snapshotted, effects);
        _feed.Skip(state);

        // The proposer sends entries from the point given in the promise, so it must learn that this point has moved.
        if (_transfer.Ballot is not null)
            FetchMissing(effects);
        else if (Promised > Ballot.Zero)
            SendPromise(RoleAddress.Proposer(Promised.Node), effects);
    }

    private void Trim(Effects effects)
    {
        var point = LogIndex.Min(Committed, Membership.IsVoter(self) ? TrimPoint(_snapshotted, Snapshot) : Snapshot);
        if (point <= Log.Start)
            return;
        var upTo = LogIndex.Max(new LogIndex(point.Value - settings.TailEntries), Log.StartOfLast(settings.TailBytes, point));
        if (upTo - Log.Start < settings.TrimInterval && (upTo <= Log.Start || Log.BytesBetween(Log.Start, upTo) < settings.TrimBytes))
            return;

        // The entries that stay are written again, and no vote is stored meanwhile. A leader would be deposed for that, so it waits for a
        // snapshot that leaves fewer.
        var staying = Log.BytesBetween(upTo, Last);
        var wouldStall = Accepted.Node == self && Membership.Voters.Length > 1
            && staying > Math.Max(settings.TrimBytes, settings.InlineSnapshotBytes);
        if (IsTooLong || (!wouldStall && _turn.HasCome(_now, Membership.Voters.IndexOf(self), staying)))
            state.TrimUpTo(upTo, effects);
    }
}
