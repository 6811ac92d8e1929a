using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Actors;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Locks.Session;

/// <summary>An actor that uses a lease: a singleton manager, a shard, or one of the application's own. Thread-safe.</summary>
internal sealed class LeaseOwner
{
    private readonly Lock _gate = new();
    private readonly Admission _admission;
    private readonly string? _singletonName;
    private volatile LockHandle? _lastGrant;
    private TimeSpan? _waitingSince;

    public LeaseOwner(ActorRefWithCell actor, Admission admission)
    {
        (Actor, _admission) = (actor, admission);
        var props = actor.Underlying.Props;
        var shard = AkkaSharding.OfShard(props);
        var singleton = props.Type == typeof(ClusterSingletonManager)
            ? props.Arguments.OfType<ClusterSingletonManagerSettings>().Single()
            : null;
        (IsShard, _singletonName) = (shard is not null, singleton?.SingletonName);

        // Akka's name of a lease omits the role, and joins a shard's type and id with a hyphen. An application that selects the lease
        // itself may rely on those names. Our provider gives it to every actor unasked.
        var role = singleton?.Role ?? shard?.Role ?? "";
        var isAmbiguous = role.Length > 0 || (IsShard && (actor.Path.Parent.Name + actor.Path.Name).Contains('-'));
        if (isAmbiguous && DowningCheck.HasOurProvider(actor.Underlying.System))
            UniqueName = $"{actor.Path.Address.System}@{role}{actor.Path.ToStringWithoutAddress()}";
    }

    public ActorRefWithCell Actor { get; }

    public bool IsShard { get; }

    public bool IsSingletonManager => _singletonName is not null;

    /// <summary>Null unless Akka may give another singleton or shard a lease of the same name.</summary>
    public string? UniqueName { get; }

    /// <summary>
    /// Whether only the lease keeps this singleton or shard apart from its successor. Akka releases a lease before the actors under it have
    /// stopped, and lets them work off their mailboxes after a loss. It relies on the removal margin, which our downing provider lacks.
    /// </summary>
    public bool HasNoMargin => (IsShard || IsSingletonManager) && _admission.IsRequired;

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
    private IEnumerable<IActorRef> Users => HasNoMargin ? Actor.Children.Where(child => IsShard || child.Path.Name == _singletonName) : [];

    public void BeginWaiting()
    {
        lock (_gate)
            _waitingSince ??= Clock.Now;
    }

    /// <param name="granted">Null if the owner has given up.</param>
    public void EndWaiting(LockHandle? granted)
    {
        lock (_gate)
            (_waitingSince, _lastGrant) = (null, granted ?? _lastGrant);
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

            // The child that would confirm a hand-off is stopped too, and Akka would block the shard for handoff-timeout.
            if (IsShard && AkkaSharding.PendingConfirmationOf(Actor) is var (worker, confirmation))
                _ = Task.Run(() => Actor.WatchAsync().PipeTo(worker, success: _ => confirmation));

            // The region would restart the shard without asking. If a new coordinator has allocated it elsewhere by then, the region fails,
            // with all its shards. With a durable coordinator the region keeps the allocation, and recovers without waiting for it.
            if (IsShard && AkkaSharding.UsesInMemoryJournal(Actor) && AkkaSharding.BeginHandOff(AkkaSharding.IdOf(Actor)) is { } forget)
                Actor.Parent.Tell(forget, ActorRefs.Nobody);

            // A stop overtakes the mailbox. Akka passes it on to the children only after their parent's current message.
            var pending = new Stack<IActorRef>(IsShard ? [Actor] : Users);
            while (pending.TryPop(out var next))
            {
                ((IInternalActorRef)next).Stop();
                foreach (var child in (next as ActorRefWithCell)?.Children ?? [])
                    pending.Push(child);
            }
        }
    }
}
