using Akka.Actor;

namespace Akka.Consensus.Internals;

/// <summary>A sender that only has a path. Akka resolves a remote path only with a transport for its protocol.</summary>
internal sealed class AddressOnlyRef(ActorPath path, IActorRefProvider provider) : MinimalActorRef
{
    public override ActorPath Path => path;

    public override IActorRefProvider Provider => provider;
}
