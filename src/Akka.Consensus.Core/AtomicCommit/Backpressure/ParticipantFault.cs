using System.Collections.Immutable;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>Why further messages to an enlisted actor are useless, as its own process reports. No decision depends on it.</summary>
/// <param name="Name">The participant's name.</param>
/// <param name="Cause">Why it cannot start or write; null if the actor runs, but is not a participant.</param>
internal sealed record ParticipantFault(string Name, string? Cause)
{
    /// <summary>Whether the cause is its journal, which the other participants of its family probably share. Only for display.</summary>
    public bool IsOfJournal { get; init; }

    public Abort ToAbort(ImmutableArray<string> participants) => new(AbortCause.Failed, participants.IndexOf(Name), Cause is not null
        ? $"The participant {Name} {Cause}"
        : $"The actor {Name} is not a participant. Derive it from TransactionalActor or ParticipantActor. "
            + "If it only forwards to a participant, enlist that one, or start it with ParticipantActor.Supervised.");
}

/// <summary>From the shell to its own coordinators: these participants have a <see cref="ParticipantFault"/>.</summary>
internal sealed record FaultsFound(IReadOnlyList<string> Participants) : IMessage;
