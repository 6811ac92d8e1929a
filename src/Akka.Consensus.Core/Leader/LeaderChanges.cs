using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Core.Leader;

/// <summary>The changes of leader that this node has seen. Only for display. Not thread-safe.</summary>
internal sealed class LeaderChanges
{
    private readonly Incidents _seen = new(IncidentKind.LeaderChange);
    private NodeId? _last;

    public void Observe(TimeSpan now, Ballot leader)
    {
        if (leader.Node.Value is not { Length: > 0 } || leader.Node == _last)
            return;
        if (_last is { } former)
            _seen.Add(now, leader.Node.Value, former.Value);
        _last = leader.Node;
    }

    /// <summary>Adds them to a query that asks for them.</summary>
    public Query AddTo(TimeSpan now, Query query) =>
        query is ActivityQuery asked ? asked with { LeaderChanges = [.. _seen.Read(now)] } : query;
}
