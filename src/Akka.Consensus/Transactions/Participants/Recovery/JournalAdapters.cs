using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Objects;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>What the event adapters of a participant's journal can hide from its recovery.</summary>
internal sealed class JournalAdapters(ActorSystem system, Eventsourced actor)
{
    /// <summary>Whether a gap may consist of the application's own events.</summary>
    public bool MayDropEvents => !DropsOwnRows && system.Settings.Config
        .GetConfig($"{OperationAdapters.JournalOf(actor, system.Settings.Config)}.event-adapters")?.AsEnumerable()
        .Any(adapter => Type.GetType(adapter.Value.GetString())?.IsAssignableTo(typeof(IReadEventAdapter)) == true) == true;

    /// <summary>An adapter for all types may drop each event that it does not know.</summary>
    public bool DropsOwnRows => ApplicationCode.TryGet(() =>
    {
        var (adapters, row) = (Persistence.Persistence.Instance.Apply(system).AdaptersFor(actor.JournalPluginId), new ParticipantStarted());
        var written = adapters.Get<ParticipantStarted>().ToJournal(row);
        written = written is Tagged tagged ? tagged.Payload : written;
        return !adapters.Get(written.GetType()).FromJournal(written, adapters.Get<ParticipantStarted>().Manifest(row)).Events.Any();
    });
}
