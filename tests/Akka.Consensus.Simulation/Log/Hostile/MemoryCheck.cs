namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// B4: the state that clients can make a voter keep stays within its byte limits. The total is measured on the table's objects and compared
/// with both the limit and the table's own count. Each session's share is checked too.
/// </summary>
internal sealed class MemoryCheck(LogCluster cluster)
{
    public const string Id = "B4";

    private const long Interval = 1500 * Schedule.Millisecond;

    // The size of an empty table whose dictionaries and lists have grown.
    private const long Base = 96 * 1024;

    private int _next;

    /// <summary>Checks periodically until the run ends.</summary>
    public void Begin() => cluster.World.Schedule.Poll(Interval, Look);

    /// <summary>Checks one voter at a time: measuring a table is the slowest part of a run, and all tables are nearly equal.</summary>
    private void Look()
    {
        var node = cluster.Voters[_next++ % cluster.Voters.Count];
        if (node.LearnerCore is { } learner)
            Judge(node, learner.Table);
        Begin();
    }

    private void Judge(Voter node, Core.Sessions.SessionTable table)
    {
        var (limits, counted) = (cluster.Plan.Limits, table.Locks.Usage.Bytes);

        // The history is not counted: its number of events is bounded, and it is not part of snapshots.
        // The application's state machines have a limit of their own: see A7.
        var measured = ObjectSize.Of(table, table.Machines.Machines) - ObjectSize.Of(table.Locks.History);

        // Each session may have one answer beyond the limit: the oldest one that is requested again.
        var most = limits.Bytes + table.Count * 4096L;
        if (counted > most || measured > most + Base)
            throw new ViolationException(Id,
                $"the table of {node.Id} takes {measured} bytes, and says {counted}; the limit is {limits.Bytes}");
        if (measured > counted + Base)
            throw new ViolationException(Id, $"the table of {node.Id} takes {measured} bytes, and says {counted}");
        foreach (var session in table.Sessions.Select(s => s.Session)
            .Where(s => table.Locks.Usage.LocksOf(s) > cluster.Plan.Limits.BytesOfSession))
            throw new ViolationException(Id,
                $"the locks of session {session} take {table.Locks.Usage.LocksOf(session)} bytes at {node.Id}");
    }
}
