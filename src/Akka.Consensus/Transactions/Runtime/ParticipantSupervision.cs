using Akka.Actor;
using Akka.Pattern;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Restarts a participant that has stopped. When a persistent actor fails to write or read its journal, Akka stops it, whatever its
/// parent's supervision strategy. So the participant gets its own parent, which restarts it and forwards messages. To others the two are
/// one actor, with the parent's path.
/// </summary>
internal static class ParticipantSupervision
{
    private const string ChildName = "akka-consensus-participant";
    private const double RandomPart = 0.2;

    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    /// <summary>Returns the Props of the participant with its own parent.</summary>
    /// <remarks>Akka restarts at once after an exception. Failed work begins again at each start, so it needs the back-off.</remarks>
    public static Props Of(Props participant) =>
        BackoffSupervisor.Props(Backoff.OnStop(participant, ChildName, MinWait, MaxWait, RandomPart, maxNrOfRetries: -1)
            .WithSupervisorStrategy(new OneForOneStrategy(
                failure => failure is WorkFailedException ? Directive.Stop : SupervisorStrategy.DefaultDecider.Decide(failure))))
            .WithDeploy(Deploy.Local);

    /// <summary>Whether an actor has such a parent.</summary>
    public static bool IsSupervised(IActorRef actor) => actor.Path.Name == ChildName;

    /// <summary>The path by which others find a participant.</summary>
    public static ActorPath PathOf(IActorRef participant) => IsSupervised(participant) ? participant.Path.Parent : participant.Path;
}

/// <summary>A participant could not finish a transaction, or its work in the background failed.</summary>
internal sealed class WorkFailedException(Exception cause) : Exception(cause.Message, cause);
