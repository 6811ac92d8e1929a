using System.Collections.Concurrent;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Security;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>
/// The group to which this node belongs according to its journal. Refuses the nodes of other groups, and those of a version that it cannot
/// work with. Thread-safe.
/// </summary>
internal sealed class GroupIdentity(Func<ILoggingAdapter> log)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, bool> _logged = new();
    private volatile Membership _membership = Membership.Unknown;
    private volatile Stamp? _stamp;
    private long _interval;

    /// <summary>The membership; unknown in a process that is only a client.</summary>
    public Membership Membership
    {
        get => _membership;
        set => (_membership, _stamp) = (value, Stamp.Of(value, IsSeated) with { IsAdopted = value.Epoch > 0 && !WasRestoredHere });
    }

    /// <summary>Whether this node has a seat, rather than a data directory.</summary>
    public bool IsSeated { private get; init; }

    /// <summary>Whether an operator has begun the group on this node. Set it before the membership.</summary>
    public bool WasRestoredHere { private get; set; }

    /// <summary>Whether this node was restored for a drill. It then exchanges no message with another node.</summary>
    public bool IsDrill { get; init; }

    /// <summary>Whether it is still being checked that this node's Akka cluster uses its group.</summary>
    public bool IsClusterUnconfirmed { private get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether that check has asked all members, and has met none of another group.</summary>
    public bool IsClusterUndisputed { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>False while a restored node may be in its original's cluster. One response would make a client abandon that.</summary>
    public bool MayServeMembers => !(IsClusterUnconfirmed && WasRestoredHere);

    /// <summary>The stamp of this node's messages; null until its journal is read, and in a process that is only a client.</summary>
    public Stamp? Stamp => _stamp;

    /// <summary>The same for clients. A member may send to this node before this node knows it as a member, or after it has left.</summary>
    public Stamp? StampForClients => MayServeMembers || IsClusterUndisputed || _stamp is not { } own
        ? _stamp
        : own with { IsProvisional = true };

    /// <summary>The members of other groups that this node has met.</summary>
    public ForeignMembers Foreign { get; } = new();

    /// <summary>Whether a node is, or was, a member.</summary>
    public bool Knows(NodeId node) => _membership.Find(node) is not null || _membership.Retired.Contains(node);

    /// <summary>Whether a stamped message is refused here, and so needs no other line in the log.</summary>
    public bool Refuses(Packet packet) => packet.Stamp is { } stamp
        && (IsDrill || _stamp is not { } own || own.FindRefusal(stamp, packet.From) is not null);

    /// <summary>Whether to take the message of another node's role. Logs a refusal once a minute for each node.</summary>
    public bool Accepts(Packet packet, RoleAddress receiver)
    {
        if (IsDrill)
            return false;
        var own = _stamp;
        if (own?.Group is null && receiver.Role is Role.Client or Role.Participant)
            return true;
        if (own?.FindRefusal(packet.Stamp ?? Stamp.Absent, packet.From) is not { } refusal)
            return own is not null;

        // The first voters of a new group commit one after the other, and those that are ahead already talk to all roles.
        if (own.Group is null && own.FindRefusal(packet.Stamp ?? Stamp.Absent, RoleAddress.Proposer(packet.From.Node)) is null)
            return false;
        LogRefusal(packet.From, refusal);
        return false;
    }

    private void LogRefusal(RoleAddress from, string refusal)
    {
        var interval = Clock.Now.Ticks / LogInterval.Ticks;
        if (Interlocked.Exchange(ref _interval, interval) != interval)
            _logged.Clear();
        if (_logged.Count < Membership.MaxMembers && _logged.TryAdd(from.Name, true))
            log().Warning("{0} is refused. {1}", Printable.Text(from.Name), refusal);
    }
}
