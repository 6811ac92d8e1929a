// Packages: Akka.Consensus.Replication
using Akka.Consensus;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task FollowAsync(IReplicatedMap map, Action<Dictionary<string, string>> route, TimeProvider time,
        CancellationToken cancellationToken)
    {
        // sample begin
        var services = new TypedMap<string>(map);
        var addresses = new Dictionary<string, string>();

        await foreach (MapChange<string> change in services.WatchPrefixAsync("billing/", cancellationToken: cancellationToken))
        {
            if (change.Kind != MapChangeKind.Changed)       // the watch has started, or has missed changes
            {
                addresses.Clear();
                string? after = null;
                do
                {
                    MapPage<string> page = await ListAsync(after);
                    foreach (MapEntry<string> entry in page.Entries)
                        addresses[entry.Key] = entry.Value;
                    after = page.Next;
                }
                while (after is not null);
            }

            foreach (MapEntry<string> entry in change.Written)
                addresses[entry.Key] = entry.Value;
            foreach (string key in change.Removed)
                addresses.Remove(key);
            route(addresses);
        }

        async Task<MapPage<string>> ListAsync(string? after)        // the watch waits out an outage, but a list throws
        {
            while (true)
            {
                try
                {
                    return await services.ListAsync("billing/", after, cancellationToken: cancellationToken);
                }
                catch (Exception outage) when (outage is ConsensusUnavailableException or ConsensusOverloadedException)
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), time, cancellationToken);
                }
            }
        }
        // sample end
    }
}
