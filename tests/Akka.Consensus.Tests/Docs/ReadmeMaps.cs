using System.Text;
using Akka.Actor;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The README's code about replicated maps.</summary>
internal static class ReadmeMaps
{
    public static async Task<bool> TransferAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // README begin
        IReplicatedMap accounts = ReplicatedMaps.Get(system).Get("accounts");

        MapValue ada = await accounts.GetAsync("ada", cancellationToken: cancellationToken);
        MapValue bob = await accounts.GetAsync("bob", cancellationToken: cancellationToken);
        WriteResult transfer = await accounts.TransactAsync(
            reads: [new("ada", ada.Version), new("bob", bob.Version)],
            writes: [new("ada", Plus(ada, -40)), new("bob", Plus(bob, 40))], cancellationToken: cancellationToken);

        bool isDone = transfer.IsWritten;       // false if somebody has changed one of them meanwhile: read again
        // README end
        return isDone;
    }

    public static async Task<string> TellAsync(ActorSystem here, ActorSystem there, CancellationToken cancellationToken)
    {
        var (news, other) = (ReplicatedMaps.Get(here).Get("accounts"), ReplicatedMaps.Get(there).Get("accounts"));

        // README begin
        await news.PutAsync("today", "rain"u8.ToArray(), cancellationToken: cancellationToken);
        CausalToken seen = news.Seen;       // send it along with what you tell another process

        // There:
        MapValue today = await other.GetAsync("today", Consistency.Causal(seen), cancellationToken: cancellationToken);
        // README end
        return Encoding.UTF8.GetString(today.Value.Span);
    }

    public static async Task<IReadOnlyList<DiscardedWrite>> FailOverAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // README begin
        IReplicatedMap stock = ReplicatedMaps.Get(system).Get("accounts");

        IReadOnlyList<MapCopy> copies = await stock.ListCopiesAsync(cancellationToken: cancellationToken);
        MapCopy latest = copies.Where(c => !c.IsSilent).MaxBy(c => c.Position)!;
        await stock.PromoteAsync(latest.Node, cancellationToken: cancellationToken);

        // When the node that served before is back: what it had acknowledged, and nobody else had.
        IReadOnlyList<DiscardedWrite> discarded = await stock.ListDiscardedAsync(cancellationToken: cancellationToken);
        // README end
        return discarded;
    }

    public static async Task<int> FillCartAsync(ActorSystem system, CancellationToken cancellationToken)
    {
        // README begin
        IReplicatedMap carts = ReplicatedMaps.Get(system).Get("accounts");

        await carts.PutAsync("cart/ada", "2 apples"u8.ToArray(), cancellationToken: cancellationToken);         // even during a partition
        MapValue cart = await carts.GetAsync("cart/ada", Consistency.Eventual, cancellationToken: cancellationToken);

        foreach (DiscardedWrite lost in await carts.ListDiscardedAsync(cancellationToken: cancellationToken))
            await MergeAsync(lost.Key, lost.Value);
        // README end
        return cart.Value.Length;
    }

    private static byte[] Plus(MapValue balance, int amount) =>
        BitConverter.GetBytes((balance.Version == 0 ? 0 : BitConverter.ToInt32(balance.Value.Span)) + amount);

    private static Task MergeAsync(string key, ReadOnlyMemory<byte> value) =>
        throw new InvalidOperationException($"nobody else has written {key}, but it lost {value.Length} bytes");
}
