using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>A participant's progress in a transaction.</summary>
internal enum BranchState
{
    /// <summary>The application is preparing; the participant has not voted.</summary>
    Voting,

    /// <summary>
    /// The participant has durably voted yes and is in doubt. It must be able to commit and to abort until it learns the decision.
    /// </summary>
    Prepared,

    /// <summary>In three-phase commit: the participant knows that all have voted yes.</summary>
    PreCommitted,

    /// <summary>The participant has stored the decision; the application is carrying it out.</summary>
    Finishing,

    /// <summary>The decision is carried out. The participant remembers it until nobody can ask for it any more.</summary>
    Done,
}

/// <summary>One transaction of one participant. Each protocol has its own subclass. Not thread-safe.</summary>
internal abstract class Branch(string name, Transaction transaction, Operation operation, CommitSettings settings)
{
    // After so many repeated acknowledgements, the transaction's own nodes may be gone. Every second one then goes to any voter.
    private const int RepeatsBeforeAnyVoter = 3;

    private int _unanswered;
    private int _repeats;

    /// <summary>The participant's name.</summary>
    public string Name => name;

    /// <summary>The transaction.</summary>
    public Transaction Transaction => transaction;

    /// <summary>What the participant is asked to do.</summary>
    public Operation Operation => operation;

    /// <summary>The request, if the transaction is an attempt.</summary>
    public RequestTag? Request { get; set; }

    /// <summary>An attempt's place in the queue, until it votes.</summary>
    public KeyClaim? Claim { get; set; }

    /// <inheritdoc cref="Prepare.IsBatched"/>
    public bool IsBatched { get; set; }

    /// <summary>Whether its vote may be stacked on another, and others on it.</summary>
    public bool MayStack { get; set; }

    /// <inheritdoc cref="Voted.HoldsReads"/>
    public bool HoldsReads { get; set; }

    /// <summary>The undecided votes that are stacked on each other with this one, from the bottom; null if there are none.</summary>
    public List<Branch>? Chain { get; set; }

    /// <summary>The undecided transaction on which the vote is stacked; null for none.</summary>
    public Branch? Below => Chain?.IndexOf(this) is > 0 and var index ? Chain[index - 1] : null;

    /// <summary>Whether the commit has arrived before that of the predecessor.</summary>
    public bool IsCommitEarly { get; set; }

    /// <inheritdoc cref="Decide.IsAnswered"/>
    public bool IsAnswered { get; set; }

    /// <summary>The last wound that was passed down to it.</summary>
    public (TimeSpan At, long Timestamp)? LastWound { get; set; }

    /// <inheritdoc cref="Run.TraceParent"/>
    public string? TraceParent { get; set; }

    /// <summary>What the vote tells the client.</summary>
    public VoteDetail? Detail { get; set; }

    /// <summary>Whether the application has the operation, and has not voted.</summary>
    public bool IsPreparing => State == BranchState.Voting && Claim?.IsRunning != false;

    /// <summary>
    /// Whether silence is to be expected: an attempt may wait in another participant's queue, and its <see cref="Forget"/> is deferred.
    /// </summary>
    public bool IsPatient =>
        Request is not null && (IsInDoubt ? !HasRecovered && _unanswered == 0 : State == BranchState.Done && _repeats == 0);

    /// <summary>Whether this incarnation has acknowledged the commit of an attempt once, so its forget is on its way.</summary>
    public bool ExpectsForget => State == BranchState.Done && IsPatient && AskedAt != default;

    /// <summary>The participant's progress.</summary>
    public BranchState State { get; set; }

    /// <summary>The decision; null if unknown.</summary>
    public Decision? Decision { get; private set; }

    /// <summary>Whether the participant has nothing to commit, but must wait for the decision.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>Whether the participant is waiting for a decision that it cannot make itself.</summary>
    public bool IsInDoubt => State is BranchState.Prepared or BranchState.PreCommitted;

    /// <summary>When the transaction started here, or was recovered.</summary>
    public TimeSpan Since { get; set; }

    /// <summary>When the last message was sent that is resent if nobody answers.</summary>
    public TimeSpan AskedAt { get; set; }

    /// <summary>When the coordinator was last heard.</summary>
    public TimeSpan HeardAt
    {
        get;
        set
        {
            field = value;
            _unanswered = 0;
        }
    }

    /// <summary>Whether the participant was already in doubt when its process restarted.</summary>
    public bool HasRecovered { get; set; }

    /// <summary>The coordinator that told the decision and has not received the acknowledgement; null for none.</summary>
    public RoleAddress? ToldBy { get; set; }

    /// <summary>The nodes or participants that it is waiting for.</summary>
    public virtual string Awaited => $"coordinator {transaction.Coordinator}";

    /// <summary>Whether it may vote no after a yes, once it knows that the transaction was aborted.</summary>
    public virtual bool MayVoteAgain => true;

    /// <summary>Whether a participant with nothing to commit may leave before the decision.</summary>
    public virtual bool MayVoteReadOnly => true;

