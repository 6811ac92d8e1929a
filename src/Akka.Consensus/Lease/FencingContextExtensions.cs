using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus;

/// <summary>Gives a cluster singleton or a sharded entity the fencing token of the lease under which it runs.</summary>
public static class FencingContextExtensions
{
    /// <summary>
    /// The fencing token of the singleton or shard to which this actor belongs. Each later instance, on any node, has a higher one. The
    /// token stays the same after the lease is lost, so that a resource can refuse it. Child actors get the token of their ancestor.
    /// </summary>
    /// <exception cref="InvalidOperationException">The actor does not run under a <see cref="Lease.ConsensusLease"/>.</exception>
    public static FencingToken GetFencingToken(this IActorContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        return LeaseOwners.Of(context.System).FindToken(context.Self) ?? throw new InvalidOperationException(
            $"{context.Self.Path.ToStringWithoutAddress()} has no fencing token, because it is not a cluster singleton or a sharded entity "
            + "that uses the lease of Akka.Consensus. Call WithConsensusClustering().");
    }
}
