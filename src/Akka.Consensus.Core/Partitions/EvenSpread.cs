using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Partitions;

/// <summary>Computes who should hold the lines that have the same replicas. Each of those replicas gets the same result.</summary>
/// <remarks>
/// It begins with the present holders, and moves something only to a replica that has at least two fewer. It does so first within each
/// kind, and then for the totals, without making a kind less even. Each move lowers a sum of squared loads, so the moves come to an end.
/// </remarks>
internal sealed class EvenSpread
{
    private readonly SessionId[] _replicas;
    private readonly int[] _totals;
    private readonly List<Kind> _kinds;
    private readonly Dictionary<Line, HashSet<SessionId>> _holders = new(ReferenceEqualityComparer.Instance);

    /// <param name="lines">At least one. All are movable, and have the same members.</param>
    public EvenSpread(IReadOnlyList<Line> lines)
    {
        _replicas = [.. lines[0].Sessions.OrderBy(session => session.Value)];
        _totals = new int[_replicas.Length];
        _kinds = [.. lines.OrderBy(line => line.Name, StringComparer.Ordinal).GroupBy(line => line.Kind).Select(Count)];
        foreach (var kind in _kinds)
        {
            while (FindImbalance(kind.Loads) is var (from, to))
                Move(kind, from, to);
        }

        while (FindImbalance(_totals) is var (from, to))
            Move(_kinds.First(kind => kind.Loads[from] > kind.Loads[to]), from, to);
    }

    public IReadOnlySet<SessionId> HoldersOf(Line line) => _holders[line];

    private Kind Count(IEnumerable<Line> lines)
    {
        var kind = new Kind([.. lines], new int[_replicas.Length]);
        foreach (var line in kind.Lines)
        {
            _holders[line] = [.. line.Sessions.Take(line.Holders)];
            foreach (var holder in _holders[line].Select(session => Array.IndexOf(_replicas, session)))
            {
                kind.Loads[holder]++;
                _totals[holder]++;
            }
        }

        return kind;
    }

    private (int From, int To)? FindImbalance(int[] loads)
    {
        var replicas = Enumerable.Range(0, loads.Length);
        var (from, to) = (replicas.MaxBy(one => (loads[one], _totals[one])), replicas.MinBy(one => (loads[one], _totals[one])));
        return loads[from] - loads[to] > 1 ? (from, to) : null;
    }

    /// <remarks>The donor has more of this kind than the receiver, so it holds a line that the receiver does not hold.</remarks>
    private void Move(Kind kind, int from, int to)
    {
        var (donor, receiver) = (_replicas[from], _replicas[to]);
        var choices = kind.Choices.GetValueOrDefault((from, to));
        Line? line = null;
        while (line is null || !CanMove(line))
        {
            // A line whose next replica is the receiver needs no reordering. That also keeps the choice once the others have made way.
            if (choices is not { Count: > 0 })
                choices = kind.Choices[(from, to)] = new(kind.Lines.Where(CanMove).OrderBy(one => one.Sessions[one.Holders] != receiver));
            line = choices.Dequeue();
        }

        _holders[line].Remove(donor);
        _holders[line].Add(receiver);
        (kind.Loads[from], kind.Loads[to]) = (kind.Loads[from] - 1, kind.Loads[to] + 1);
        (_totals[from], _totals[to]) = (_totals[from] - 1, _totals[to] + 1);

        bool CanMove(Line one) => _holders[one].Contains(donor) && !_holders[one].Contains(receiver);
    }

    private sealed record Kind(List<Line> Lines, int[] Loads)
    {
        /// <summary>The lines that may still be able to move between two replicas, so that a move needs no scan of all lines.</summary>
        public Dictionary<(int From, int To), Queue<Line>> Choices { get; } = [];
    }
}
