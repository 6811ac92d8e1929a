namespace Akka.Consensus.Core;

/// <summary>The kinds of events that an operator should know of.</summary>
public enum IncidentKind
{
    /// <summary>A request was refused, because waiting would have caused a deadlock.</summary>
    Deadlock = 0,

    /// <summary>Locks were lost, or force-released.</summary>
    Loss = 1,

    /// <summary>Another node became the leader.</summary>
    LeaderChange = 2,
}

/// <summary>An event that a node has seen.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Age">How long ago it was.</param>
/// <param name="Name">The first of its locks, or the new leader.</param>
/// <param name="Who">The client, or the former leader.</param>
/// <param name="Text">The cycle of a deadlock, or the operator who took a lock away; else empty.</param>
/// <param name="Count">The number of its locks.</param>
internal sealed record SeenIncident(IncidentKind Kind, TimeSpan Age, string Name, string Who, string Text, int Count)
{
    /// <summary>The node of the client; null if it is unknown.</summary>
    public string? Node { get; init; }

    public int Size => WireSize.Of(3, Name, Who, Text, Node);
}

/// <summary>
/// The latest incidents of one kind, so that a flood of one kind does not hide another. Only for display. Not thread-safe.
/// </summary>
internal sealed class Incidents(IncidentKind kind)
{
    public const int Capacity = 32;

    private readonly List<(TimeSpan At, SeenIncident Incident)> _latest = [];

    /// <summary>Losses of one client at one time are one incident.</summary>
    public void Add(TimeSpan now, string name, string who, string text = "", string? node = null)
    {
        if (kind == IncidentKind.Loss && _latest is [.., var (at, last)] && (at, last.Who, last.Text) == (now, who, text))
        {
            _latest[^1] = (at, last with { Count = last.Count + 1 });
            return;
        }

        if (_latest.Count == Capacity)
            _latest.RemoveAt(0);
        _latest.Add((now, new SeenIncident(kind, TimeSpan.Zero, name, who, text, Count: 1) { Node = node }));
    }

    /// <summary>The newest first.</summary>
    public IEnumerable<SeenIncident> Read(TimeSpan now) => Enumerable.Reverse(_latest).Select(i => i.Incident with { Age = now - i.At });
}
