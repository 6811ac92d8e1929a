using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>Coordinates one transaction on one node. Each protocol has its own subclass. Not thread-safe.</summary>
internal abstract class Coordinator(Transaction transaction, CommitSettings settings)
{
    // A participant that does not acknowledge a decision may be down for days. So the decision is resent less and less often, up to this
    // number of retry intervals apart. The participant inquires by itself when it is back.
    private const int MaxBackoffIntervals = 32;

    private TimeSpan _sentAt;
    private int _repeats;
    private string? _reason;

    /// <summary>The transaction.</summary>
    public Transaction Transaction => transaction;

    /// <summary>The decision; null if none was made.</summary>
    public Decision? Decision { get; private set; }

    /// <summary>The reason for an abort; otherwise null.</summary>
    public string? Reason => Decision == AtomicCommit.Decision.Abort ? _reason : null;

    /// <summary>Whether the coordinator has finished.</summary>
    public abstract bool IsOver { get; }

    /// <summary>Whether the decision is lost: no node knows it, and none ever will.</summary>
    public bool IsForgotten { get; protected set; }

    /// <summary>The participants that the coordinator is waiting for.</summary>
    public abstract IReadOnlyCollection<string> Awaited { get; }

    /// <summary>When the transaction started on this node.</summary>
    public TimeSpan BegunAt { get; private set; }

    /// <summary>
    /// Whether this coordinator began the transaction itself and is still collecting votes in time. After that it may lack a quorum that
    /// other nodes have.
    /// </summary>
    public bool IsCollecting(TimeSpan now) => Decision is null && Operations.Count > 0 && now < Deadline;

    /// <summary>When the transaction is aborted if votes are missing.</summary>
    protected TimeSpan Deadline { get; set; }

    /// <summary>The participants' operations; empty if this coordinator only finishes a transaction that another node began.</summary>
    protected IReadOnlyList<Operation> Operations { get; private set; } = [];

    /// <summary>Begins the transaction.</summary>
    public virtual void Begin(TimeSpan now, IReadOnlyList<Operation> operations, TimeSpan timeout, Effects effects)
    {
        Operations = operations;
        BegunAt = now;
        Deadline = Support.Deadline.After(now, timeout);
        SendNow(now, effects);
    }

    /// <summary>Restores a stored commit after a crash.</summary>
    public virtual void Recover(TimeSpan now, CommitDecided stored) => BegunAt = now;

    /// <summary>Restores a transaction that was undecided before a crash.</summary>
    public virtual void RecoverUndecided(TimeSpan now) => BegunAt = now;

    /// <summary>Handles the passage of time: deadlines and resends.</summary>
    public virtual void Tick(TimeSpan now, Effects effects)
    {
        if (now - _sentAt < ExponentialBackoff.After(_repeats, settings.RetryInterval, MaxBackoffIntervals * settings.RetryInterval))
            return;
        SendNow(now, effects);
        if (Decision is not null)
            _repeats++;
    }

    /// <summary>Handles a message about the transaction.</summary>
    public abstract void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects);

    /// <summary>The address of a participant.</summary>
    protected static RoleAddress At(string participant) => new(Role.Participant, participant);

    /// <summary>Sends all messages that need an answer.</summary>
    protected abstract void Send(TimeSpan now, Effects effects);

    /// <summary>Calls <see cref="Send"/>, and restarts the retry interval.</summary>
    protected void SendNow(TimeSpan now, Effects effects)
    {
        _sentAt = now;
        Send(now, effects);
    }

    /// <summary>Asks one participant to prepare.</summary>
    protected virtual void SendPrepare(RoleAddress to, Prepare prepare, Effects effects) => effects.Send(to, prepare);

    /// <summary>Records the decision. Truncates a long reason, because thousands of outcomes are remembered.</summary>
    protected void SetDecision(Decision decision, string? reason = null)
    {
        Invariant.Require(Decision is null || Decision == decision, "AC4: a decision stays");
        Decision = decision;
        _reason ??= reason is null ? null : PlainText.Shorten(reason, Transaction.MaxReasonLength);
    }

    /// <summary>Asks those participants to prepare that have not voted.</summary>
    protected void SendPrepare(IReadOnlyCollection<string> awaited, Effects effects)
    {
        for (var i = 0; i < Operations.Count; i++)
        {
            if (awaited.Contains(transaction.Participants[i]))
                SendPrepare(At(transaction.Participants[i]), new Prepare(transaction, Operations[i]), effects);
        }
    }
}
