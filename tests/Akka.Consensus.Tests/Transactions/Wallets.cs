using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An event, and also the operation of a transaction.</summary>
internal sealed record Spent(int Hour, string Article, int Amount);

/// <summary>A mutable state. Only a snapshot stores its note, and only the running actor needs its outbox.</summary>
internal sealed class Purse
{
    public int Total { get; set; }

    public int SinceSnapshot { get; set; }

    public int Note { get; set; }

    public Dictionary<string, Line> Lines { get; set; } = [];

    public List<Spent> Recent { get; set; } = [];

    public List<int> Outbox { get; set; } = [];

    public Purse Add(Spent spent)
    {
        (Total, SinceSnapshot) = (Total + spent.Amount, SinceSnapshot + 1);
        Lines.TryAdd(spent.Article, new Line());
        Lines[spent.Article].Quantity += spent.Amount;
        Recent.Add(spent);
        Outbox.Add(spent.Amount);
        return this;
    }

    public Purse Copy() => new()
    {
        Total = Total,
        SinceSnapshot = SinceSnapshot,
        Note = Note,
        Lines = Lines.ToDictionary(line => line.Key, line => new Line { Quantity = line.Value.Quantity }),
        Recent = [.. Recent],
        Outbox = [.. Outbox],
    };

    /// <summary>A replay brings expired entries back, so they are left out.</summary>
    public string Describe(int hour) => $"{Total}, {SinceSnapshot} since the snapshot, note {Note}, outbox [{string.Join(' ', Outbox)}], "
        + $"recent [{string.Join(' ', Recent.Where(spent => !HasExpired(spent, hour)).Select(spent => spent.Hour))}], "
        + string.Join(' ', Lines.Select(line => $"{line.Key}={line.Value.Quantity}").Order(StringComparer.Ordinal));

    public void DropExpired(int hour) => Recent.RemoveAll(spent => HasExpired(spent, hour));

    private static bool HasExpired(Spent spent, int hour) => spent.Hour < hour - 1;

    internal sealed class Line
    {
        public int Quantity { get; set; }
    }
}

/// <summary>What a handler needs from its actor, so that one handler runs in both classes.</summary>
internal interface IWallet
{
    Purse Purse { get; }

    /// <summary>Whether the library applies the events.</summary>
    bool IsConverted { get; }

    void Handle(Action handler);

    void Store(IEnumerable<Spent> events, Action<Spent> stored);

    void SaveSnapshot(object snapshot);

    void Reply(object message);
}

/// <summary>Runs each action that it receives, and passes all other messages to an observer.</summary>
internal sealed class PlainWallet(string id, Action<object> observe) : UntypedPersistentActor, IWallet
{
    public override string PersistenceId => id;

    public Purse Purse { get; private set; } = new();

    public bool IsConverted => false;

    public void Handle(Action handler) => handler();

    public void Store(IEnumerable<Spent> events, Action<Spent> stored) => PersistAll(events, stored);

    public void Reply(object message) => Sender.Tell(message);

    protected override void OnCommand(object message) => (message as Action<IWallet> ?? (_ => observe(message)))(this);

    protected override void OnRecover(object message)
    {
        if (message is SnapshotOffer offer)
            Purse = (Purse)offer.Snapshot;
        else if (message is Spent spent)
            Purse.Add(spent);
        else
            Purse.Outbox.Clear();
    }
}

/// <summary>The conversion of <see cref="PlainWallet"/>.</summary>
internal sealed class ConvertedWallet(string id, Action<object> observe, bool isFirstDeployment, bool appliesInPlace)
    : TransactionalActor<Purse>(new Purse()), IWallet
{
    private ICommandTurn _turn = null!;

    public override string PersistenceId => id;

    public Purse Purse => State;

    public bool IsConverted => true;

    protected override bool SupportsFormerClass => isFirstDeployment;

    public void Handle(Action handler) => RunCommand(turn =>
    {
        _turn = turn;
        handler();
    });

    public void Store(IEnumerable<Spent> events, Action<Spent> stored) => _turn.PersistAll(events, stored);

    public void Reply(object message) => Sender.Tell(message);

    protected override void OnMessage(object message) => (message as Action<IWallet> ?? (_ => observe(message)))(this);

    protected override void Recovered(IReadOnlySet<TransactionId> known) => State.Outbox.Clear();

    protected override Purse RestoreFormerSnapshot(object snapshot) => (Purse)snapshot;

    protected override Purse ApplyFormerEvent(Purse state, object formerEvent) => Apply(state, formerEvent);

    protected override Purse Apply(Purse state, object operation) => (appliesInPlace ? state : state.Copy()).Add((Spent)operation);

    protected override IEnumerable<string> KeysOf(object operation) => ["purse"];

    protected override Vote Check(Purse state, object operation, out string? reason)
    {
        reason = null;
        return Vote.Yes;
    }
}
