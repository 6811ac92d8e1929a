namespace Akka.Consensus.Simulation.Commands;

/// <summary><c>replay</c>: one run, with its trace if that is requested.</summary>
internal sealed class ReplayReport(TextWriter output)
{
    public int Replay(AskedRun asked, bool isTraced)
    {
        var run = asked.Run(isTraced ? output : null);
        var (faults, unit, seconds) = (run.Faults.Total, asked.Subject.Unit, run.Time / 1e6);
        output.Line($"seed {run.Seed}: {run.Steps:N0} steps, {faults:N0} faults, {run.Done:N0} {unit}, {seconds:N3} s of virtual time");
        output.Line($"trace {run.Hash:x16}");
        if (run.Failure is null)
        {
            output.Line($"everything held");
            return ExitCodes.Fine;
        }

        output.Line($"VIOLATION at {run.Time / 1e6:N3} s: {run.Failure.Message}");
        return ExitCodes.Wrong;
    }
}
