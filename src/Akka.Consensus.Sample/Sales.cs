using Akka.Consensus;
using Akka.Consensus.Core.Locks;

namespace Shop;

/// <summary>Sells articles. One replica at a time counts the sales of an article.</summary>
internal sealed class Sales(IReplicatedLocks locks, Stock stock)
{
    /// <returns>How many are sold now, and the token under which that was written.</returns>
    public async Task<(long Sold, FencingToken Token)> SellAsync(string article, CancellationToken aborted)
    {
        await using LockHandle held = await locks.Get($"articles/{article}").AcquireAsync(TimeSpan.FromSeconds(20), aborted);
        long sold = await stock.SoldAsync(article, held.Token, held.Lost) + 1;
        await stock.SetSoldAsync(article, sold, held.Token, held.Lost);
        return (sold, held.Token);
    }
}
