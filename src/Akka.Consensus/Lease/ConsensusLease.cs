using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Names;
using Akka.Coordination;

namespace Akka.Consensus.Lease;

/// <summary>
/// A lease of Akka.Coordination that is a replicated lock, for Cluster Singleton, Cluster Sharding and the downing strategy
/// <c>lease-majority</c>. Configured at <c>akka.coordination.lease.consensus</c>. Thread-safe.
/// </summary>
/// <remarks>
/// The holder is this object, through its client's session, not every process with the same owner name. A process that restarts at the same
/// address therefore waits until the old process's session has expired.
/// </remarks>
internal sealed class ConsensusLease : Coordination.Lease
{
    /// <summary>
    /// The prefix of the name of a lease's lock. <see cref="IReplicatedLocks.Get"/> rejects such names, so no lock of an application is the
    /// lock of a lease.
    /// </summary>
    public const string LockNamePrefix = LeaseName.Prefix;

    private const string TimeoutKey = "akka.coordination.lease.consensus.heartbeat-timeout";
    private const string TimeToLiveKey = "akka.consensus.client.session-ttl";

    private readonly ExtendedActorSystem _system;
    private readonly bool _isCreatedByAkka;

    // Akka has one object for each name, which two shards of one process may share. The key is empty for all other callers.
    private readonly ConcurrentDictionary<string, LeaseHolder> _holders = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>Called by Akka's <see cref="LeaseProvider"/>. Sends nothing and starts nothing: the first acquire does.</summary>
    /// <exception cref="ArgumentException">The lease's name is empty.</exception>
    /// <exception cref="ConsensusConfigurationException"><c>heartbeat-timeout</c> was set below <c>akka.consensus.client.session-ttl</c>,
    /// for which the lease of a crashed node stays held; or <c>lease-operation-timeout</c> is not positive, or longer than a
    /// day.</exception>
    public ConsensusLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(FollowSession(settings, system))
    {
        // After its grant, a shard runs the application's factory of Props, which may create leases too.
        (_system, _isCreatedByAkka) = (system, LeaseOwners.Of(system).Caller is { IsAkkas: true, LastGrant: null });
        _ = LeaseName.ToLock(settings.LeaseName);
        var timeToLive = TimeToLiveIn(system);
        if (settings.TimeoutSettings.OperationTimeout <= TimeSpan.Zero || settings.TimeoutSettings.OperationTimeout > Durations.Day)
        {
            throw new ConsensusConfigurationException(
                $"The lease '{settings.LeaseName}' has a lease-operation-timeout of {settings.TimeoutSettings.OperationTimeout}. "
                + "It must be greater than zero and at most one day.");
        }

        if (Settings.TimeoutSettings.HeartbeatTimeout < timeToLive)
        {
            throw new ConsensusConfigurationException(
                $"The lease '{settings.LeaseName}' has a heartbeat-timeout of {Durations.Text(settings.TimeoutSettings.HeartbeatTimeout)}, "
                + $"but the lease of a crashed node is held for {Durations.Text(timeToLive)}. "
                + "Lower akka.consensus.client.session-ttl, or raise heartbeat-timeout.");
        }
    }

    /// <summary>
    /// The fencing token of the present grant, with which a resource can reject a former holder. Null unless the lease is certainly held.
    /// </summary>
    public FencingToken? Token => _holders.Select(holder => holder.Value.Token).FirstOrDefault(token => token is not null);

    /// <inheritdoc cref="Acquire(Action{Exception})"/>
    public override Task<bool> Acquire() => Acquire(null);

    /// <summary>Acquires the lease if it is free. If this object already holds it, returns true immediately.</summary>
    /// <param name="leaseLostCallback">Called when the lease is lost: at the client's own deadline, or when its session has expired or was
    /// closed. If that happens within about a second of the grant, it is called a second time, unless the caller has acquired or released
    /// since. Not called after a release. Null keeps the callback of an earlier acquire.</param>
    /// <returns>False if another holder has the lease, or if it was released meanwhile. Completes within
    /// <c>lease-operation-timeout</c>, except for Cluster Singleton and Cluster Sharding: they would log an error and ask again, so their
    /// call keeps asking instead.</returns>
    /// <exception cref="LeaseTimeoutException">The cluster did not answer within the timeout, despite retries. If it grants the lease
    /// later, the lease is released.</exception>
    /// <exception cref="LeaseException">The locks are misconfigured or closed, or a singleton or shard is not recognized.</exception>
    public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
    {
        var caller = LeaseOwners.Of(_system).Caller;
        return LeaseOwners.Of(_system).FindRefusal(caller, Settings, _isCreatedByAkka) is { } refusal
            ? Task.FromException<bool>(new LeaseException(refusal))
            : HolderFor(caller).Acquire(caller, leaseLostCallback, repeats: IsCalledByAkka(caller));
    }

    /// <summary>Releases the lease. Further calls have no effect. Needs no thread of the caller's dispatcher.</summary>
    /// <returns>True if this object certainly does not hold the lease. False if the cluster did not confirm it within
    /// <c>lease-operation-timeout</c>; the client keeps sending the request, and <see cref="CheckLease"/> is false already. A stopping
    /// shard gets true without waiting for the confirmation.</returns>
    public override Task<bool> Release()
    {
        // Only a singleton or shard identifies its holder. A pool thread may still have the cell of an unrelated actor.
        var caller = LeaseOwners.Of(_system).Caller;
        return (caller is not { HasNoMargin: true } && _holders.Values.ToList() is [var only] ? only : HolderFor(caller)).Release(caller);
    }

    /// <summary>Whether the lease is certainly held, by the client's own deadline. Sends no request.</summary>
    public override bool CheckLease() => Token is not null;

    // WithFallback would copy the whole configuration, for each shard.
    private static TimeSpan TimeToLiveIn(ActorSystem system) =>
        (system.Settings.Config.HasPath(TimeToLiveKey) ? system.Settings.Config : Consensus.DefaultConfig()).GetDuration(TimeToLiveKey);

    /// <summary>Raises the default <c>heartbeat-timeout</c> to a longer <c>session-ttl</c>; in development, any.</summary>
    private static LeaseSettings FollowSession(LeaseSettings settings, ActorSystem system)
    {
        var (timeouts, timeToLive) = (settings.TimeoutSettings, TimeToLiveIn(system));
        var mayRise = timeouts.HeartbeatTimeout == Consensus.DefaultConfig().GetTimeSpan(TimeoutKey)
            || system.Settings.Config.GetBoolean("akka.consensus.development");
        return timeouts.HeartbeatTimeout < timeToLive && mayRise
            ? settings.WithTimeoutSettings(timeouts.WithHeartbeatTimeout(timeToLive))
            : settings;
    }

    /// <summary>Not if the application's code runs in Akka's actor: a lease that wraps this one, or a shard's factory of Props.</summary>
    private bool IsCalledByAkka(LeaseOwner? caller) => _isCreatedByAkka && caller?.Usage?.LeaseImplementation is { } path
        && Type.GetType(_system.Settings.Config.GetString($"{path}.lease-class", "")) == typeof(ConsensusLease);

    private LeaseHolder HolderFor(LeaseOwner? caller) =>
        _holders.GetOrAdd(caller?.UniqueName ?? "", _ => new LeaseHolder(_system, Settings, caller?.UniqueName));
}
