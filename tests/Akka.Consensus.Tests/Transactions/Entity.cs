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
}

/// <summary>Responds to a text with its balance, and treats any other message as a change.</summary>
internal sealed class Entity<T>(string id, Rules<T> rules) : TransactionalActor<T>(rules.Initial)
{
    public override string PersistenceId => id;

    protected override IReadOnlyCollection<string> EventTags => rules.Tags;

    protected override IEnumerable<string> KeysOf(object operation) => operation is Move move ? [move.Account] : [];

    protected override Vote Check(T state, object operation, out string? reason)
    {
        rules.Check?.Invoke(state);
        reason = null;
        return operation is Move { Amount: 0 } ? Vote.ReadOnly : Vote.Yes;
    }

    protected override T Apply(T state, object operation) =>
        operation is Move move ? rules.Apply(rules.UsesProperty ? State : state, move) : state;

    protected override T ApplyFormerEvent(T state, object formerEvent) =>
        rules.Former is { } former ? former(state, formerEvent) : base.ApplyFormerEvent(state, formerEvent);

    protected override T RestoreFormerSnapshot(object snapshot) =>
        rules.Former is { } former ? former(rules.Initial, snapshot) : base.RestoreFormerSnapshot(snapshot);

    protected override void OnMessage(object message)
    {
        var sender = Sender;
        if (message is string)
            TryChange(new Move("read", 0), () => sender.Tell(rules.Balance(State)), out _);
        else if (!TryChange(message, () => sender.Tell("done"), out var reason))
            sender.Tell(reason!);
    }
}
