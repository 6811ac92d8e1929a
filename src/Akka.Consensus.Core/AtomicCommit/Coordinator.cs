using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Coordinates one transaction on one node. The subclass of its protocol reaches the decision. This class repeats the decision until the
/// participants have acknowledged it, because a stopped entity starts only for a message. Not thread-safe.
/// </summary>
internal abstract class Coordinator(Transaction transaction, CommitSettings settings)
{
    private readonly SortedSet<string> _unacknowledged = new(StringComparer.Ordinal);
    private readonly VoteDetail?[] _details = new VoteDetail?[transaction.Participants.Length];
    private readonly bool[] _holdsReads = new bool[transaction.Participants.Length];

    // For each participant that has said Preparing: since when it owes the response to a later prepare; null if it owes none.
    private readonly Dictionary<string, TimeSpan?> _silentSince = [];
    private bool _hasPrepared;
    private TimeSpan _sentAt;
    private TimeSpan _answerAt;
    private int _repeats;
    private bool _isHurried;
    private string? _reason;

    /// <summary>The transaction.</summary>
    public Transaction Transaction => transaction;

    /// <summary>The decision; null if none was made.</summary>
    public Decision? Decision { get; private set; }

    /// <summary>The reason for an abort; otherwise null.</summary>
    public string? Reason => Decision == AtomicCommit.Decision.Abort ? _reason : null;

    /// <inheritdoc cref="Run.Request"/>
    public RequestTag? Request { get; set; }

    /// <inheritdoc cref="Run.MaxSilence"/>
    public TimeSpan MaxSilence { private get; set; }

    /// <inheritdoc cref="Run.TraceParent"/>
    public string? TraceParent { private get; set; }

    /// <summary>Null unless the transaction is an attempt.</summary>
    public DeferredForgets? Forgets { private get; set; }

    /// <summary>The node's back-offs.</summary>
    public ParticipantBackoff Backoff { private get; set; } = null!;

    /// <summary>Whether the coordinator has finished.</summary>
    public virtual bool IsOver => IsForgotten || (Decision is not null && _unacknowledged.Count == 0);

    /// <summary>Whether the decision is lost: no node knows it, and none ever will.</summary>
    public bool IsForgotten { get; protected set; }

    /// <summary>The participants or nodes that the coordinator is waiting for.</summary>
    public IReadOnlyCollection<string> Awaited => Decision is null ? Missing : _unacknowledged;

    /// <summary>Whether it only repeats an abort to participants that are not known to have prepared. They may not even exist.</summary>
    public bool IsPrecautionary => Decision == AtomicCommit.Decision.Abort && !_unacknowledged.Any(HasVoted);

    /// <summary>Whether it only waits for the node that began the transaction, because an acceptor has asked about it.</summary>
    public bool IsObserving { get; set; }

    /// <summary>When the transaction started on this node.</summary>
    public TimeSpan BegunAt { get; private set; }

    /// <summary>When this node began to deliver the decision; null before that.</summary>
    public TimeSpan? DecidedAt { get; private set; }

    /// <summary>The participants or nodes whose answers the decision needs.</summary>
    protected abstract IReadOnlyCollection<string> Missing { get; }

    /// <summary>The participants that remember a commit until all have acknowledged it.</summary>
    protected virtual IEnumerable<string> Committers => transaction.Participants;

    /// <summary>
    /// Whether the client's answer need not wait for the acknowledgements. Nothing keeps a reader from an external resource. And a client
    /// whose transactions do not wait for keys needs them to be free for its next one.
    /// </summary>
    private bool AnswersEarly =>
        Decision == AtomicCommit.Decision.Commit && Request is not null && !_holdsReads.Contains(false) && !settings.AreVotersTemporary;

    /// <summary>The participant whose vote aborts the transaction.</summary>
    protected string? Objector { private get; set; }

    /// <summary>When the transaction is aborted if votes are missing.</summary>
    protected TimeSpan Deadline { get => _isHurried ? TimeSpan.MinValue : field; set; }

    /// <summary>The participants' operations; empty if this coordinator only finishes a transaction that another node began.</summary>
    protected IReadOnlyList<Operation> Operations { get; private set; } = [];

    /// <summary>
    /// Whether this coordinator began the transaction itself and is still collecting votes in time. After that it may lack a quorum that
    /// other nodes have.
    /// </summary>
    public bool IsCollecting(TimeSpan now) => Decision is null && Operations.Count > 0 && now < Deadline;

