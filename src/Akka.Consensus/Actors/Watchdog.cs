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

    protected override void OnReceive(object message)
    {
        if (message is not Terminated gone)
        {
            Unhandled(message);
            return;
        }

        if (IsShuttingDown(Context.System))
            return;
        var reason = $"the actor {gone.ActorRef.Path.ToStringWithoutAddress()} was stopped while the node runs: start the node again, and "
            + "find out who stopped it";
        Context.GetLogger().Error("{0}", reason);
        if (_isVoter)
            _consensus.Fail(reason);
    }
}
