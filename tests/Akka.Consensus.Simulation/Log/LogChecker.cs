using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log;

/// <summary>
/// Judges one thing that must always hold of a log, its locks and its clients. What <see cref="Watch"/> knows of disks does not include yet
/// what a checker is just told.
/// </summary>
internal abstract class LogChecker(Watch watch) : Observer
{
    /// <summary>The name of what it judges.</summary>
    public abstract string Id { get; }

    protected Watch Watch => watch;

    protected LogCluster Cluster => watch.Cluster;

    protected World World => watch.Cluster.World;

    /// <summary>A client sends.</summary>
    public virtual void Sent(ClientProcess from, IMessage message)
    {
    }

    /// <summary>A client that means ill sends.</summary>
    public virtual void SentByAttacker(IMessage message)
    {
    }

    /// <summary>A client is about to take a message.</summary>
    public virtual void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
    }

    /// <summary>A role's disk has lost some of what it held, or all of it.</summary>
    public virtual void Forgot(RoleHost role, DurableAcceptor former)
    {
    }

    /// <summary>A command is chosen, and was carried out on the reference.</summary>
    public virtual void Chosen(LockStep step)
    {
    }

    /// <summary>An application is about to be told.</summary>
    public virtual void OnOutcome(ClientProcess client, IOutcome outcome)
    {
    }

    /// <summary>An application asks something.</summary>
    public virtual void Asked(ClientProcess client, long query, Consistency consistency)
    {
    }

    /// <summary>An application takes a token, to give it to another or to itself after a restart.</summary>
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
