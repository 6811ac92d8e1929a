// Packages: Akka.Consensus.Replication
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task FollowAsync(IReplicatedMap map, Action<Dictionary<string, string>> route, CancellationToken cancellationToken)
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
                    MapPage<string> page = await services.ListAsync("billing/", after, cancellationToken: cancellationToken);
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
        // sample end
    }
}
