using Akka.Consensus.Core;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// The nodes through which a process outside the cluster reaches it: the contact points, and the last known
/// locations of the voters. A node that does not answer is skipped, and retried periodically. Not thread-safe.
/// </summary>
/// <remarks>
/// An answer shows only that the node is up. A node that knows no leader is skipped for a moment if there are others. Otherwise, with
/// several requests sent in turn, the same request could reach that node every time.
/// </remarks>
/// <param name="contacts">The configured contact points.</param>
/// <param name="patience">How long a node may leave a message unanswered before it counts as silent.</param>
/// <param name="first">A random start index, so that clients spread over the contact points.</param>
internal sealed class ContactPoints(IEnumerable<NodeAddress> contacts, TimeSpan patience, int first)
{
    /// <summary>The time between two attempts to reach a silent node.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<NodeAddress, ContactState> _states = contacts.Distinct().ToDictionary(c => c, _ => new ContactState());
    private readonly HashSet<NodeAddress> _contacts = [.. contacts];
    private readonly Dictionary<NodeId, NodeAddress> _voters = [];
    private int _next = first & int.MaxValue;

    /// <summary>Whether any node has answered and is not silent.</summary>
    public bool IsAnyReachable(TimeSpan now) => _states.Values.Any(w => IsGood(w, now));

    /// <summary>All known nodes.</summary>
    public IReadOnlyCollection<NodeAddress> All => _states.Keys;

    /// <summary>Whether a node is known.</summary>
    public bool Knows(NodeAddress node) => _states.ContainsKey(node);

    /// <summary>Whether the address of a voter is known.</summary>
    public bool Knows(NodeId voter) => _voters.ContainsKey(voter);

    /// <summary>Chooses the node for a message: the target voter if it is answering, otherwise another node.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="target">The voter; null for any.</param>
    public NodeAddress Choose(TimeSpan now, NodeId? target)
    {
        var wanted = target is { } voter ? _voters.GetValueOrDefault(voter) : null;
        var chosen = wanted is not null && KnowsLeader(_states[wanted], now) ? wanted : ChooseAmongBest(now, wanted);
        Ask(now, chosen);
        return chosen;
    }

    /// <summary>
    /// The silent nodes that are due for another attempt. The caller should send each an idempotent message, because it may be up again.
    /// </summary>
    public IReadOnlyList<NodeAddress> Try(TimeSpan now)
    {
        var due = _states.Where(w => !IsGood(w.Value, now) && now - w.Value.AskedAt >= ProbeInterval).Select(w => w.Key).ToList();
        foreach (var node in due)
            Ask(now, node);
        return due;
    }

    /// <summary>A node has sent something.</summary>
    public void Hear(NodeAddress node)
    {
        if (!_states.TryGetValue(node, out var state))
            return;
        state.HasAnswered = true;
        state.UnansweredFrom = null;
    }

    /// <summary>A node has reported that it knows no leader.</summary>
    public void MarkLeaderless(TimeSpan now, NodeAddress node)
    {
        if (_states.TryGetValue(node, out var state))
            state.LeaderlessUntil = now + patience;
    }

    /// <summary>A node has named a leader.</summary>
    public void ClearLeaderless(NodeAddress node)
    {
        if (_states.TryGetValue(node, out var state))
            state.LeaderlessUntil = TimeSpan.MinValue;
    }

    /// <summary>The connection to a node was closed. It counts as silent until it answers again.</summary>
    /// <returns>The voter at that address; null if none is known.</returns>
    public NodeId? Disconnected(NodeAddress node)
    {
        if (_states.TryGetValue(node, out var state))
            state.HasAnswered = false;
        return _voters.Where(v => v.Value == node).Select(v => (NodeId?)v.Key).FirstOrDefault();
    }

    /// <summary>Replaces the contact points. A former one stays known while a voter runs there.</summary>
    public void Replace(IEnumerable<NodeAddress> found)
    {
        _contacts.Clear();
        _contacts.UnionWith(found);
        foreach (var contact in _contacts)
            _states.TryAdd(contact, new ContactState());
        ForgetUnused();
    }

    /// <summary>Updates the voters' locations. Previous locations are removed, except the configured contact points.</summary>
    public void Learn(IEnumerable<KeyValuePair<NodeId, NodeAddress>> named)
    {
        var voters = named.ToDictionary();
        foreach (var (voter, place) in voters)
        {
            _voters[voter] = place;
            _states.TryAdd(place, new ContactState());
        }

        // A replaced voter is forgotten when it has stopped. Until then it may be the only node that answers.
        foreach (var former in _voters.Where(v => !_states[v.Value].HasAnswered).Select(v => v.Key).Except(voters.Keys).ToList())
            _voters.Remove(former);
        ForgetUnused();
    }

    private void ForgetUnused()
    {
        foreach (var gone in _states.Keys.Where(w => !_contacts.Contains(w) && !_voters.ContainsValue(w)).ToList())
            _states.Remove(gone);
    }

    private bool IsGood(ContactState state, TimeSpan now) =>
        state.HasAnswered && !(state.UnansweredFrom is { } since && now - since >= patience);

    private bool KnowsLeader(ContactState state, TimeSpan now) => IsGood(state, now) && now >= state.LeaderlessUntil;

    private NodeAddress ChooseAmongBest(TimeSpan now, NodeAddress? wanted)
    {
        List<NodeAddress> all = [.. _states.Keys];
        var best = all.FindAll(node => KnowsLeader(_states[node], now)) is { Count: > 0 } led
            ? led
            : all.FindAll(node => IsGood(_states[node], now));
        return wanted is not null && best.Contains(wanted) ? wanted : Next(best.Count > 0 ? best : all);
    }

    private NodeAddress Next(List<NodeAddress> among)
    {
        _next = (_next + 1) & int.MaxValue;
        return among[_next % among.Count];
    }

    private void Ask(TimeSpan now, NodeAddress node)
    {
        var state = _states[node];
        state.AskedAt = now;
        state.UnansweredFrom ??= now;
    }

    private sealed class ContactState
    {
        public bool HasAnswered { get; set; }

        /// <summary>The time of the oldest message since its last answer; null if none is unanswered.</summary>
        public TimeSpan? UnansweredFrom { get; set; }

        public TimeSpan AskedAt { get; set; } = TimeSpan.FromTicks(long.MinValue / 2);

        /// <summary>Until when the node is skipped because it knew no leader.</summary>
        public TimeSpan LeaderlessUntil { get; set; } = TimeSpan.MinValue;
    }
}