    /// <summary>Whether the client's answer still waits for the participants, so that its next request sees the outcome there.</summary>
    public bool DelaysAnswer(TimeSpan now) => Operations.Count > 0 && _unacknowledged.Count > 0 && now < _answerAt && !AnswersEarly;

    /// <summary>Begins the transaction.</summary>
    public virtual void Begin(TimeSpan now, IReadOnlyList<Operation> operations, TimeSpan timeout, Effects effects)
    {
        Operations = operations;
        BegunAt = now;
        Deadline = Support.Deadline.After(now, timeout);
        SendNow(now, effects);
    }

    /// <summary>Continues with a stored decision, which is sent at the next tick.</summary>
    public void Resume(TimeSpan now, Decision decision, string? reason, IEnumerable<string> unacknowledged)
    {
        SetDecision(decision, reason);
        _unacknowledged.UnionWith(unacknowledged);
        (BegunAt, DecidedAt) = (now, now);
    }

    /// <summary>Restores a transaction that was undecided before a crash.</summary>
    public virtual void RecoverUndecided(TimeSpan now) => (BegunAt, Deadline) = (now, now);

    /// <summary>Ends the wait for votes at the next tick.</summary>
    public void Hurry() => _isHurried = true;

    /// <summary>Ends an attempt's wait for votes if a participant seems to be down.</summary>
    public void CheckSilence(TimeSpan now)
    {
        if (Request is not null && IsCollecting(now) && now - BegunAt >= MaxSilence
            && Missing.Any(participant => now - _silentSince.GetValueOrDefault(participant, BegunAt) >= MaxSilence))
            Deadline = now;
    }

    /// <summary>The answer to a client.</summary>
    public Outcome OutcomeFor(long number) => new(number, Decision, Reason)
    {
        Details = _details.Where((_, i) => Decision == AtomicCommit.Decision.Commit || transaction.Participants[i] == Objector)
            .OfType<VoteDetail>().ToArray(),
    };

    /// <summary>Stops waiting for the acknowledgements of some participants.</summary>
    public void Release(IEnumerable<string> participants, Effects effects)
    {
        var before = _unacknowledged.Count;
        _unacknowledged.ExceptWith(participants);
        if (before > 0 && _unacknowledged.Count == 0)
            End(effects);
    }

    /// <summary>Handles the passage of time: deadlines and resends.</summary>
    public virtual void Tick(TimeSpan now, Effects effects)
    {
        if (now - _sentAt < settings.BackoffAfter(_repeats))
            return;
        if (Decision is null)
        {
            // Frequent repeats would overload a participant with a long queue or a stalled journal.
            var pause = _silentSince.Count == 0 ? TimeSpan.Zero : settings.PauseAfter(now - BegunAt, settings.QueuedRetryInterval);
            if (now >= Deadline || now - _sentAt >= pause)
                SendNow(now, effects);
            return;
        }

        (_sentAt, _repeats) = (now, _repeats + 1);
        foreach (var participant in _unacknowledged)
            Backoff.Repeat(now, this, participant, effects);
    }

    /// <summary>Sends a participant its prepare or the decision again.</summary>
    /// <returns>False if it no longer needs either.</returns>
    public bool Repeat(string participant, Effects effects)
    {
        if (!Awaited.Contains(participant))
            return false;
        if (Decision is null)
            SendPrepare(transaction.Participants.IndexOf(participant), effects);
        else
            SendDecision([participant], effects);
        return true;
    }

    /// <summary>
    /// Stops repeating an abort to participants that cannot start or write, unless they are known to have voted. One that has voted after
    /// all asks for the decision when it runs again.
    /// </summary>
    public void Abandon(IEnumerable<string> faulty, Effects effects)
    {
        if (Decision == AtomicCommit.Decision.Abort)
            Release([.. faulty.Where(participant => _unacknowledged.Contains(participant) && !HasVoted(participant))], effects);
    }

    /// <summary>Handles a message about the transaction.</summary>
    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (Decision is not { } decision)
        {
            if (message is Preparing)
                _silentSince[from.Name] = null;
            if (message is Voted { Detail: { } detail })
                AddDetail(detail);
            if (message is Voted vote && transaction.Participants.IndexOf(from.Name) is >= 0 and var index)
                _holdsReads[index] = vote.HoldsReads;
            if (message is Voted { Vote: Vote.No })
                Objector = from.Name;
            ReceiveUndecided(now, from, message, effects);
            return;
        }

