using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Faults;

/// <summary>The faults that a protocol must tolerate. By default any node may crash, but none may lose its state or stay broken.</summary>
internal class FaultModel(World world)
{
    protected World World => world;

    /// <summary>The nodes whose links may fail.</summary>
    public virtual IReadOnlyList<Node> Nodes => world.Nodes;

    /// <summary>The nodes of which some may lose their state, and some may stay broken when the faults end.</summary>
    public virtual IReadOnlyList<Node> Voters => [];

    /// <summary>How many voters must keep their state, and be healthy in the end.</summary>
    public virtual int Quorum => Voters.Count;

    /// <summary>Whether the group is bootstrapped, so that a node has state to lose.</summary>
    public virtual bool IsFounded => true;

    /// <summary>Whether a node may lose its state.</summary>
    public virtual bool MayForget => IsFounded;

    /// <summary>The current leader; null if there is none.</summary>
    public virtual Node? Leader => null;

    /// <summary>The maximum duration of a client pause.</summary>
    public virtual long LongestClientPause => 6 * Schedule.Second;

    /// <summary>The running clients.</summary>
    public IEnumerable<Process> Clients => world.Clients.Where(c => c.IsUp);

    /// <summary>Called when a node is asked to stop, some time before it does.</summary>
    public virtual void Leave(Node node)
    {
    }

    /// <summary>Called when a client has crashed. By default the client is a <see cref="Node"/>, and restarts.</summary>
    public virtual void Crashed(Process client, Prng random) =>
        world.Schedule.After(random.Between(Schedule.Millisecond, world.Plan.DownMax), ((Node)client).Start);

    /// <summary>Called before a paused client resumes.</summary>
    public virtual void Resuming(Process client)
    {
    }
}
