using System.Collections.Immutable;

namespace Akka.Consensus.Core.Members;

/// <summary>Whether the group can count on a node, from best to worst.</summary>
internal enum Availability
{
    /// <summary>It responds, and has the log.</summary>
    Available,

    /// <summary>It does not respond, but may be restarting.</summary>
    Unresponsive,

    /// <summary>It is shutting down, or was drained.</summary>
    Stopping,

    /// <summary>It has been unresponsive for too long, or was downed.</summary>
    Lost,

    /// <summary>It has been away for longer than even a slow restart takes.</summary>
    Gone,
}

/// <summary>A voter, or a learner that could become one.</summary>
internal sealed record Candidate(NodeId Id, Availability Availability = Availability.Available, string Zone = "")
{
    /// <summary>See <see cref="VoterTimes.Probation"/>.</summary>
    public bool IsOnProbation { get; init; }

    /// <summary>Whether it began to stop well before another voter. It may then have been told not to wait for a change.</summary>
    public bool StoppedEarlier { get; init; }

    public bool IsAvailable => Availability == Availability.Available;
}

/// <summary>Says which nodes should vote, and whether the group can do without some. Immutable.</summary>
/// <remarks>
/// A wrong answer costs no safety: each change is a stop-sign that a majority of the old voters chooses, and a former voter keeps its
/// journal. For availability, only available nodes are promoted, and each new set of voters has an available majority.
/// </remarks>
/// <param name="fewest">The configured number of voters.</param>
/// <param name="most">The number to which the voters grow, two at a time, if there are enough nodes.</param>
internal class VoterPolicy(int fewest, int most)
{
    /// <summary>The smallest group that can tolerate a failure.</summary>
    public const int FewestTolerant = 3;

    /// <summary>Whether the remaining voters include a majority whose nodes all reach each other.</summary>
    /// <param name="voters">The number of all voters.</param>
    /// <param name="remaining">Those that work, and are not leaving.</param>
    /// <param name="areLinked">Null if the links are not known.</param>
    public static bool KeepsQuorum<T>(int voters, IEnumerable<T> remaining, Func<T, T, bool>? areLinked = null)
    {
        return HasConnected([.. remaining], voters / 2 + 1);

        bool HasConnected(List<T> nodes, int count) => count == 0 || (nodes.Count >= count && nodes.Index().Any(first =>
            HasConnected([.. nodes.Skip(first.Index + 1).Where(other => areLinked?.Invoke(first.Item, other) ?? true)], count - 1)));
    }

    /// <summary>The voters after those that are stopping or lost have given way; null if no change would help.</summary>
    public virtual ImmutableArray<NodeId>? Replace(List<Candidate> voters, List<Candidate> spares)
    {
        var departing = voters.Count(voter => voter.Availability >= Availability.Stopping);
        if (departing == 0)
            return null;
        var nodes = voters.Count - departing + spares.Count + (KeepsAPlace(voters) ? 1 : 0);
        var usual = most > fewest ? Math.Min(voters.Count, SizeFor(nodes)) : voters.Count;
        var available = voters.FindAll(voter => voter.IsAvailable);
        Fill(available, spares, Math.Min(usual, available.Count + departing));
        if (SizesFrom(usual).FirstOrDefault(size => KeepsQuorum(size, available)) is not (> 0 and var count))
            return null;
        Drop(available, count);

        // A StatefulSet that shrinks takes away the last names, so the first ones are the likeliest to return.
        var others = voters.Where(voter => !voter.IsAvailable)
            .OrderBy(voter => count < voters.Count ? default : voter.Availability).ThenBy(voter => voter.Id, NodeName.Order);
        return IfChanged(voters, [.. available.Concat(others).Take(count)]);
    }

