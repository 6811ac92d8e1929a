using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// Finds out, without a ballot, which values are chosen in some instances. The result can be unclear: if only some of the acceptors have
/// accepted a value, it may or may not be chosen, and only a ballot can settle that. Not thread-safe.
/// </summary>
/// <remarks>
/// A phase-1 quorum intersects every quorum that may have chosen a value. If none of its members has accepted anything, nothing was chosen.
/// </remarks>
internal class QuorumRead(long number, Quorum quorum)
{
    private readonly SortedDictionary<InstanceId, Item> _items = [];

    private sealed record Item(long Question)
    {
        public Dictionary<NodeId, Vote?> Reports { get; } = [];
    }

    /// <summary>What the read can tell about an instance.</summary>
    public enum Result
    {
        /// <summary>Nothing was chosen when the read began.</summary>
        Open,

        /// <summary>A value is chosen.</summary>
        Chosen,

        /// <summary>A value may be chosen. Only a ballot can settle it.</summary>
        Unclear,
    }

    /// <summary>The result for one instance.</summary>
    /// <param name="Instance">The instance.</param>
    /// <param name="Question">The newest question that this answers.</param>
    /// <param name="Result">The result.</param>
    /// <param name="Value">The chosen value; null if none is known.</param>
    public readonly record struct Finding(InstanceId Instance, long Question, Result Result, Value? Value);

    /// <summary>Whether every instance has a result.</summary>
    public bool IsOver => _items.Count == 0;

    /// <summary>When it was last sent.</summary>
    public TimeSpan SentAt { get; set; }

    /// <summary>The messages to send to every acceptor.</summary>
    public IEnumerable<GetVotes> Messages() => MessageBatch.Split(_items.Keys).Select(i => new GetVotes(number, i, quorum.Configuration));

    /// <summary>Adds an instance. Call this before the first message is sent.</summary>
    public void Add(InstanceId instance, long question) => _items.Add(instance, new Item(question));

    /// <summary>Takes the report of an acceptor.</summary>
    /// <returns>The results that are new.</returns>
    public IReadOnlyList<Finding> Receive(NodeId from, Report report)
    {
        if (report.Number != number)
            return [];
        var findings = new List<Finding>();
        foreach (var (instance, accepted) in report.Instances)
        {
            if (!_items.TryGetValue(instance, out var item))
                continue;
            item.Reports[from] = accepted;
            if (Conclude(instance, item) is not { } finding)
                continue;
            findings.Add(finding);
            _items.Remove(instance);
        }

        return findings;
    }

    private Finding? Conclude(InstanceId instance, Item item)
    {
        if (!quorum.IsPhase1(item.Reports.Keys.ToHashSet()))
            return null;
        var votes = item.Reports.Values.OfType<Vote>().ToList();
        if (votes.Count == 0)
            return new Finding(instance, item.Question, Result.Open, null);
        var newest = votes.MaxBy(v => v.Ballot);
        var voters = item.Reports.Where(r => r.Value?.Ballot == newest.Ballot).Select(r => r.Key).ToHashSet();

        // Votes of an earlier configuration are copies. A quorum can have copied one that was never chosen.
        return quorum.IsPhase2(voters) && newest.Ballot.Configuration == quorum.Configuration
            ? new Finding(instance, item.Question, Result.Chosen, newest.Value)
            : new Finding(instance, item.Question, Result.Unclear, null);
    }
}
