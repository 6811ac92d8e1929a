using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks;
using Akka.Coordination;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>An actor that uses a lease: a singleton manager, a shard, or one of the application's own. Thread-safe.</summary>
internal sealed class LeaseOwner
{
    private readonly Lock _gate = new();
    private readonly ExtendedActorSystem _system;
    private readonly string? _singletonName;
    private volatile LockHandle? _lastGrant;
    private TimeSpan? _waitingSince;
    private IActorRef? _watcher;

    public LeaseOwner(ExtendedActorSystem system, IActorRef actor)
    {
        var hostsEntities = actor.Argument<Func<string, Props>>() is not null;
        var (shard, singleton) = (hostsEntities ? AkkaSharding.SettingsOf(actor.Parent()) : null, actor.SingletonSettings());
        (_system, Actor, IsShard, _singletonName) = (system, actor, shard is not null, singleton?.SingletonName);
        Usage = singleton?.LeaseSettings ?? shard?.Lease;
        HasNoMargin = (IsShard || IsSingletonManager) && DowningCheck.HasOurProvider(system);

        // Akka's name of a lease omits the role, and joins a shard's type and id with a hyphen. An application that selects the lease
        // itself may rely on those names. Our provider gives it to every actor unasked.
        var role = singleton?.Role ?? shard?.Role ?? "";
        var isAmbiguous = role.Length > 0 || (IsShard && (actor.Path.Parent.Name + actor.Path.Name).Contains('-'));
        if (isAmbiguous && HasNoMargin)
            UniqueName = $"{actor.Path.Address.System}@{role}{actor.Path.ToStringWithoutAddress()}";
    }

    public IActorRef Actor { get; }

    /// <summary>Whether the actor is part of Cluster Singleton or Cluster Sharding, recognized or not.</summary>
    public bool IsAkkas => Actor.ActorType()?.Assembly is { } assembly
        && (assembly == AkkaSharding.Assembly || assembly == typeof(ClusterSingletonManager).Assembly);

    public bool IsShard { get; }

    public bool IsSingletonManager => _singletonName is not null;

    /// <summary>Null unless the actor is a singleton manager whose singleton exists.</summary>
    public IActorRef? Singleton => Actor.Children().FirstOrDefault(child => child.Path.Name == _singletonName);

    /// <summary>Which lease Akka uses for this singleton or shard, and how often it asks; null for other actors.</summary>
    public LeaseUsageSettings? Usage { get; }

    public bool HasStopped => Actor.HasStopped();

    /// <summary>Null unless Akka may give another singleton or shard a lease of the same name.</summary>
    public string? UniqueName { get; }

    /// <summary>
    /// Whether only the lease keeps this singleton or shard apart from its successor. Akka releases a lease before the actors under it have
    /// stopped, and lets them work off their mailboxes after a loss. It relies on the removal margin, which our downing provider lacks.
    /// </summary>
    public bool HasNoMargin { get; }

    public LockHandle? LastGrant => _lastGrant;

    public bool IsHolding => _lastGrant is { State: LockState.Held or LockState.Suspended };

    /// <summary>Since when it has asked for its lease without a grant; null if it does not ask.</summary>
    public TimeSpan? WaitingSince
    {
        get
        {
            lock (_gate)
                return _waitingSince;
        }
    }

    // A singleton manager has a further child, which never stops.
    private IEnumerable<IActorRef> Users => HasNoMargin ? Actor.Children().Where(c => IsShard || c.Path.Name == _singletonName) : [];

    public void BeginWaiting()
    {
        lock (_gate)
            _waitingSince ??= Clock.Now;
    }

    /// <param name="granted">Null if the owner has given up.</param>
    public void EndWaiting(LockHandle? granted)
    {
        lock (_gate)
        {
            (_waitingSince, _lastGrant) = (null, granted ?? _lastGrant);
            if (granted is not null && IsSingletonManager)
                (_watcher ??= SingletonWatcher.Start(_system, this)).Tell(new SingletonWatcher.Granted(), ActorRefs.NoSender);
        }
    }

    /// <summary>Completes when the singleton or the entities have stopped.</summary>
    public Task WhenStoppedAsync() => Task.WhenAll(Users.Select(user => user.WatchAsync()));

    /// <summary>Lets no actor under a lost lease begin another message. A shard stops too, because it would start entities again.</summary>
    public void StopUsers(LockHandle lost)
    {
        // Under the lock, so that a late call cannot hit the instance of the next grant. Its manager would never start another.
        lock (_gate)
        {
            if (lost != _lastGrant || !HasNoMargin)
                return;
            try
            {
                if (IsShard && Workaround.Shards.IsOn(_system))
                {
                    DroppedHandOffs.BeforeStop(Actor);
                    new StrayShards(_system, Actor).BeforeStop();
                }
            }
            finally
            {
                foreach (var user in IsShard ? [Actor] : Users)
                    user.StopTree();
            }
        }
    }
}
