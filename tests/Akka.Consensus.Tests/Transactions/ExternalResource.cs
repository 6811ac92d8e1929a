using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A resource with a participant as a user would write it. It outlives that actor, and counts its commits.</summary>
internal sealed class ExternalResource(string name)
{
    private readonly ConcurrentDictionary<TransactionId, Decision> _decisions = [];
    private volatile TaskCompletionSource<Vote>? _paused;

    public Props Props => Props.Create<Guard>(name, this);

    public long Commits => _decisions.Count(decision => decision.Value == Decision.Commit);

    /// <summary>Delays all votes until <see cref="Resume"/>.</summary>
    public void Pause() => _paused = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Resume() => _paused!.SetResult(Vote.Yes);

    private sealed class Guard(string name, ExternalResource resource) : ParticipantActor
    {
        public override string PersistenceId => name;

        protected override void Prepare(TransactionId id, object operation) =>
            InBackground(() => resource._paused?.Task ?? Task.FromResult(Vote.Yes), vote => CastVote(id, vote));

        protected override void Finish(TransactionId id, object operation, Decision decision)
        {
            resource._decisions[id] = decision;
            Finished(id);
        }

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
