using Akka.Actor;
using Akka.DistributedData;

namespace Akka.Consensus.Replication.Masters;

/// <summary>The entries of one map in the Akka.DistributedData of this node. Thread-safe.</summary>
internal sealed class MasterStore(ActorSystem system, string map)
{
    private readonly DistributedData.DistributedData _data = DistributedData.DistributedData.Get(system);
    private readonly string _prefix = $"consensus-map/{map}/";

    /// <summary>What is written to a key.</summary>
    public async Task<MergedValue> GetAsync(string key)
    {
        // Akka's GetAsync adds a request id, which it does not recognize again with akka.actor.serialize-messages.
        var id = new MergedKey(_prefix + key);
        var answer = await _data.Replicator.Ask<IGetResponse>(Dsl.Get(id, Dsl.ReadLocal)).ConfigureAwait(false);
        return answer is NotFound ? MergedValue.Of(key) : answer.Get(id);
    }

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
        foreach (var key in await ListKeysAsync().ConfigureAwait(false))
            yield return await GetAsync(key).ConfigureAwait(false);
    }

    /// <summary>The keys of the map, in no order.</summary>
    public async Task<IEnumerable<string>> ListKeysAsync() => (await _data.GetKeysAsync().ConfigureAwait(false))
        .Where(id => id.StartsWith(_prefix, StringComparison.Ordinal)).Select(id => id[_prefix.Length..]);
}
