using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Sees everything that happens to the roles of a <see cref="Group"/>: what a checker of one rule derives from, or what counts the branches
/// that were visited. A rule that is broken is told by a <see cref="ViolationException"/>. What is seen is messages, disks and outcomes,
/// not what cores say of themselves.
/// </summary>
internal abstract class Observer
{
    /// <summary>A message leaves a role: what it had to wait for is durable.</summary>
    public virtual void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
    }

    /// <summary>A message is about to be taken.</summary>
    public virtual void Received(RoleHost to, RoleAddress from, IMessage message)
    {
    }

    /// <summary>An event of a role, or a snapshot, is durable.</summary>
    public virtual void BecameDurable(RoleHost role, IEvent change)
    {
    }

    /// <summary>A role asks for a snapshot to be stored.</summary>
    public virtual void Saving(RoleHost role, Snapshot snapshot)
    {
    }

    /// <summary>A role has recovered what its disk holds and is about to start.</summary>
    public virtual void Recovered(RoleHost role)
    {
    }

    /// <summary>A role has carried out all that one call asked for.</summary>
    public virtual void Stepped(RoleHost role)
    {
    }

    /// <summary>A role delivers a command.</summary>
    public virtual void Delivered(RoleHost role, LogIndex index, Command command)
    {
    }

    /// <summary>An application is about to be told.</summary>
    public virtual void OnOutcome(RoleHost role, IOutcome outcome)
    {
    }

    /// <summary>A role is about to die, alone or with its process: what waits for it waits in vain.</summary>
    public virtual void Dying(RoleHost role)
    {
    }

    /// <summary>The journal of a role that is down has lost something of what it held, or all of it.</summary>
    public virtual void Reverted(RoleHost role)
    {
    }
}
