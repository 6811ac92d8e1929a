namespace Akka.Consensus.Core.Leader;

/// <summary>
/// The clients that a node has turned away during a change of leader. It calls them back when it knows the new one. Not thread-safe.
/// </summary>
internal sealed class WaitingClients
{
    // Further clients find the leader with their next attempt.
    private const int Capacity = 1024;

    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);

    public void Add(ClientId client)
    {
        if (_names.Count < Capacity)
            _names.Add(client.Value);
    }

    /// <summary>Tells them who leads, so that they ask again at once, and forgets them.</summary>
    public void Redirect(NodeId leader, Effects effects)
    {
        foreach (var name in _names)
            effects.Send(RoleAddress.Client(new ClientId(name)), new Unavailable(leader));
        Clear();
    }

    public void Clear() => _names.Clear();
}
