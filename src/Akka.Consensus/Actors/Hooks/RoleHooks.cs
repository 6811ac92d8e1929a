using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>
/// What the actor of a particular role does in addition to <see cref="RoleActor"/>. By default nothing. Created anew with each core.
/// </summary>
internal class RoleHooks
{
    /// <summary>Handles a message that is not for the core.</summary>
    /// <returns>Whether the message was handled.</returns>
    public virtual bool Receive(TimeSpan now, object message, IActorRef sender, Effects effects) => false;

    /// <returns>Whether the hooks send the message, instead of the router.</returns>
    public virtual bool TrySend(RoleAddress to, IMessage message) => false;

    /// <summary>Called for a message that was refused because of its stamp. Its sender is not verified.</summary>
    public virtual void Refused(Packet packet, IActorRef sender)
    {
    }

    /// <summary>Called when the core has recovered and started, before its first effects are carried out.</summary>
    public virtual void Started()
    {
    }

    /// <summary>Called after the core has handled a message and its effects were carried out.</summary>
    public virtual void AfterStep()
    {
    }

    /// <summary>Called after each tick of the core.</summary>
    public virtual void Ticked(TimeSpan now)
    {
    }

    /// <summary>Called when the role stops after a failure other than a broken invariant.</summary>
    /// <returns>Whether the role's node ends and reports the failure itself, because it is not the process's own node.</returns>
    public virtual bool TryAbandonNode(Exception failure) => false;

    /// <summary>Called when the actor has stopped.</summary>
    public virtual void Stopped()
    {
    }
}

/// <summary>One incarnation of a role: its core, and its hooks.</summary>
internal sealed record RoleIncarnation(IRole Core, RoleHooks Hooks);
