using Akka.Actor;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>
/// Detects that an essential actor of this node was stopped, for example by a <see cref="PoisonPill"/>. A voter then reports the failure
/// and stops voting.
/// </summary>
internal sealed class Watchdog : UntypedActor
{
    private readonly Consensus _consensus;
    private readonly bool _isVoter;

    public Watchdog(Consensus consensus, bool isVoter, IReadOnlyList<IActorRef> watched)
    {
        _consensus = consensus;
        _isVoter = isVoter;
        foreach (var actor in watched)
            Context.Watch(actor);
    }

    /// <summary>Whether the ActorSystem is shutting down, and its actors with it.</summary>
    public static bool IsShuttingDown(ActorSystem system) =>
        CoordinatedShutdown.Get(system).ShutdownReason is not null || system.WhenTerminated.IsCompleted;

    /// <summary>Reports that an essential actor has stopped while its ActorSystem runs. Call this from an actor.</summary>
    public static void ReportStopped(IActorRef gone, Consensus consensus, bool isVoter)
    {
        if (IsShuttingDown(Context.System))
            return;
        var reason = $"The actor {gone.Path.ToStringWithoutAddress()} was stopped while the node was running. "
            + "Restart the node, and check what stopped the actor.";
        Context.GetLogger().Error("{0}", reason);
        if (isVoter)
            consensus.Fail(reason);
    }

    protected override void OnReceive(object message)
    {
        if (message is Terminated gone)
            ReportStopped(gone.ActorRef, _consensus, _isVoter);
        else
            Unhandled(message);
    }
}
