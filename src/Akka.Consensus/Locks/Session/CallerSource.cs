using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Locks.Session;

/// <summary>Says who asks for a lock. Thread-safe.</summary>
/// <param name="node">The node of this process; null outside a cluster.</param>
internal sealed class CallerSource(string? node)
{
    // The voters keep the node for the session. It is repeated for new sessions and restarted voters, but not in each entry of a busy log.
    private static readonly TimeSpan NodeInterval = TimeSpan.FromMilliseconds(100);

    private long _nodeDue;

    /// <summary>A node is known by its name or id, or else by its address. The name of a seat does not tell where it runs.</summary>
    public static CallerSource Of(ExtendedActorSystem system)
    {
        var (settings, address) = (Consensus.Get(system).Settings, system.Provider.DefaultAddress);
        var node = !system.Settings.HasCluster ? null
            : settings.Name.Length > 0 ? settings.Name + (settings.Limits.HasSeats ? $"@{Environment.MachineName}" : "")
            : settings.NodeId.Value.Length > 0 ? settings.NodeId.Value
            : $"{address.Host}:{address.Port}";
        return new CallerSource(node is null ? null : PlainText.Shorten(node, Caller.MaxNodeLength));
    }

    /// <summary>The caller on the present thread.</summary>
    public Caller? Current(LockOptions options, TimeSpan now)
    {
        var isDue = now.Ticks >= Volatile.Read(ref _nodeDue);
        if (isDue)
            Volatile.Write(ref _nodeDue, (now + NodeInterval).Ticks);
        var trace = Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity ? activity.TraceId.ToHexString() : null;

        // A standby may wait for days, and has no other request that would tell its node.
        return options.IsStandby
            ? new Caller(options.Label, trace, node) { IsStandby = true }
            : Caller.Of(options.Label, trace, isDue ? node : null);
    }
}
