using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Locks;

/// <summary>Acquires and releases locks for actors: see <see cref="LockBroker"/>. One per ActorSystem.</summary>
internal sealed class BrokerActor(IReplicatedLocks locks, LockClientSettings settings) : UntypedActor
{
    private readonly Dictionary<IActorRef, Dictionary<string, BrokerClaim>> _owners = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override void OnReceive(object message)
    {
        // This actor also manages the locks of others: a request that fails must fail alone.
        try
        {
            Handle(message);
        }
        catch (Exception broken)
        {
            _log.Error(broken, "{0} failed: {1}", message.GetType().Name, broken.Message);
            var name = (message as LockBroker.Acquire)?.Name ?? (message as LockBroker.Release)?.Name;
            if (message is LockBroker.Acquire or LockBroker.Release)
                Sender.Tell(new LockBroker.Failed(name ?? "", broken.Message) { Cause = broken });
        }
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case LockBroker.Acquire acquire when MayOwn(acquire.Name):
                Acquire(acquire);
                break;
            case LockBroker.Release release when MayOwn(release.Name):
                Release(release);
                break;
            case LockBroker.Acquire or LockBroker.Release:
                break;
            case Queued line when IsCurrent(line.Claim) && line.Claim.Handle is null:
                line.Claim.Position = line.Position;
                line.Claim.Owner.Tell(new LockBroker.Queued(line.Claim.Name, line.Position));
                break;
            case Ended ended:
                End(ended);
                break;
            case Changed changed when IsCurrent(changed.Claim) && changed.Claim.Releases == 0:
                Change(changed.Claim, changed.Claim.Handle!.State);
                break;
            case Released back when IsCurrent(back.Claim):
                Release(back.Claim);
                break;
            case Terminated stopped when _owners.Remove(stopped.ActorRef, out var claims):
                foreach (var claim in claims.Values)
                    claim.Abandon();
                break;
            case Queued or Changed or Released or Terminated:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>
    /// Releases all locks and tells their owners. After a restart this actor does not know these locks, so the owners must not consider
    /// them held.
    /// </summary>
    protected override void PostStop()
    {
        foreach (var claim in _owners.Values.SelectMany(c => c.Values))
        {
            claim.Abandon();
            claim.Owner.Tell(claim.Handle is { } held
                ? new LockBroker.Lost(claim.Name, held.Token, held.Loss ?? new Loss(Core.Client.LossReason.SessionEnded, null))
                : new LockBroker.Failed(claim.Name, "The lock broker has stopped."));
        }
    }

    private void Acquire(LockBroker.Acquire acquire)
    {
        if (Find(Sender, acquire.Name) is not { } claim)
        {
            Begin(Sender, acquire);
        }
        else if (claim.Releases > 0)
        {
            claim.Next = acquire;
        }
        else if (!acquire.Demands.SequenceEqual(claim.Request.Demands))
        {
            Sender.Tell(new LockBroker.Failed(acquire.Name,
                $"This actor already holds or is waiting for '{acquire.Name}' with different options. Release it first."));
        }
        else if (claim.Handle is { State: LockState.Lost })
        {
            Change(claim, LockState.Lost);
            Begin(Sender, acquire);
        }
        else if (claim.Handle is not null)
        {
            Sender.Tell(claim.Grant);
        }
        else if (claim.Position is { } position)
        {
            Sender.Tell(new LockBroker.Queued(claim.Name, position));
        }
    }

    private void Begin(IActorRef owner, LockBroker.Acquire acquire)
    {
        var claim = new BrokerClaim(owner, acquire);
        if (!_owners.TryGetValue(owner, out var claims))
        {
            // If the actor has already stopped, Terminated arrives at once.
            Context.Watch(owner);
            _owners.Add(owner, claims = new Dictionary<string, BrokerClaim>(StringComparer.Ordinal));
        }

        claims.Add(claim.Name, claim);
        var self = Self;
        claim.AskAsync(locks, settings, position => self.Tell(new Queued(claim, position)))
            .PipeTo(self, success: result => new Ended(claim, result.Handle, result.Refusal));
    }

    private void End(Ended ended)
    {
        var claim = ended.Claim;
        if (!IsCurrent(claim))
        {
            _ = ended.Handle?.ReleaseAsync();
        }
        else if (ended.Handle is { } handle)
        {
            claim.Handle = handle;
            claim.Owner.Tell(claim.Grant);
            Follow(claim, handle, Self);
        }
        else
        {
            Forget(claim);
            claim.Owner.Tell(ended.Refusal!);
        }
    }

    private static void Follow(BrokerClaim claim, LockHandle handle, IActorRef self)
    {
        var changed = new Changed(claim);
        handle.Changed += () => self.Tell(changed);
        self.Tell(changed); // the state may have changed since the grant
    }

    private void Change(BrokerClaim claim, LockState state)
    {
        var token = claim.Handle!.Token;
        switch (state)
        {
            case LockState.Suspended when !claim.IsSuspended:
                claim.IsSuspended = true;
                claim.Owner.Tell(new LockBroker.Suspended(claim.Name, token));
                break;
            case LockState.Held when claim.IsSuspended:
                claim.IsSuspended = false;
                claim.Owner.Tell(new LockBroker.Resumed(claim.Name, token));
                break;
            case LockState.Lost:
                Forget(claim);
                claim.Owner.Tell(new LockBroker.Lost(claim.Name, token, claim.Handle.Loss!));
                break;
        }
    }

    private void Release(LockBroker.Release release)
    {
        if (Find(Sender, release.Name) is not { } claim)
        {
            Sender.Tell(new LockBroker.Released(release.Name));
        }
        else if (release.Message is { } text && !Core.Support.PlainText.IsValid(text, Core.Locks.LockRequest.MaxTextLength))
        {
            Sender.Tell(new LockBroker.Failed(release.Name,
                $"'{release.Name}' was not released. "
                + $"The message must have at most {Core.Locks.LockRequest.MaxTextLength} characters of valid UTF-16."));
        }
        else if (claim.Handle is null)
        {
            Forget(claim);
            claim.Abandon();
            Sender.Tell(new LockBroker.Released(release.Name));
        }
        else if (claim.Releases++ == 0)
        {
            var done = release.Message is { } message ? claim.Handle.ReleaseAsync(message) : claim.Handle.ReleaseAsync();
            done.PipeTo(Self, success: () => new Released(claim), failure: _ => new Released(claim));
        }
        else
        {
            claim.Next = null;
        }
    }

    private void Release(BrokerClaim claim)
    {
        Forget(claim);
        for (var i = 0; i < claim.Releases; i++)
            claim.Owner.Tell(new LockBroker.Released(claim.Name));
        if (claim.Next is { } next)
            Begin(claim.Owner, next);
    }

    /// <summary>Whether the sender can be watched and can receive several messages. If not, it is told why.</summary>
    private bool MayOwn(string name)
    {
        var reason = Sender switch
        {
            _ when Sender.IsRemote() =>
                "Only local actors can own locks through this broker. Use the broker of your own ActorSystem.",
            { Path.Elements: ["temp", ..] } =>
                "An Ask cannot own a lock, because its temporary actor stops after the first reply. Use Tell from the owning actor.",
            _ => null,
        };
        if (Sender.Equals(Context.System.DeadLetters))
            _log.Warning("'{0}' was requested without a sender. Send the message from an actor.", name);
        else if (reason is not null)
            Sender.Tell(new LockBroker.Failed(name, reason));
        return reason is null && !Sender.Equals(Context.System.DeadLetters);
    }

    private BrokerClaim? Find(IActorRef owner, string name) =>
        _owners.TryGetValue(owner, out var claims) && claims.TryGetValue(name, out var claim) ? claim : null;

    private bool IsCurrent(BrokerClaim claim) => Find(claim.Owner, claim.Name) == claim;

    private void Forget(BrokerClaim claim)
    {
        var claims = _owners[claim.Owner];
        claims.Remove(claim.Name);
        if (claims.Count > 0)
            return;
        _owners.Remove(claim.Owner);
        Context.Unwatch(claim.Owner);
    }

    private sealed record Queued(BrokerClaim Claim, int Position) : INoSerializationVerificationNeeded;

    private sealed record Ended(BrokerClaim Claim, LockHandle? Handle, object? Refusal) : INoSerializationVerificationNeeded;

    private sealed record Changed(BrokerClaim Claim) : INoSerializationVerificationNeeded;

    private sealed record Released(BrokerClaim Claim) : INoSerializationVerificationNeeded;
}
