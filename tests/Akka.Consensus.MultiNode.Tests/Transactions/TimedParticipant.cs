using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>A participant that always votes yes, once the test allows it.</summary>
internal sealed class TimedParticipant(string name, Func<Task> beforeVote, Action<Decision> decided) : ParticipantActor
{
    private sealed record Ready(TransactionId Id);

    private bool _hasVoted;

    public override string PersistenceId => name;

    protected override void Recovered(IReadOnlySet<TransactionId> known) => _hasVoted = known.Count > 0;

    protected override void Prepare(TransactionId id, object operation) => beforeVote().PipeTo(Self, success: () => new Ready(id));

    protected override void Finish(TransactionId id, object operation, Decision decision)
    {
        decided(decision);
        Finished(id);
    }

    protected override void OnMessage(object message)
    {
        if (message is not Ready ready)
            return;
        _hasVoted = true;
        CastVote(ready.Id, Vote.Yes);
    }

    // A participant aborts if it is asked for the decision before it has voted. That would race with the test's steps.
    private protected override bool Ignores(IMessage message) => message is NeedDecision && !_hasVoted;
}
