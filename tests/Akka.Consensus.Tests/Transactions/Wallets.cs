using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An event, and also the operation of a transaction.</summary>
internal sealed record Spent(int Hour, int Amount);

/// <summary>A state of any kind, as the handlers of a wallet see it.</summary>
internal interface IPurse<out TSelf>
{
    IEnumerable<Spent> History { get; }

    TSelf Add(Spent spent);
}

/// <summary>Changes itself.</summary>
internal sealed class Purse : IPurse<Purse>
{
    public List<Spent> Entries { get; set; } = [];

    IEnumerable<Spent> IPurse<Purse>.History => Entries;

    public Purse Add(Spent spent)
    {
        Entries.Add(spent);
        return this;
    }
}

/// <summary>Changes a list that the next state shares.</summary>
internal sealed record SharingPurse(int Count, List<Spent> Entries) : IPurse<SharingPurse>
{
    IEnumerable<Spent> IPurse<SharingPurse>.History => Entries.Take(Count);

    public SharingPurse Add(Spent spent)
    {
        Entries.Add(spent);
        return this with { Count = Count + 1 };
    }
}

/// <summary>Is mutable, but is never changed.</summary>
internal sealed record ArrayPurse(Spent[] Entries) : IPurse<ArrayPurse>
{
    IEnumerable<Spent> IPurse<ArrayPurse>.History => Entries;

    public ArrayPurse Add(Spent spent) => new([.. Entries, spent]);
}

/// <summary>Is immutable by declaration, although a list holds its entries.</summary>
internal sealed record ViewPurse(IReadOnlyList<Spent> Entries) : IPurse<ViewPurse>
{
    IEnumerable<Spent> IPurse<ViewPurse>.History => Entries;

    public ViewPurse Add(Spent spent) => new(Entries.Append(spent).ToList());
}

/// <summary>What a handler needs from its actor, so that one handler runs in both classes.</summary>
internal interface IWallet
{
    string Describe();

    void Handle(Action handler);

    void Store(IEnumerable<Spent> events, Action stored);

    /// <summary>Stores an event that has no effect on the state, with Akka's method.</summary>
    void Audit(Action stored);

    void Save();

    void Reply(object message);
}

/// <summary>Runs each action that it receives, and passes all other messages to an observer.</summary>
internal sealed class PlainWallet(string id, Action<object> observe) : UntypedPersistentActor, IWallet
{
    private ArrayPurse _purse = new([]);

    public override string PersistenceId => id;

    public string Describe() => string.Join(' ', _purse.Entries.AsEnumerable());

    public void Handle(Action handler) => handler();

    public void Store(IEnumerable<Spent> events, Action stored) => PersistAll(events, spent =>
    {
        _purse = _purse.Add(spent);
        stored();
    });

    public void Audit(Action stored) => Persist("audited", _ => stored());

    public void Save() => SaveSnapshot(_purse);

    public void Reply(object message) => Sender.Tell(message);

    protected override void OnCommand(object message) => (message as Action<IWallet> ?? (_ => observe(message)))(this);

    protected override void OnRecover(object message) => _purse = message switch
    {
        SnapshotOffer offer => (ArrayPurse)offer.Snapshot,
        Spent spent => _purse.Add(spent),
        _ => _purse,
    };
}

/// <summary>The conversion of <see cref="PlainWallet"/>.</summary>
/// <param name="id">The persistence id.</param>
/// <param name="observe">Takes the messages that are no actions.</param>
/// <param name="isFirstDeployment">Whether the former class may run.</param>
/// <param name="initial">The empty purse, which all wallets share.</param>
internal sealed class ConvertedWallet<T>(string id, Action<object> observe, bool isFirstDeployment, T initial)
    : TransactionalActor<T>(initial), IWallet
    where T : class, IPurse<T>
{
    private ICommandTurn _turn = null!;

    public override string PersistenceId => id;

    protected override bool SupportsFormerClass => isFirstDeployment;

    public string Describe() => string.Join(' ', typeof(T) == typeof(ViewPurse) ? State.History : ReadState(purse => purse.History));

    public void Handle(Action handler) => RunCommand(turn =>
    {
        _turn = turn;
        handler();
    });

    public void Store(IEnumerable<Spent> events, Action stored) => _turn.PersistAll(events, _ => stored());

    public void Audit(Action stored) => _turn.Persist("audited", _ => stored());

    public void Save() => SaveSnapshot(ReadState(purse => purse));

    public void Reply(object message) => Sender.Tell(message);

    protected override void OnMessage(object message) => (message as Action<IWallet> ?? (_ => observe(message)))(this);

    protected override T RestoreFormerSnapshot(object snapshot) => (T)snapshot;

    protected override T ApplyFormerEvent(T state, object formerEvent) => formerEvent is Spent spent ? state.Add(spent) : state;

    protected override T Apply(T state, object operation) => state.Add((Spent)operation);

    protected override IEnumerable<string> KeysOf(object operation) => ["purse"];

    protected override Vote Check(T state, object operation, out string? reason)
    {
        reason = null;
        return Vote.Yes;
    }
}
