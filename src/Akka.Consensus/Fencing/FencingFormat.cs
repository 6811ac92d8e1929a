using Akka.Actor;

namespace Akka.Consensus.Fencing;

/// <summary>Registers the wire format in an ActorSystem that guards a resource but does not use locks itself.</summary>
internal sealed class FencingFormat : IExtension
{
    private FencingFormat(ExtendedActorSystem system) => system.Settings.InjectTopLevelFallback(ReferenceConfig.Read());

    public static FencingFormat AddTo(ActorSystem system) => SystemExtension<FencingFormat>.Of(system, s => new(s));
}