    /// <summary>Whether it presumes a crash after a silence. Then it must inquire at a fixed rate.</summary>
    protected virtual bool SuspectsBySilence => false;

    /// <summary>The transaction's coordinator.</summary>
    protected RoleAddress Coordinator => new(Role.Coordinator, transaction.Coordinator.Value);

    /// <summary>Timeouts and limits.</summary>
    protected CommitSettings Settings => settings;

    /// <summary>Sends the vote.</summary>
    public virtual void SendVote(Vote vote, string? reason, Effects effects) =>
        effects.SendWhenDurable(Coordinator,
            new Voted(transaction, vote, reason, Detail) { After = Below?.Transaction, HoldsReads = HoldsReads });

    /// <summary>Acknowledges that the decision was carried out.</summary>
    public void SendAcknowledgement(Effects effects)
    {
        var acknowledged = new Acknowledged(transaction, Decision!.Value) { IsAnswered = IsAnswered };
        effects.SendWhenDurable(ToldBy ?? AcknowledgementTarget(), acknowledged);
        ToldBy = null;
    }

    /// <summary>Called when the decision is stored. Tells it to others if that is this participant's task.</summary>
    public virtual void Announce(Effects effects)
    {
    }

    /// <summary>Answers another participant in doubt when this one is in doubt too.</summary>
    public virtual void Answer(RoleAddress peer, Effects effects) =>
        effects.Send(peer, new Waiting(transaction.Id, HasVotesAbove: Chain is [.., var top] && top != this));

    /// <summary>Records the decision.</summary>
    public virtual void Learn(Decision decision)
    {
        Invariant.Require(Decision is null || Decision == decision, "AC1: all who decide agree");
        Decision = decision;
    }

    /// <summary>
    /// A node does not know the decision, and may have forgotten it. The coordinator remembers a commit until all participants have
    /// acknowledged it. So if it has forgotten a transaction that this participant has not finished, the transaction was not committed.
    /// </summary>
    public virtual void LearnUnknown(RoleAddress from)
    {
        if (IsInDoubt && from == Coordinator)
            Learn(AtomicCommit.Decision.Abort);
    }

    /// <summary>Handles a message that only this protocol has.</summary>
    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
    }

    /// <summary>Handles the passage of time: resends.</summary>
    /// <param name="now">The time.</param>
    /// <param name="budget">Limits the routine messages of all the participant's transactions together.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Tick(TimeSpan now, RepeatBudget budget, Effects effects)
    {
        var pause = IsPatient ? (IsInDoubt ? settings.DecisionWait : settings.ForgetWait) : settings.BackoffAfter(_repeats);
        var isRoutineInquiry = IsInDoubt && _unanswered == 0 && !HasRecovered && !SuspectsBySilence;
        if (now - AskedAt < (isRoutineInquiry ? settings.PauseAfter(now - Since, pause) : pause))
            return;

        // The coordinator repeats a decision, and sends a Forget when it is due. These messages only guard against its crash.
        if ((isRoutineInquiry || (State == BranchState.Done && _repeats > 0)) && !budget.TryTake(now))
            return;

        // The coordinator owed no message during a longer pause.
        if (isRoutineInquiry && HeardAt < now - pause)
            HeardAt = now - pause;
        AskedAt = now;
        if (IsInDoubt)
        {
            if (AreVotersSilent(now))
                effects.Send(CoordinatorRole.AnyVoter, new NeedDecision(transaction));
            InquireDecision(now, effects);
        }
        else if (State == BranchState.Done)
        {
            if (++_repeats > RepeatsBeforeAnyVoter && int.IsEvenInteger(_repeats))
                ToldBy = CoordinatorRole.AnyVoter;
            SendAcknowledgement(effects);
        }
    }

    /// <summary>The coordinator to acknowledge to if none has told the decision.</summary>
    protected virtual RoleAddress AcknowledgementTarget() => Coordinator;

    /// <summary>Tries to learn the decision.</summary>
    protected virtual void InquireDecision(TimeSpan now, Effects effects)
    {
        _unanswered++;
        effects.Send(Coordinator, new NeedDecision(transaction));
    }

    /// <summary>
    /// Whether the coordinator has left two inquiries unanswered, so that others are asked too. This is safe even if the coordinator is
    /// running, but has a cost: a participant that has not voted yet refuses, which aborts the transaction.
    /// </summary>
    protected bool IsCoordinatorSilent => _unanswered >= 2;

    /// <summary>Whether no node has answered for so long that those of the transaction may have been replaced.</summary>
    protected bool AreVotersSilent(TimeSpan now) => IsCoordinatorSilent && now - HeardAt >= settings.SuspicionTimeout;

    /// <summary>A participant that knows the decision tells it, and one that has not voted aborts.</summary>
    protected void AskOtherParticipants(Effects effects)
    {
        foreach (var peer in transaction.Participants.Where(p => p != name))
            effects.Send(new RoleAddress(Role.Participant, peer), new NeedDecision(transaction));
    }
}
