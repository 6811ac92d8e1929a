using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Objects;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Reports event adapters that are bound to an entity's operations. The journal never calls them, because an operation is a part of an
/// event. Calling them in a replay would apply another operation than the one that the entity has voted on.
/// </summary>
internal sealed class OperationAdapters(Eventsourced actor, ExtendedActorSystem system, PersistenceExtension persistence,
    ParticipantProblems problems)
{
    private EventAdapters? _adapters;
    private string? _journalSerializer;

    /// <summary>Null unless an adapter would have converted a replayed operation.</summary>
    public string? Problem { get; private set; }

    public void Check(object operation)
    {
        var adapter = AdapterOf(operation);
        if (adapter is IdentityEventAdapter || Problem is not null)
            return;
        var ignored = $"The event adapter for {operation.GetType().Name} is not applied to operations of transactions. Convert them in the "
            + "serializer or in Apply, tag them with EventTags, and remove the adapter's binding.";
        problems.Report(ignored, degrades: false);
        if (actor.IsRecovering && Converts(adapter, operation))
            Problem = ignored;
    }

    /// <summary>
    /// Serializes an event of the application as the journal will. A rejection by the journal would stop the actor, and leave a gap before
    /// its next event.
    /// </summary>
    /// <exception cref="ArgumentException">A recovery would not read the same event.</exception>
    public void Rehearse(object row)
    {
        if (OperationChecks.Of(system).FindDroppedMember(row is Tagged { Payload: var untagged } ? untagged : row) is { } dropped)
            throw new ArgumentException(dropped);
        var adapted = AdapterOf(row).ToJournal(row);
        var payload = adapted is Tagged tagged ? tagged.Payload : adapted;
        _journalSerializer ??= system.Settings.Config.GetString($"{JournalOf(actor, system.Settings.Config)}.serializer") ?? "";
        var serializer = system.Serialization.FindSerializerFor(payload, _journalSerializer);

        // The serializer of this library checks what it writes.
        if (serializer is IStrictSerializer)
            Write(payload);
        else if (OperationChecks.Of(system).FindLoss(payload, RoundTrip(payload), RoundTrip) is { } loss)
            throw new ArgumentException(loss);

        byte[] Write(object value) => Akka.Serialization.Serialization.WithTransport(system, () => serializer.ToBinary(value));

        object RoundTrip(object value) => system.Serialization.Deserialize(Write(value), serializer.Identifier,
            Akka.Serialization.Serialization.ManifestFor(serializer, value));
    }

    /// <summary>The new objects that the journal's adapter makes of a stored one.</summary>
    public List<object> ConversionsOf(object stored) => ApplicationCode.TryGet(() =>
    {
        var (adapter, copy) = (AdapterOf(stored), ObjectCopy.Of(stored));
        var manifest = ApplicationCode.TryGet(() => adapter.Manifest(copy)) ?? ""; // it may expect only what it writes
        return adapter.FromJournal(copy, manifest).Events.Where(converted => converted != copy).ToList();
    }) ?? [];

    /// <summary>The path of an actor's journal in the configuration.</summary>
    public static string JournalOf(IPersistentIdentity actor, Config config) =>
        actor.JournalPluginId is [_, ..] own ? own : config.GetString("akka.persistence.journal.plugin");

    private IEventAdapter AdapterOf(object value) => (_adapters ??= persistence.AdaptersFor(actor.JournalPluginId)).Get(value.GetType());

    private static bool Converts(IEventAdapter adapter, object operation)
    {
        try
        {
            return adapter.FromJournal(ObjectCopy.Of(operation), adapter.Manifest(operation)).Events.ToList() is not [var only]
                || ObjectComparison.FindDifference(operation, only, ObjectComparison.Scope.State) is not null;
        }
        catch (Exception)
        {
            return false; // it reads only what its own ToJournal has written
        }
    }
}
