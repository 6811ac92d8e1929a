using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Consensus;

/// <summary>
/// A host's check of the node's settings. <see cref="Consensus"/> runs it at its start, because a hosted service may take a lock before
/// Akka.Hosting runs any step of ours.
/// </summary>
/// <param name="require">Throws if the node must not start.</param>
internal sealed class HostCheck(Action<ActorSystem> require) : Setup
{
    public static void Run(ActorSystem system) => system.Settings.Setup.Get<HostCheck>().Value?.Require(system);

    private void Require(ActorSystem system) => require(system);
}
