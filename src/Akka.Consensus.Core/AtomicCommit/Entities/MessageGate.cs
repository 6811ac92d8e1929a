namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>A message of the application, or a command that waits.</summary>
/// <param name="Message">The message.</param>
/// <param name="Sender">Its sender.</param>
/// <param name="LastVote">The number of the last writing vote before it; null for a request to stop, which reads nothing.</param>
internal readonly record struct Arrival(object Message, object Sender, long? LastVote = null);

/// <summary>Follows the commands of one turn through the mailbox, and lets the entity vote again.</summary>
internal sealed record TurnEnded : IMessage;

/// <summary>
/// Decides when an entity handles the application's messages: in their order, and each only when the outcomes of all writing votes before
/// it are stored. A caller can thus get its answer at the decision, because its next message sees the commit. Not thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// A message does not wait for later votes, so a busy key cannot starve it. Votes do not wait for messages, so a stuck transaction does not
/// block other keys. The gate returns all that it holds together, and takes back those that must wait on. So it is empty while the
/// application runs, and a message that the application takes from its stash comes before the later ones.
/// </para>
/// <para>
/// A command may read and change the whole state, so it runs only while no transaction is undecided. While commands wait, no further
/// transaction votes. Their turn then covers all that have arrived, and ends with the admission of the waiting transactions. So the two
/// sides alternate. A transaction behind the commands waits for all undecided ones, and wounds the younger of them, so no deadlock arises.
/// </para>
/// </remarks>
internal class MessageGate<TState>(EntityCore<TState> entity, TimeSpan commandTimeout)
{
    public const int MaxMessages = 10_000;

    private const int MaxPostponed = 1000;

    // Nobody would learn of their refusal, so these commands outlast an overdue transaction, without blocking the messages.
    private readonly List<Arrival> _postponed = [];

    // A command of a hook or a callback goes before the messages, one of which may stop the entity.
    private readonly List<Arrival> _commands = [];
    private List<Arrival> _messages = [];

    // The messages that were returned, and have not come back yet.
    private Queue<Arrival>? _returned;
    private TimeSpan? _waitingSince;

    // Commands have waited for this transaction in vain. Until it is decided, the next ones do not delay the entity again.
    private TransactionId? _overdue;

    /// <summary>Whether commands wait for their turn.</summary>
    public bool HasCommands => _waitingSince is not null;

    public bool IsHolding => HasCommands || _messages.Count > 0;

    /// <summary>Whether a command may run now. If not, it goes to <see cref="HoldCommand"/>.</summary>
    public bool MayRunCommand => !HasCommands && IsFree && entity.Objection is null;

    protected virtual bool IsFree => entity.OldestUndecided is null && !entity.IsWriting;

    private bool IsOverdue => _overdue is { } id && id == entity.OldestUndecided;

    private bool MayResumePostponed => _postponed.Count > 0 && !IsOverdue;

    /// <summary>Call it for each message, also when it comes back. It then waits for the same votes as before.</summary>
    public Arrival Register(object message, object sender, bool isStop) =>
        _returned?.TryPeek(out var next) == true && next.Message == message && next.Sender == sender
            ? _returned.Dequeue()
            : new Arrival(message, sender, isStop ? null : entity.LastWritingVote);

    /// <summary>Whether the message is handled now. If not, it goes to <see cref="TryHold"/>.</summary>
    public virtual bool MayPass(Arrival arrival) =>
        !HasCommands && (arrival.Message is TurnEnded || (_messages.Count == 0 && IsReady(arrival)));

    /// <returns>False if the gate is full. That never keeps an entity from stopping or voting.</returns>
    public bool TryHold(Arrival arrival)
    {
        if (_messages.Count >= (arrival is { LastVote: null } or { Message: TurnEnded } ? 2 * MaxMessages : MaxMessages))
            return false;
        _messages.Add(arrival);
        return true;
    }

    /// <returns>Why the command is refused; null if it waits.</returns>
    public string? HoldCommand(TimeSpan now, Arrival command, bool hasSender)
    {
        if (IsOverdue && !hasSender && _postponed.Count < MaxPostponed)
        {
            _postponed.Add(command);
            return null;
        }

        if (entity.Objection is not null || IsOverdue)
        {
            return entity.Objection ?? $"Transaction {_overdue} has been undecided for longer than "
                + "akka.consensus.transactions.command-timeout. Try again later. 'akka-consensus transactions' shows what it waits for.";
        }

        _commands.Add(command);
        AwaitTurn(now);
        return null;
    }

    /// <summary>Whether <see cref="Release"/> has anything to do.</summary>
    public bool IsDue(TimeSpan now) =>
        MayResumePostponed || (HasCommands ? IsTurnDue(now) : _messages is [var first, ..] && IsReady(first));

    /// <summary>What the shell must put at the front of the mailbox. A <see cref="TurnEnded"/> gets this sender.</summary>
    public List<Arrival> Release(TimeSpan now, object self)
    {
        if (MayResumePostponed)
        {
            _commands.InsertRange(0, _postponed);
            _postponed.Clear();
            AwaitTurn(now);
        }

        if (!IsDue(now))
            return [];
        if (!HasCommands)
            return ReturnMessages();
        (_waitingSince, _overdue) = (null, entity.OldestUndecided);
        _messages.Add(new Arrival(new TurnEnded(), self));
        return [.. TakeCommands(_commands), .. ReturnMessages()];
    }

    /// <summary>Gives up the messages, whether they may pass or not.</summary>
    public List<Arrival> ReturnMessages()
    {
        (var all, _messages) = (_messages, []);
        if (all.Count > 0)
            _returned = new Queue<Arrival>(all);
        return all;
    }

    /// <summary>Gives up the commands, when the entity stops.</summary>
    public List<Arrival> ReturnCommands() => [.. TakeCommands(_postponed), .. TakeCommands(_commands)];

    /// <summary>
    /// A shard holds back the messages of transactions while it stops its entities. A stop that waited for an outcome could thus wait for
    /// its own end. It waits only for the changes that are being written, whose hooks no later instance would run.
    /// </summary>
    protected virtual bool IsReady(Arrival arrival) => arrival.LastVote is { } vote ? entity.HasStoredOutcomes(vote) : !entity.IsWriting;

    protected virtual void PauseVotes() => entity.Role.PauseVotes();

    private static Arrival[] TakeCommands(List<Arrival> commands)
    {
        var all = commands.ToArray();
        commands.Clear();
        return all;
    }

    // A wait for the journal has no limit here, because the journal's own timeout ends it.
    private bool IsTurnDue(TimeSpan now) => IsFree || (entity.OldestUndecided is not null && now - _waitingSince >= commandTimeout);

    private void AwaitTurn(TimeSpan now)
    {
        _waitingSince ??= now;
        PauseVotes();
    }
}
