using System.Collections.Concurrent;
using Akka.Consensus.Objects;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>Finds the mistakes with the application's own events that would otherwise show only in a recovery or a projection.</summary>
internal sealed class OwnEventChecks<TState>(IEntityActor<TState> actor, EntityCode<TState> code, OperationAdapters adapters,
    ParticipantProblems problems)
{
    // Each vote asks for the text.
    private static readonly ConcurrentDictionary<Type, string> TagsProblems = [];

    private readonly HashSet<Type> _replayed = [];

    /// <summary>Null unless a query by tag would miss the transactions. One entity's tagged event shows that for its whole class.</summary>
    public string? MissingTags => actor.HasDefaultTags && problems.IsReported(TagsProblem) ? TagsProblem : null;

    private string TagsProblem => TagsProblems.GetOrAdd(actor.GetType(), static type =>
        $"{type} refuses transactions, because a query by tag would find only its own events. "
        + "Override EventTags with their tags, or with none if no projection needs the transactions.");

    public void CheckCommandEvent(object newEvent)
    {
        ArgumentNullException.ThrowIfNull(newEvent);
        if (!actor.AppliesFormerEvents)
        {
            throw new InvalidOperationException(
                $"{actor.GetType().Name} must override ApplyFormerEvent, which applies the events of its commands.");
        }

        NoteTags(adapters.Rehearse(newEvent));
    }

    // A replay has no tags, so the adapter is asked.
    public void Replayed(object stored) => NoteTags(_replayed.Add(stored.GetType()) && adapters.AddsTags(stored));

    /// <summary>Akka's Persist does not change the state, but a recovery cannot tell its events from those of commands.</summary>
    /// <returns>Why a recovery would give another state; null if it would not.</returns>
    public string? FindEffect(object row, TState state)
    {
        var type = (row is Tagged tagged ? tagged.Payload : row).GetType();
        if (!actor.AppliesFormerEvents)
            return EntityState<TState>.DescribeIgnored(type);
        try
        {
            return ObjectComparison.FindDifference(state, code.ApplyEvents(code.Fold(state), [row]), ObjectComparison.Scope.State) is null
                ? null
                : $"It has stored a {type.Name} with Akka's Persist, so its state lacks that event until it restarts. Store the event in "
                    + "RunCommand, with turn.Persist.";
        }
        catch (Exception failure)
        {
            return $"It has stored a {type.Name} with Akka's Persist, and cannot recover until ApplyFormerEvent returns the state "
                + $"unchanged for that event. ApplyFormerEvent threw {failure.GetType().Name}.";
        }
    }

    private void NoteTags(bool hasTags)
    {
        if (hasTags && actor.HasDefaultTags)
            problems.Report(TagsProblem, degrades: false);
    }
}
