using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>
/// The journal of <see cref="SharedPersistence"/>. Like a SQL journal, it recovers actors from serialized events, and refuses a sequence
/// number that is taken. The base class keeps the order, and answers Akka.Persistence.Query.InMemory.
/// </summary>
internal sealed class SharedJournal : MemoryJournal
{
    // Only a subclass can name the type of the storage.
    private static readonly ConditionalWeakTable<SharedPersistence, JournalStorage> Storages = [];

    private readonly ActorSystem _system = Context.System;
    private readonly SharedPersistence _shared = SharedPersistence.Of(Context.System);

    protected override JournalStorage Storage => Storages.GetOrCreateValue(_shared);

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        // A recovery must not end within an atomic write of another node.
        lock (_shared.Events)
            return Task.FromResult(HighestSequenceNr(persistenceId));
    }

    public override Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        lock (_shared.Events)
        {
            foreach (var stored in Read(persistenceId, fromSequenceNr, toSequenceNr, max))
                recoveryCallback(stored.WithPayload(_shared.Events[(persistenceId, stored.SequenceNr)].Read(_system)));
        }

        return Task.CompletedTask;
    }

    protected override async Task<IImmutableList<Exception?>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken)
    {
        var rejections = new List<Exception?>();
        foreach (var write in messages)
        {
            Dictionary<long, Serialized> events;
            try
            {
                events = ((IEnumerable<IPersistentRepresentation>)write.Payload)
                    .ToDictionary(e => e.SequenceNr, e => Serialized.Of(_system, e.Payload is Tagged tagged ? tagged.Payload : e.Payload));
            }
            catch (Exception unserializable)
            {
                rejections.Add(unserializable);
                continue;
            }

            await AppendAsync(write, events, cancellationToken);
            rejections.Add(null);
        }

        return rejections.ToImmutableList();
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken)
    {
        // The base class would also hide later events up to that number.
        lock (_shared.Events)
            return base.DeleteMessagesToAsync(persistenceId, Math.Min(toSequenceNr, HighestSequenceNr(persistenceId)), cancellationToken);
    }

    private Task<IImmutableList<Exception>> AppendAsync(AtomicWrite write, Dictionary<long, Serialized> events, CancellationToken stop)
    {
        lock (_shared.Events)
        {
            if (write.LowestSequenceNr <= HighestSequenceNr(write.PersistenceId))
            {
                throw new InvalidOperationException(
                    $"Another actor with the persistence id {write.PersistenceId} has already stored event {write.LowestSequenceNr}.");
            }

            foreach (var (number, payload) in events)
                _shared.Events.Add((write.PersistenceId, number), payload);
            return base.WriteMessagesAsync([write], stop);
        }
    }
}
