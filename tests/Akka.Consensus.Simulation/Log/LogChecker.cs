using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>
/// Checks one invariant of a log, its locks and its clients. When a checker is notified of a change, the disk state in <see cref="Watch"/>
/// does not include that change yet.
/// </summary>
internal abstract class LogChecker(Watch watch) : Observer
{
    /// <summary>The name of the invariant.</summary>
    public abstract string Id { get; }

    protected Watch Watch => watch;

    protected LogCluster Cluster => watch.Cluster;

    protected World World => watch.Cluster.World;

    /// <summary>A client sends a message.</summary>
    public virtual void Sent(ClientProcess from, IMessage message)
    {
    }

    /// <summary>An attacker sends a message.</summary>
    public virtual void SentByAttacker(IMessage message)
    {
    }

    /// <summary>A client is about to receive a message.</summary>
    public virtual void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
    }

    /// <summary>A role's disk has lost some or all of its data.</summary>
    public virtual void Forgot(RoleHost role, DurableAcceptor former)
    {
    }

    /// <summary>A command was chosen and applied to the reference.</summary>
    public virtual void Chosen(LockStep step)
    {
    }

    /// <summary>An outcome is about to be reported to an application.</summary>
    public virtual void OnOutcome(ClientProcess client, IOutcome outcome)
    {
    }

    /// <summary>An application issues a query or a command.</summary>
    public virtual void Asked(ClientProcess client, long query, Consistency consistency)
    {
    }

    /// <summary>An application takes a causal token, for another application or for itself after a restart.</summary>
    public virtual void Took(ClientProcess client, CausalToken token)
    {
    }

    /// <summary>A client's clock has ticked, and all that was due is done.</summary>
    public virtual void Ticked(ClientProcess client)
    {
    }

    /// <summary>The run is over.</summary>
    public virtual void Finish()
    {
    }

    protected ViolationException Broken(string what) => new(Id, what);
}
