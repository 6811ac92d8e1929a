using Akka.Actor;
using Akka.DistributedData;

namespace Akka.Consensus.Replication.Masters;

/// <summary>The entries of one map in the Akka.DistributedData of this node. Thread-safe.</summary>
internal sealed class MasterStore(ActorSystem system, string map)
{
    private readonly DistributedData.DistributedData _data = DistributedData.DistributedData.Get(system);
    private readonly string _prefix = $"consensus-map/{map}/";

    /// <summary>What is written to a key.</summary>
    public Task<MergedValue> GetAsync(string key) => ReadAsync(_prefix + key);

    /// <summary>Changes what is written to a key.</summary>
    /// <returns>The result.</returns>
    public async Task<MergedValue> UpdateAsync(string key, Func<MergedValue, MergedValue> change)
    {
        var result = MergedValue.Of(key);
        var answer = await _data.Replicator.Ask<IUpdateResponse>(Dsl.Update(new MergedKey(_prefix + key), MergedValue.Of(key),
            Dsl.WriteLocal, before => result = change(before))).ConfigureAwait(false);
        answer.ThrowOnFailure();
        return result;
    }

    /// <summary>Everything in the map, in no order.</summary>
    public async IAsyncEnumerable<MergedValue> ReadAllAsync()
    {
        foreach (var id in await _data.GetKeysAsync().ConfigureAwait(false))
        {
            if (id.StartsWith(_prefix, StringComparison.Ordinal))
                yield return await ReadAsync(id).ConfigureAwait(false);
        }
    }

    private async Task<MergedValue> ReadAsync(string id) =>
        await _data.GetAsync(new MergedKey(id), Dsl.ReadLocal).ConfigureAwait(false) ?? MergedValue.Of(id[_prefix.Length..]);

    private sealed class MergedKey(string id) : Key<MergedValue>(id);
}
