// Packages: Akka.Consensus.Replication
using System.Text;
using Akka.Actor;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task<string> TellAsync(ActorSystem here, ActorSystem there, CancellationToken cancellationToken)
    {
        var (news, other) = (ReplicatedMaps.Get(here).Get("accounts"), ReplicatedMaps.Get(there).Get("accounts"));

        // sample begin
        await news.PutAsync("today", "rain"u8.ToArray(), cancellationToken: cancellationToken);
        CausalToken seen = news.Seen;       // send it along with what you tell another process

        // There:
        MapValue today = await other.GetAsync("today", Consistency.Causal(seen), cancellationToken: cancellationToken);
        // sample end
        return Encoding.UTF8.GetString(today.Value.Span);
    }
}
