using System.Runtime.InteropServices;
using Akka.Consensus.Client;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>The library's own clients, in one life of a process.</summary>
internal sealed class Clients
{
    private readonly SimulationRun _run;
    private readonly Dictionary<string, PaxosMap> _maps = [];

    public Clients(SimulationRun run, Life life)
    {
        var (settings, never, log) = (run.Settings.Consensus, new TaskCompletionSource().Task, run.Timeline.LogOf(life.Process.Name));
        (_run, Story) = (run, new LockStory(run, life.Process.Name));
        var session = new SessionClient(settings.ForLocks with { Runtime = life }, log, never, shell =>
        {
            var host = new ShellHost(run, life, host => shell(host));
            return message =>
            {
                if (message is AcquireCall acquire && run.Thread.Admits())
                    Story.Follow(acquire);
                host.Post(message);
            };
        })
        {
            Epoch = () => 0,
        };
        Locks = new ReplicatedLocks(session, life.Actors);
        StateMachines = new ReplicatedStateMachines(session, settings.RequestTimeout, version: 1);
        Registers = new ConsensusRegister(new Requests(settings, life, never,
            limit => new ShellHost(run, life, host => new RequestClientShell(settings.Client, life, limit, log, host.Send)).Post));
    }

    public ReplicatedLocks Locks { get; }

    public ReplicatedStateMachines StateMachines { get; }

    public ConsensusRegister Registers { get; }

    public LockStory Story { get; }

    /// <exception cref="ArgumentException">The name is invalid, or the map has another strategy than Paxos.</exception>
    public IReplicatedMap Map(string name)
    {
        var map = _run.Settings.Maps.FirstOrDefault(m => m.Name == name) ?? MapSettings.Undeclared(name);
        if (map.Strategy != Strategies.Paxos)
            throw new ArgumentException($"The strategy {map.Strategy} of '{name}' needs a {nameof(ConsensusTestCluster)}.", nameof(name));
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_maps, name, out _);
        return known ??= new(StateMachines, map, map.Nearest(_run.Settings.Consensus));
    }
}
