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

    /// <exception cref="ArgumentException">No map of that name has the strategy paxos.</exception>
    public IReplicatedMap Map(string name) => _run.Settings.Maps.FirstOrDefault(m => m.Name == name) is { Strategy: Strategies.Paxos } map
        ? CollectionsMarshal.GetValueRefOrAddDefault(_maps, name, out _) ??= new(StateMachines, map, map.Nearest(_run.Settings.Consensus))
        : throw new ArgumentException($"Add \"akka.consensus.maps.{name}.strategy = paxos\" to "
            + $"{nameof(SimulationOptions)}.{nameof(SimulationOptions.Hocon)}. "
            + $"The other strategies need a {nameof(ConsensusTestCluster)}.", nameof(name));
}
