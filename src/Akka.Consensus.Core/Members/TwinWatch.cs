namespace Akka.Consensus.Core.Members;

/// <summary>
/// Decides which of two processes with one id stops, after a folder was copied. Other nodes talk only to the process that they have heard
/// first. A node that has just started may have heard the copy first, so its word alone does not stop the original. Not thread-safe.
/// </summary>
internal sealed class TwinWatch(NodeId self, TimeSpan timeout, TimeSpan startedAt)
{
    private const int TimeoutsToForget = 3;
    private const int TimeoutsToBreakTie = 5;

    private readonly Dictionary<NodeId, (TimeSpan First, TimeSpan Last)> _reports = [];

    /// <summary>Takes the report of a member.</summary>
    /// <exception cref="ForeignJournalException">This process is the one that must stop.</exception>
    public void Receive(TimeSpan now, NodeId from, RunsElsewhere report, Membership membership)
    {
        if (membership.Find(from) is null)
            return;
        foreach (var (old, _) in _reports.Where(r => now - r.Value.Last > TimeoutsToForget * timeout).ToList())
            _reports.Remove(old);
        var first = _reports.TryGetValue(from, out var earlier) ? earlier.First : now;
        _reports[from] = (first, now);
        if (report.HeardFor > now - startedAt || 2 * _reports.Keys.Count(membership.IsVoter) > membership.Voters.Length
            || (report.WinsTies && now - first > TimeoutsToBreakTie * timeout))
        {
            throw new ForeignJournalException($"{from} reports that {self} is already running at {report.Location}, so this data directory "
                + "is a copy of that node's. Never start a node on a copy. "
                + "To add this host, start it with an empty data directory and a new name or id.");
        }
    }
}