    /// <summary>The next step towards the configured number, an even spread over the zones, and the first names; null if none.</summary>
    public ImmutableArray<NodeId>? Improve(List<Candidate> voters, List<Candidate> spares)
    {
        var proven = spares.FindAll(IsProven);
        var next = voters.ToList();
        var size = SizeFor(voters.Count + proven.Count);
        if (voters.Count < fewest && spares.Count > 0)
            Fill(next, spares, StepTowards(fewest, voters.Count, spares.Count));
        else if (voters.Count > size)
            Drop(next, StepTowards(size, voters.Count, spares.Count));
        else if (!voters.TrueForAll(voter => voter.IsAvailable))
            return null;
        else if (voters.Count < size)
            Fill(next, proven, StepTowards(size, voters.Count, proven.Count));
        else if (FindSwap(voters, proven) is var (voter, spare))
            next[next.IndexOf(voter)] = spare;
        return IfChanged(voters, next);
    }

    /// <summary>
    /// Whether one departing voter still counts, because it may be restarting. Four of five voters tolerate one more failure, just as three
    /// of three do, and two as soon as the fifth is back. An unresponsive voter already has that place.
    /// </summary>
    protected virtual bool KeepsAPlace(List<Candidate> voters) =>
        voters.Exists(voter => voter.Availability is Availability.Stopping or Availability.Lost)
        && !voters.Exists(voter => voter.Availability == Availability.Unresponsive);

    protected virtual bool IsProven(Candidate spare) => !spare.IsOnProbation;

    protected virtual int SizeFor(int nodes) => fewest + (Math.Clamp(nodes, fewest, most) - fewest) / 2 * 2;

    /// <summary>Fewer voters than configured are better than none with a quorum. The number grows back when nodes return.</summary>
    protected virtual IEnumerable<int> SizesFrom(int usual) =>
        Enumerable.Range(0, usual).Where(size => size >= FewestTolerant && int.IsOddInteger(size)).Append(usual).Reverse();

    /// <summary>The number of voters after the next step towards a wanted number.</summary>
    protected virtual int StepTowards(int wanted, int voters, int spares) => Math.Clamp(wanted, voters - 1, voters + spares);

    protected virtual int InZoneOf(Candidate node, IEnumerable<Candidate> voters) => voters.Count(voter => voter.Zone == node.Zone);

    protected static ImmutableArray<NodeId>? IfChanged(List<Candidate> voters, List<Candidate> next) =>
        next.Count == voters.Count && next.TrueForAll(voters.Contains) ? null : [.. next.Select(voter => voter.Id)];

    private void Fill(List<Candidate> voters, List<Candidate> spares, int count)
    {
        while (voters.Count < count && BestFirst(spares.Except(voters), voters).FirstOrDefault() is { } best)
            voters.Add(best);
    }

    private void Drop(List<Candidate> voters, int count)
    {
        while (voters.Count > count)
            voters.Remove(Worst(voters));
    }

    private Candidate Worst(List<Candidate> voters) =>
        voters.OrderBy(v => v.Availability).ThenBy(v => InZoneOf(v, voters)).ThenBy(v => v.Id, NodeName.Order).Last();

    private IEnumerable<Candidate> BestFirst(IEnumerable<Candidate> spares, List<Candidate> voters) =>
        spares.OrderByDescending(IsProven).ThenBy(spare => InZoneOf(spare, voters)).ThenBy(spare => spare.Id, NodeName.Order);

    /// <summary>Each swap evens out the zones, or keeps them as even and brings in an earlier name. So the swaps come to an end.</summary>
    private (Candidate Voter, Candidate Spare)? FindSwap(List<Candidate> voters, List<Candidate> spares)
    {
        foreach (var voter in voters.OrderByDescending(v => InZoneOf(v, voters)).ThenByDescending(v => v.Id, NodeName.Order))
        {
            var others = voters.FindAll(other => other != voter);
            var best = BestFirst(spares.Append(voter with { IsOnProbation = false }), others).First();
            if (best.Id != voter.Id)
                return (voter, best);
        }

        return null;
    }
}
