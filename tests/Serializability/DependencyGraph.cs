namespace Akka.Consensus.Checkers.Transactions;

/// <summary>Which transactions must precede which. Its size is linear in that of the history.</summary>
internal sealed class DependencyGraph
{
    private const string RealTime = "real time";

    private readonly Dictionary<string, Vertex> _transactions = [];

    // A vertex without an id is a point in time.
    private sealed class Vertex(string? id)
    {
        public string? Id => id;

        public List<(Vertex To, string Why)> Edges { get; } = [];

        public int Followed { get; set; }

        public bool IsOnPath { get; set; }
    }

    public void Add(string earlier, string later, string why) => VertexOf(earlier).Edges.Add((VertexOf(later), why));

    /// <summary>Orders each transaction after all that had ended before its start, through a chain of the ends.</summary>
    public void AddRealTime(IEnumerable<(string Id, double Start, double End)> spans)
    {
        var latest = new Vertex(null);
        var events = spans.SelectMany(span => new[] { (At: span.Start, IsEnd: false, span.Id), (At: span.End, IsEnd: true, span.Id) });
        foreach (var (_, isEnd, id) in events.OrderBy(e => (e.At, e.IsEnd)))
        {
            var next = isEnd ? new Vertex(null) : VertexOf(id);
            latest.Edges.Add((next, RealTime));
            if (isEnd)
                VertexOf(id).Edges.Add((latest = next, RealTime));
        }
    }

    /// <summary>Describes a cycle; null if there is none. Call it once. Does not recurse, because a path can span the history.</summary>
    public string? FindCycle()
    {
        foreach (var root in _transactions.Values)
        {
            var path = new Stack<Vertex>([root]);
            while (path.TryPeek(out var vertex))
            {
                vertex.IsOnPath = vertex.Followed < vertex.Edges.Count;
                if (!vertex.IsOnPath)
                {
                    path.Pop();
                    continue;
                }

                var next = vertex.Edges[vertex.Followed++].To;
                if (next.IsOnPath)
                    return Describe([.. path.Reverse().SkipWhile(v => v != next).Where(v => v.Id is not null)]);
                path.Push(next);
            }
        }

        return null;
    }

    private static string Describe(List<Vertex> cycle) =>
        string.Concat(cycle.Select(v => $"{v.Id} -({v.Edges[v.Followed - 1].Why})-> ")) + cycle[0].Id;

    private Vertex VertexOf(string id) => _transactions.TryGetValue(id, out var known) ? known : _transactions[id] = new Vertex(id);
}
