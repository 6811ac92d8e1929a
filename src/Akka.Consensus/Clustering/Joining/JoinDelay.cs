using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>Lets a host keep its process outside the Akka cluster, where the locks work too, until its actors are started.</summary>
/// <param name="wait">Completes when the process may join, or has stopped.</param>
internal sealed class JoinDelay(Func<ActorSystem, Task> wait) : Setup
{
    public static Task WaitAsync(ActorSystem system) => system.Settings.Setup.Get<JoinDelay>().Value?.Wait(system) ?? Task.CompletedTask;

    private Func<ActorSystem, Task> Wait => wait;
}
