using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Persistence.Journal;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the mistakes with the application's own events that would otherwise show only in a recovery or a projection.</summary>
internal sealed class OwnEventChecks<TState>(IEntityActor<TState> actor, EntityCode<TState> code, OperationAdapters adapters,
    ParticipantRecovery recovery, ParticipantReports reports)
{
    // For each type of Persist, its first event; null once that has been examined.
    private Dictionary<Type, object?>? _persisted;
    private long _lastOfCommand;
    private bool _hasWarnedOfTags;

    private string Class => actor.GetType().Name;

    public void CheckCommandEvent(object newEvent)
    {
        ArgumentNullException.ThrowIfNull(newEvent);
        if (!actor.AppliesFormerEvents)
            throw new InvalidOperationException($"{Class} must override ApplyFormerEvent, which applies the events of its commands.");
        var hasTags = adapters.Rehearse(newEvent);
        if (hasTags && !_hasWarnedOfTags && recovery.HasTransactions && actor.EventTags.Count == 0)
        {
            _hasWarnedOfTags = true;
            reports.Problems.Report($"{Class} tags the events of its commands, but not those of its transactions, so a query by tag misses "
                + "them. Override EventTags, and read them with CommittedOperations.", degrades: false);
        }
    }

    public void CommandEventWritten() => _lastOfCommand = actor.LastSequenceNr;

    /// <summary>Call it after each write. Akka's Persist does not change the state, but recovery cannot recognize its events.</summary>
    public void CheckWritten(object row, TState state)
    {
        var stored = row is Tagged tagged ? tagged.Payload : row;
        if (stored is not Core.IEvent && actor.LastSequenceNr != _lastOfCommand && (_persisted ??= []).TryAdd(stored.GetType(), stored))
            Warn(stored.GetType());
        FindOverlookedPersist(state);
    }

    /// <summary>
    /// Beside commands, a Persist is probably one that the conversion has overlooked, and a snapshot would lose its effect. Other actors
    /// expect calls of ApplyFormerEvent only in a recovery.
    /// </summary>
    public void FindOverlookedPersist(TState state)
    {
        if (_persisted is null || (!recovery.HasCommands && actor.SupportsFormerClass))
            return;
        foreach (var stored in _persisted.Values.OfType<object>().ToList())
        {
            _persisted[stored.GetType()] = null;
            if (!Changes(state, stored))
                continue;
            var problem = $"It has stored a {stored.GetType().Name} with Akka's Persist, so its state lacks that event until it restarts. "
                + "Store the event in RunCommand, with turn.Persist.";
            recovery.Restrict(RecoveryResult.PartlyRead(problem));
            reports.ReportState(problem);
        }
    }

    private void Warn(Type type)
    {
        reports.Problems.Report($"{Class} calls Persist, which does not change its state. Recovery passes such events to "
            + "ApplyFormerEvent, which must return the state unchanged. To change it, call RunCommand or TryChange.", degrades: false);
        if (!actor.AppliesFormerEvents)
            reports.ReportState(EntityState<TState>.DescribeIgnored(type));
    }

    private bool Changes(TState state, object stored) =>
        TryGet(() => ObjectComparison.FindDifference(state, code.ApplyEvent(state, stored), ObjectComparison.Scope.State)) is not null;
}
