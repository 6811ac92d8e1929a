using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The code of an <see cref="Entity{T}"/>.</summary>
internal sealed record Rules<T>(T Initial, Func<T, Move, T> Apply, Func<T, long> Balance)
{
    public Action<T>? Check { get; init; }

    public Func<T, object, T>? Former { get; init; }

    public bool UsesProperty { get; init; }

    public string[] Tags { get; init; } = [];

    public bool? MayChangeInPlace { get; init; }

    public IEqualityComparer<T>? Comparer { get; init; }

    /// <summary>Without <see cref="Former"/>, the class does not override the methods for former events.</summary>
    public Props PropsOf(string id) => Former is null ? Props.Create<Entity<T>>(id, this) : Props.Create<ConvertedEntity<T>>(id, this);
}

/// <summary>Responds to a text with its balance, runs an action, and treats any other message as a change.</summary>
internal class Entity<T>(string id, Rules<T> rules) : TransactionalActor<T>(rules.Initial)
{
    public override string PersistenceId => id;

    protected override IReadOnlyCollection<string> EventTags => rules.Tags;

    protected override bool MayChangeStateInPlace => rules.MayChangeInPlace ?? base.MayChangeStateInPlace;

    protected override IEqualityComparer<T>? SnapshotComparer => rules.Comparer;

    protected override IEnumerable<string> KeysOf(object operation) => operation is Move move ? [move.Account] : [];

    protected override Vote Check(T state, object operation, out string? reason)
    {
        rules.Check?.Invoke(state);
        reason = null;
        return operation is Move { Amount: 0 } ? Vote.ReadOnly : Vote.Yes;
    }

    protected override T Apply(T state, object operation) =>
        operation is Move move ? rules.Apply(rules.UsesProperty ? State : state, move) : state;

    // These meet undecided votes, as a message does that has waited for an earlier one.
    private protected override bool AwaitsVotes(object message) => message is string and not "peek";

    protected override void OnMessage(object message)
    {
        var sender = Sender;
        if (message is Action<Entity<T>, IActorContext> habit)
            habit(this, Context);
        else if (message is string)
            TryChange(new Move("read", 0), () => sender.Tell(ReadState(rules.Balance)), out _);
        else if (!TryChange(message, () => sender.Tell("done"), out var reason))
            sender.Tell(reason!);
    }
}

internal sealed class ConvertedEntity<T>(string id, Rules<T> rules) : Entity<T>(id, rules)
{
    private readonly Rules<T> _rules = rules;

    protected override T ApplyFormerEvent(T state, object formerEvent) => _rules.Former!(state, formerEvent);

    protected override T RestoreFormerSnapshot(object snapshot) => _rules.Former!(_rules.Initial, snapshot);
}
