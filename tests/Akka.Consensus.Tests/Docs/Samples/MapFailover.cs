// Packages: Akka.Consensus.Replication
using Akka.Actor;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task<IReadOnlyList<DiscardedWrite>> FailOverAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // sample begin
        IReplicatedMap stock = ReplicatedMaps.Get(system).Get("stock");

        IReadOnlyList<MapCopy> copies = await stock.ListCopiesAsync(TimeSpan.FromSeconds(5), cancellationToken);
        MapCopy latest = copies.Where(c => !c.IsSilent).MaxBy(c => c.Position)!;
        await stock.PromoteAsync(latest.Node, cancellationToken: cancellationToken);

        // When the node that served before is back: what it had acknowledged, and nobody else had.
        IReadOnlyList<DiscardedWrite> discarded = await stock.ListDiscardedAsync(cancellationToken: cancellationToken);
        // sample end
        return discarded;
    }
}
