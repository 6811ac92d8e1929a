namespace Akka.Consensus.Core.Locks;

/// <summary>Asks for the locks that have waiters. Its cost follows their number, and not that of all locks.</summary>
internal sealed record ContentionQuery(ClientId Client, long Id, bool IsLinearizable) : Query(Client, Id, IsLinearizable);

/// <summary>A claim that keeps the waiters of a lock waiting.</summary>
/// <param name="Claimant">A holder, or the first waiter if it waits for another lock.</param>
/// <param name="WaitsFor">The lock for which its owner waits; null if none is known.</param>
internal sealed record Obstacle(Claimant Claimant, string? WaitsFor);

/// <summary>A lock with waiters.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Holding">The number of its holders.</param>
/// <param name="Waiting">The number of its waiters, without those for several locks that an earlier one of their locks keeps
/// waiting.</param>
/// <param name="Waited">The sum of their waits so far. In a long queue, of the first.</param>
/// <param name="First">The first waiter.</param>
/// <param name="Obstacles">The first of the claims in its way. Empty if only a lock delay is.</param>
internal sealed record Contended(string Name, int Holding, int Waiting, TimeSpan Waited, Claimant First, IReadOnlyList<Obstacle> Obstacles)
{
    /// <summary>Whether they have waited longer than <see cref="Waited"/>, for a time that the answering node does not know.</summary>
    public bool IsWaitedPartial { get; init; }

    public int Size => WireSize.Of(5, Name) + First.Size + Obstacles.Sum(o => o.Claimant.Size + WireSize.Of(0, o.WaitsFor));
}

/// <summary>The answer to <see cref="ContentionQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Locks">Those with the most waiting, and those for which their holders wait, as far as they fit into a message.</param>
/// <param name="Count">How many locks have waiters.</param>
internal sealed record ContentionAnswer(long Id, IReadOnlyList<Contended> Locks, int Count) : ReplicaAnswer, IQueryAnswer;

/// <summary>Asks what the locks have done lately.</summary>
internal sealed record ActivityQuery(ClientId Client, long Id, bool IsLinearizable) : Query(Client, Id, IsLinearizable)
{
    /// <summary>The proposer adds them for the learner on its node, which does not know who leads. Never on the wire.</summary>
    public IReadOnlyList<SeenIncident> LeaderChanges { get; init; } = [];
}

/// <summary>The answer to <see cref="ActivityQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Window">The time that the counts cover.</param>
/// <param name="Prefixes">The counts, the longest waiting first.</param>
/// <param name="Incidents">The latest incidents.</param>
internal sealed record ActivityAnswer(long Id, TimeSpan Window, IReadOnlyList<PrefixCount> Prefixes, IReadOnlyList<SeenIncident> Incidents)
    : ReplicaAnswer, IQueryAnswer;
