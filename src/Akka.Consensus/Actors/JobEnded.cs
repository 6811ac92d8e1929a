using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Threads;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>Tells a role that a job of its core has ended, or the wait for a reminder. No other process can send it.</summary>
/// <param name="Result">Returns the job's result, or throws its exception.</param>
internal sealed record JobEnded(Func<IMessage> Result) : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    /// <summary>Runs a job on another thread.</summary>
    public static void Run(Job job, IActorRef role) => OwnThreads.Jobs.Add(() =>
    {
        try
        {
            var result = job.Run();
            role.Tell(new JobEnded(() => result), ActorRefs.NoSender);
        }
        catch (Exception failure)
        {
            role.Tell(new JobEnded(() => throw new InvalidOperationException($"a job failed: {failure.Message}", failure)),
                ActorRefs.NoSender);
        }
    });
}