        switch (message)
        {
            case Acknowledged:
                Release([from.Name], effects);
                break;
            case NeedDecision or Voted or ThreePhase.PreCommitAcknowledged when from.Role != Role.CommitAcceptor:
            case PaxosCommit.NeedPredecessor:
                effects.SendWhenDurable(from, new Decide(transaction, decision));
                break;
        }
    }

    /// <summary>The address of a participant.</summary>
    protected static RoleAddress At(string participant) => new(Role.Participant, participant);

    /// <summary>Keeps what a vote tells the client.</summary>
    protected void AddDetail(VoteDetail detail)
    {
        if (detail.Participant < _details.Length)
            _details[detail.Participant] = detail;
    }

    /// <summary>Whether this coordinator has seen a participant's vote.</summary>
    protected virtual bool HasVoted(string participant) => !Missing.Contains(participant);

    /// <summary>Handles a message before the decision.</summary>
    protected abstract void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects);

    /// <summary>Sends all messages whose answers the decision needs.</summary>
    protected abstract void Send(TimeSpan now, Effects effects);

    /// <summary>Calls <see cref="Send"/>, and restarts the retry interval.</summary>
    protected void SendNow(TimeSpan now, Effects effects)
    {
        _sentAt = now;
        Send(now, effects);
    }

    /// <summary>Records the decision. Truncates a long reason, because thousands of outcomes are remembered.</summary>
    protected void SetDecision(Decision decision, string? reason = null)
    {
        Invariant.Require(Decision is null || Decision == decision, "AC4: a decision stays");
        Decision = decision;
        _reason ??= reason is null ? null : PlainText.Shorten(reason, Transaction.MaxReasonLength);
    }

    /// <summary>Begins to send the decision to the participants that may need it.</summary>
    protected void Deliver(TimeSpan now, IEnumerable<string> participants, Effects effects)
    {
        _unacknowledged.UnionWith(participants);
        (_sentAt, DecidedAt) = (now, now);

        // A participant that has missed the deadline is unlikely to acknowledge soon.
        _answerAt = now + (now < Deadline ? settings.MaxAnswerDelay : settings.MaxAnswerDelay / 8);
        SendDecision(_unacknowledged, effects);
        if (_unacknowledged.Count == 0)
            End(effects);
    }

    /// <summary>Sends the decision when it is durable.</summary>
    protected virtual void SendDecision(IEnumerable<string> participants, Effects effects)
    {
        foreach (var participant in participants)
            effects.SendWhenDurable(At(participant), new Decide(transaction, Decision!.Value) { IsAnswered = AnswersEarly });
    }

    /// <summary>No participant needs the decision any more.</summary>
    protected virtual void End(Effects effects)
    {
        foreach (var participant in Committers.Where(_ => Decision == AtomicCommit.Decision.Commit))
        {
            if (Forgets is null)
                effects.SendWhenDurable(At(participant), new Forget(transaction.Id));
            else
                Forgets.Add(_sentAt, participant, transaction.Id);
        }
    }

    /// <summary>Asks those participants to prepare that have not voted, once the beginning of the transaction is durable.</summary>
    protected void SendPrepare(TimeSpan now, IReadOnlyCollection<string> awaited, Effects effects)
    {
        (var isRepeat, _hasPrepared) = (_hasPrepared, true);

        // In Paxos Commit, no vote shows until all are cast. It is useless to ask the others again while one participant is down.
        if (isRepeat && Backoff.FindUnresponsive(now, awaited) is { } unresponsive)
            awaited = [unresponsive];
        for (var i = 0; i < Operations.Count; i++)
        {
            var participant = transaction.Participants[i];
            if (!awaited.Contains(participant))
                continue;
            if (_silentSince.TryGetValue(participant, out var since))
                _silentSince[participant] = since ?? now;
            if (isRepeat)
                Backoff.Repeat(now, this, participant, effects);
            else
                SendPrepare(i, effects);
        }
    }

    /// <summary>The reason for an abort at the deadline.</summary>
    protected string NoVoteFrom(IEnumerable<string> participants) => _isHurried
        ? "a voter stopped or was replaced before all participants had voted"
        : Abort.NoVote + string.Join(", ", participants);

    private void SendPrepare(int index, Effects effects)
    {
        var participant = transaction.Participants[index];
        effects.SendWhenDurable(At(participant), new Prepare(transaction, Operations[index], Request)
        {
            IsBatched = this is PaxosCommit.BatchingCoordinator,
            Forgotten = Forgets?.Take(participant) ?? [],
            TraceParent = TraceParent,
        });
    }
}
