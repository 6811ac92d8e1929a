using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A converted actor. "next" is a command, "balance" a query, and an action runs in the actor.</summary>
internal class ConvertedCounter(string id) : TransactionalActor<long>(0)
{
    private readonly List<object> _others = [];

    public override string PersistenceId => id;

    public long Value => State;

    public void Reply(object message) => Sender.Tell(message);

    public void Command(Action<ICommandTurn> handler, Func<string, object>? refusal = null) => RunCommand(handler, refusal);

    public void Change(long amount, Action done) => TryChange(new Move("change", amount), done, out _);

    public void Next() => RunCommand(turn =>
    {
        var number = State + 1;
        turn.Persist(new PayIn("", 1), _ => Reply(number));
    });

    protected long Ignore(long state, object formerEvent) => base.ApplyFormerEvent(state, formerEvent);

    protected override IEnumerable<string> KeysOf(object operation) => [((Move)operation).Account];

    protected override Vote Check(long state, object operation, out string? reason)
    {
        reason = null;
        return Vote.Yes;
    }

    protected override long Apply(long state, object operation) => state + ((Move)operation).Amount;

    protected override object ResultOf(long state, object operation) => state;

    protected override long ApplyFormerEvent(long state, object formerEvent) =>
        formerEvent is PayIn paid ? checked(state + paid.Amount) : state;

    protected override long RestoreFormerSnapshot(object snapshot) => ((PayIn)snapshot).Amount;

    // An override that only reports, as is usual in a persistent actor.
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => _others.Add(cause);

    // These meet undecided votes, as a message does that has waited for an earlier one.
    private protected override bool AwaitsVotes(object message) => message is "balance";

    protected override void OnMessage(object message)
    {
        switch (message)
        {
            case "next":
                Next();
                break;
            case "balance" or "peek":
                Reply(State);
                break;
            case "others":
                Reply(string.Join(' ', _others));
                break;
            case "stop":
                Context.Stop(Self);
                break;
            case Action<ConvertedCounter, IActorContext> action:
                action(this, Context);
                break;
            default:
                _others.Add(message is SaveSnapshotSuccess ? "saved" : message);
                break;
        }
    }
}
