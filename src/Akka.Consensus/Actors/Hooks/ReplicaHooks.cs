using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Replica;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>The hooks of a learner: records how far it has applied the log, and publishes lock events.</summary>
internal sealed class ReplicaHooks(ReplicaRole learner, MachineKeeper machines, History history, NodeView view, ILoggingAdapter log)
    : RoleHooks
{
    private string? _logged;

    /// <summary>Logs a new condition of a state machine.</summary>
    public static void Log(MachineReport report, ILoggingAdapter log)
    {
        if (report is { LacksLocale: true, IsServing: true })
            log.Warning("{0}", report.Problem.Length > 0 ? report.Problem : report.Warning);
        else if (report.Problem.Length > 0)
            log.Error("{0}", report.Problem);
        else
            log.Info("The state machine '{0}' is {1} on this node.", report.Name, report.Condition.ToString().ToLowerInvariant());
    }

    public override void Ticked(TimeSpan now) => view.Machines = [.. machines.Reports];

    public override void AfterStep()
    {
        view.Applied = learner.Applied.Value;
        view.Publisher?.Publish(history);
        if (learner.HaltReason is { } obstacle && obstacle != _logged)
            log.Error("{0} Until then, this node votes but serves no requests.", obstacle);
        _logged = learner.HaltReason;
    }
}
