using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Observes all events of the roles of a <see cref="Group"/>. The base class of rule checkers and of probe counters. A violated rule is
/// reported by a <see cref="ViolationException"/>. The hooks show messages, disks and outcomes, not what cores report about themselves.
/// </summary>
internal abstract class Observer
{
    /// <summary>A message leaves a role. The writes that it had to wait for are durable.</summary>
    public virtual void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
    }

    /// <summary>A role is about to receive a message.</summary>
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

    /// <summary>A role has executed all effects of one call.</summary>
    public virtual void Stepped(RoleHost role)
    {
    }

    /// <summary>A role delivers a command.</summary>
    public virtual void Delivered(RoleHost role, LogIndex index, Command command)
    {
    }

    /// <summary>An outcome is about to be reported to an application.</summary>
    public virtual void OnOutcome(RoleHost role, IOutcome outcome)
    {
    }

    /// <summary>A role is about to crash, alone or with its process. Its pending work will not complete.</summary>
    public virtual void Dying(RoleHost role)
    {
    }

    /// <summary>The journal of a role that is down has lost some or all of its events.</summary>
    public virtual void Reverted(RoleHost role)
    {
    }
}
