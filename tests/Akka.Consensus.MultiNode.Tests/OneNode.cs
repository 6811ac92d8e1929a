using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Waits for what one node itself reports. An ordinary query may be answered by any node.</summary>
internal static class OneNode
{
    // A question that has no answer by then is asked again.
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(1);

    /// <summary>Waits until a lock's events satisfy the condition. Sees only the first page of the node's history.</summary>
    public static Task UntilToldAsync(this RealCluster cluster, string node, string name, Func<IReadOnlyList<LockEvent>, bool> isSo)
    {
        var gateway = cluster.GatewayOf(node);
        EventQueryAnswer? told = null;
        return UntilAsync(async () =>
        {
            told = await gateway.TryAskAsync<EventQueryAnswer>(
                (client, id) => new EventQuery(client, id, null, name, IsLinearizable: false), Step, default);
            return told is not null && isSo(told.Events);
        }, () => $"{node}: {string.Join('\n', told?.Events ?? [])}");
    }

    /// <summary>Waits until the node has applied the log up to a causal token.</summary>
    public static Task UntilAppliedAsync(this RealCluster cluster, string node, CausalToken seen)
    {
        var gateway = cluster.GatewayOf(node);
        return UntilAsync(async () => (await gateway.TryAskAsync<LockQueryAnswer>(
            (client, id) => new LockQuery(client, id, "none", After: "", IsLinearizable: false), Step, default))?.Applied >= seen.Index);
    }

    /// <summary>Waits until the node is a member of the Akka cluster.</summary>
    public static Task UntilJoinedAsync(this RealCluster cluster, string node)
    {
        var gateway = cluster.GatewayOf(node);
        return UntilAsync(async () =>
            await gateway.TryAskAsync<StatusAnswer>((client, id) => new StatusQuery(client, id), Step, default) is { } own
            && own.Voters.Any(v => v.Node == own.Node && v.IsMember));
    }
}
