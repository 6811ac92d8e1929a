// Packages: Akka.Consensus.Replication
using Akka.Actor;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task<int> FillCartAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // sample begin
        IReplicatedMap carts = ReplicatedMaps.Get(system).Get("carts");

        await carts.PutAsync("cart/ada", "2 apples"u8.ToArray(), cancellationToken: cancellationToken);         // even during a partition
        MapValue cart = await carts.GetAsync("cart/ada", Consistency.Eventual, cancellationToken: cancellationToken);

        foreach (DiscardedWrite lost in await carts.ListDiscardedAsync(cancellationToken: cancellationToken))
            await MergeAsync(lost.Key, lost.Value);
        // sample end
        return cart.Value.Length;
    }

    private static Task MergeAsync(string key, ReadOnlyMemory<byte> value) =>
        throw new InvalidOperationException($"nobody else has written {key}, but it lost {value.Length} bytes");
}
