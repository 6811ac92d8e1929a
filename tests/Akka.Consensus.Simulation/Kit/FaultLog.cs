namespace Akka.Consensus.Simulation.Kit;

/// <summary>Takes note of every fault that strikes: in the trace, and, while the faulty time lasts, in the counts.</summary>
internal sealed class FaultLog(Trace trace)
{
    public FaultCounts Counts { get; } = new();

    /// <summary>
    /// Whether the faulty time is over. Between nodes that are left broken messages go on being lost: that is not counted.
    /// </summary>
    public bool IsOver { get; set; }

    /// <summary>A message was struck.</summary>
    public void Note(Fault fault, Envelope envelope)
    {
        Count(fault);
        trace.Injected(fault, envelope);
    }

    /// <summary>Anything else was struck.</summary>
    public void Note(Fault fault, string who, string what)
    {
        Count(fault);
        trace.Injected(fault, who, what);
    }

    private void Count(Fault fault)
    {
        if (!IsOver)
            Counts.Count(fault);
    }
}
