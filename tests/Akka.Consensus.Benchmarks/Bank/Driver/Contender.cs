using Akka.Consensus.Benchmarks.Bank.Members;

namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>The accounts that take turns with others in a comparison.</summary>
/// <param name="name">The name in the table.</param>
/// <param name="deployment">Where the accounts are.</param>
/// <param name="region">Their shard region, if the deployment is shared with another contender.</param>
internal sealed class Contender(string name, Deployment deployment, string? region = null)
{
    private long _deposits;

    public string Name => name;

    public bool Runs(string row) => Load.Rows[row].Call is null || name != Member.Orleans;

    public async Task<LoadResult> LoadAsync(string row, double seconds)
    {
        await SelectAsync();
        var result = await deployment.LoadAsync(row, seconds);
        _deposits += result.Deposits;
        return result;
    }

    /// <summary>The sum of the balances without the accepted deposits, which must never change.</summary>
    public async Task<long> SumAsync()
    {
        await SelectAsync();
        return await deployment.SumAsync() - _deposits;
    }

    public Task<Usage> UsageAsync() => deployment.UsageAsync();

    private Task SelectAsync() => region is null ? Task.CompletedTask : deployment.UseRegionAsync(region);
}
