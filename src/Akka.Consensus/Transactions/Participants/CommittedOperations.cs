using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds the committed operations in the events that a query of Akka.Persistence.Query returns. Create one for each run of a query, and
/// pass it the events in order. The query may begin at any offset, and may cover many entities.
/// </summary>
/// <remarks>
/// The process need not be a member of the cluster. If it runs nothing else of Akka.Consensus, create this object before the read journal,
/// because it registers the serializer of the events. Or add <see cref="Consensus.DefaultConfig"/> to the configuration.
/// <para>An operation is stored in the event of its vote, not of its commit. If the vote precedes the query's offset, it is read from the
/// write journal. The events of commands and of a former class are not operations: read them from the envelope.</para>
/// </remarks>
/// <param name="system">An ActorSystem with the entities' journal and the serializers of their operations.</param>
/// <param name="journalPluginId">The entities' write journal; empty for the default one.</param>
public sealed class CommittedOperations(ActorSystem system, string journalPluginId = "")
{
    private const int EventsPerRead = 100;

    private readonly ExtendedActorSystem _system = WithSerializer(system);
    private readonly ConcurrentDictionary<(string, TransactionId), Prepared> _undecided = [];

    /// <summary>Returns the operation that an event has applied, by a commit or by <c>TryChange</c>; null for any other event.</summary>
    /// <param name="persistenceId">The envelope's <c>PersistenceId</c>.</param>
    /// <param name="sequenceNr">The envelope's <c>SequenceNr</c>.</param>
    /// <param name="storedEvent">The envelope's <c>Event</c>.</param>
    /// <param name="cancellationToken">Cancels the wait for the journal, which is read if the vote precedes the query's offset.</param>
    /// <exception cref="InvalidOperationException">The event with the operation was deleted.</exception>
    public async Task<object?> ReadAsync(string persistenceId, long sequenceNr, object storedEvent,
        CancellationToken cancellationToken = default) =>
        (await ReadCommittedAsync(persistenceId, sequenceNr, storedEvent, cancellationToken).ConfigureAwait(false))?.Operation;

    /// <summary>Like <see cref="ReadAsync"/>, and also returns the id of the operation's transaction.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<CommittedOperation?> ReadCommittedAsync(string persistenceId, long sequenceNr, object storedEvent,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        ArgumentNullException.ThrowIfNull(storedEvent);
        switch (storedEvent)
        {
            case Changed changed:
                return new CommittedOperation(Operations.ReadStored(_system, changed.Operation));
            case Prepared prepared:
                _undecided[(persistenceId, prepared.Transaction.Id)] = prepared;
                return null;
            case BranchDecided decided:
                _undecided.TryRemove((persistenceId, decided.Id), out var vote);
                if (decided.Decision != Decision.Commit)
                    return null;
                vote ??= await FindVoteAsync(persistenceId, sequenceNr, decided.Id, cancellationToken).ConfigureAwait(false);
                return vote.IsReadOnly
                    ? null
                    : CommittedOperation.Of(Operations.ReadStored(_system, vote.Operation), vote.Transaction, vote.Request);
            default:
                return null;
        }
    }

    private static ExtendedActorSystem WithSerializer(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        if (system.Settings.Config.HasPath("akka.actor.serializers.akka-consensus"))
            return (ExtendedActorSystem)system;

        // A journal plugin may keep the serializers that the system had when the plugin started.
        if (system.HasExtension<PersistenceExtension>())
        {
            system.ConsensusLog().Warning("Akka.Persistence was started before the serializer of Akka.Consensus was registered. If a query "
                + "fails with 'Cannot find serializer with id [2711]', create CommittedOperations before the read journal, or add "
                + "Consensus.DefaultConfig() to the ActorSystem's configuration.");
        }

        system.Settings.InjectTopLevelFallback(ReferenceConfig.Read());
        return (ExtendedActorSystem)system;
    }

    private async Task<Prepared> FindVoteAsync(string persistenceId, long decidedAt, TransactionId id, CancellationToken cancellationToken)
    {
        for (var last = decidedAt - 1; last > 0; last -= EventsPerRead)
        {
            var first = Math.Max(1, last - EventsPerRead + 1);
            var events = await JournalRangeActor.ReadAsync(_system, journalPluginId, persistenceId, first, last)
                .WaitAsync(cancellationToken).ConfigureAwait(false);
            if (events.OfType<Prepared>().LastOrDefault(prepared => prepared.Transaction.Id == id) is { } vote)
                return vote;
            if (events.Count == 0)
                break;
        }

        throw new InvalidOperationException($"{persistenceId} has committed transaction {id}, but the journal has no event with its "
            + "operation. Check the journal plugin id. If the event was deleted after a snapshot, override KeepsEvents, and rebuild the "
            + "projection from the entity's state.");
    }
}
