using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Replica;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>The hooks of a learner: records how far it has applied the log, and publishes lock events.</summary>
internal sealed class ReplicaHooks(ReplicaRole learner, History history, NodeView view, ILoggingAdapter log) : RoleHooks
{
    private bool _hasLogged;

    public override void AfterStep()
    {
        view.Applied = learner.Applied.Value;
        view.Publisher?.Publish(history);
        if (learner.HaltReason is not { } obstacle || _hasLogged)
            return;
        _hasLogged = true;
        log.Error("{0}", obstacle);
    }
}
