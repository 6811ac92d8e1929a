using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The callers of the claims, beside the table, so that a plain lock stays packed. Not thread-safe.</summary>
/// <remarks>The oldest claims and the newest are the ones that block and wait. If there are too many, those between are
/// forgotten.</remarks>
/// <param name="most">How many of the oldest are kept. As many of the newest are kept at most.</param>
internal sealed class Callers(int most = 32_768)
{
    private readonly Dictionary<SessionId, string> _nodes = [];
    private readonly Dictionary<RequestId, Caller> _oldest = [];
    private Dictionary<RequestId, Caller> _newer = [];
    private Dictionary<RequestId, Caller> _newest = [];

    public string? NodeOf(SessionId session) => _nodes.GetValueOrDefault(session);

    public Caller? Of(RequestId claim) => Find(claim) is { } caller
        ? caller with { Node = NodeOf(claim.Session) }
        : Caller.Of(label: null, trace: null, NodeOf(claim.Session));

    public bool IsStandby(RequestId claim) => Find(claim) is { IsStandby: true };

    public void Add(RequestId claim, Caller caller)
    {
        if (caller.Node is { } node)
            _nodes[claim.Session] = node;
        if (caller is { Label: null, Trace: null, IsStandby: false })
            return;
        if (_newest.Count >= most / 2)
            (_newer, _newest) = (_newest, []);
        (_oldest.Count < most ? _oldest : _newest)[claim] = caller;
    }

    public void Remove(RequestId claim) =>
        _ = (_oldest.Count > 0 && _oldest.Remove(claim)) || (_newest.Count > 0 && _newest.Remove(claim))
            || (_newer.Count > 0 && _newer.Remove(claim));

    public void End(SessionId session) => _nodes.Remove(session);

    private Caller? Find(RequestId claim) =>
        _oldest.GetValueOrDefault(claim) ?? _newest.GetValueOrDefault(claim) ?? _newer.GetValueOrDefault(claim);
}
