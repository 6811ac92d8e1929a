using Akka.Actor;

namespace Akka.Consensus;

/// <summary>The provider of an internal extension, which no configuration names.</summary>
internal sealed class SystemExtension<T>(Func<ExtendedActorSystem, T> create) : ExtensionIdProvider<T>
    where T : class, IExtension
{
    public static T Of(ActorSystem system, Func<ExtendedActorSystem, T> create) =>
        system.TryGetExtension<T>(out var known) ? known : (T)system.RegisterExtension(new SystemExtension<T>(create));

    public override T CreateExtension(ExtendedActorSystem system) => create(system);
}
