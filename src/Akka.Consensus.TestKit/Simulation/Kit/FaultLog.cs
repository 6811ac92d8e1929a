namespace Akka.Consensus.Simulation.Kit;

/// <summary>Records every injected fault in the trace and, during the fault phase, in the counts.</summary>
internal sealed class FaultLog(Trace trace)
{
    public FaultCounts Counts { get; } = new();

    /// <summary>Whether the fault phase is over. Messages of nodes that are left broken are still lost, but no longer counted.</summary>
    public bool IsOver { get; set; }

    /// <summary>Records a fault that affects a message.</summary>
    public void Note(Fault fault, Envelope envelope)
    {
        Count(fault);
        trace.Injected(fault, envelope);
    }

    /// <summary>Records any other fault.</summary>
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
