namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>
/// B4: what clients can make a voter keep stays within its limits in bytes: all of it, measured on the objects of the table itself and held
/// against both the limit and what the table says that it takes; and of that each session's share.
/// </summary>
internal sealed class MemoryCheck(LogCluster cluster)
{
    public const string Id = "B4";

    private const long Interval = 1500 * Schedule.Millisecond;

    // Of an empty table, with its dictionaries and lists grown.
    private const long Base = 96 * 1024;

    private int _next;

    /// <summary>Looks every now and then, for as long as the run goes on.</summary>
    public void Begin() => cluster.World.Schedule.Poll(Interval, Look);

    /// <summary>Looks at one voter after the other: measuring a table takes longer than all else, and all have nearly the same.</summary>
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

        // The history is bounded by its number of events, and is in no snapshot: it is not counted.
        var measured = ObjectSize.Of(table) - ObjectSize.Of(table.Locks.History);

        // Beyond the limit each session may have one answer more: the oldest that is asked for again.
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
