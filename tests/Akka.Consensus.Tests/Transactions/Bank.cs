using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Adds to an account, or withdraws from it if the amount is negative.</summary>
public sealed record Move(string Account, long Amount);

/// <summary>Requests the balance of an account. An early request has arrived before the undecided votes.</summary>
public sealed record GetBalance(string Account, bool IsEarly = false);

/// <summary>Deposits outside any transaction.</summary>
public sealed record PayIn(string Account, long Amount);

/// <summary>Requests the id of the actor's current incarnation.</summary>
public sealed record GetIncarnation;

/// <summary>Makes the actor fail and restart.</summary>
public sealed record Fail;

/// <summary>A bank with some accounts.</summary>
public sealed class Bank(string name) : TransactionalActor<ImmutableDictionary<string, long>>(ImmutableDictionary<string, long>.Empty)
{
    private readonly string _incarnation = Guid.NewGuid().ToString();

    public override string PersistenceId => $"bank-{name}";

    protected override IEnumerable<string> KeysOf(object operation) => [((Move)operation).Account];

    protected override Vote Check(ImmutableDictionary<string, long> state, object operation, out string? reason)
    {
        var move = (Move)operation;
        var balance = state.GetValueOrDefault(move.Account);
        reason = balance + move.Amount < 0 ? $"{move.Account} has only {balance}" : null;
        return reason is not null ? Vote.No : move.Amount == 0 ? Vote.ReadOnly : Vote.Yes;
    }

    protected override ImmutableDictionary<string, long> Apply(ImmutableDictionary<string, long> state, object operation)
    {
        var move = (Move)operation;
        if (move.Amount == 0)
            throw new InvalidOperationException("there is nothing to apply");
        return state.SetItem(move.Account, state.GetValueOrDefault(move.Account) + move.Amount);
    }

    protected override object ResultOf(ImmutableDictionary<string, long> state, object operation) =>
        state.GetValueOrDefault(((Move)operation).Account);

    // These meet undecided votes, as a message does that has waited for an earlier one.
    private protected override bool AwaitsVotes(object message) =>
        message is not (PayIn or Fail or GetIncarnation or GetBalance { IsEarly: true });

    protected override void OnMessage(object message)
    {
        switch (message)
        {
            case GetBalance get:
                Sender.Tell(State.GetValueOrDefault(get.Account));
                break;
            case PayIn pay:
                var sender = Sender;
                if (!TryChange(new Move(pay.Account, pay.Amount), () => sender.Tell("paid in"), out var reason))
                    sender.Tell(reason!);
                break;
            case GetIncarnation:
                Sender.Tell(_incarnation);
                break;
            case Fail:
                throw new InvalidOperationException("asked to fail");
        }
    }
}
