using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>Wraps a checker of clients whose violations are expected in this run. They are recorded, and the run continues.</summary>
internal sealed class Tolerated(Watch watch, LogChecker inner) : LogChecker(watch)
{
    public override string Id => inner.Id;

    public override void Chosen(LockStep step) => Tolerate(() => inner.Chosen(step));

    public override void OnOutcome(ClientProcess client, IOutcome outcome) => Tolerate(() => inner.OnOutcome(client, outcome));

    public override void Asked(ClientProcess client, long query, Consistency consistency) =>
        Tolerate(() => inner.Asked(client, query, consistency));

    private void Tolerate(Action check)
    {
        try
        {
            check();
        }
        catch (ViolationException violation) when (World.IsExcused(Excuse.DriftExceedsTheBound, !World.Plan.IsDriftWithinBound))
        {
            World.Probes.Hit(LogProbe.BeliefWasFalseWithExcessiveDrift);
            World.Trace.Note("as expected", violation.Message);
        }
    }
}
