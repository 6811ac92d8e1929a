using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>The voters of a replicated log, its clients, and their observers.</summary>
internal sealed class LogCluster
{
    private readonly Dictionary<string, ClientProcess> _clientById = [];
    private bool _isFounded;

    /// <param name="world">The simulated world.</param>
    /// <param name="plan">The plan of the run.</param>
    /// <param name="cores">The cores to use.</param>
    /// <param name="nodes">The nodes of the voters: the first nodes of the world.</param>
    /// <param name="name">A display name if several logs share the nodes; otherwise empty.</param>
    public LogCluster(World world, LogPlan plan, LogCores cores, IReadOnlyList<Node> nodes, string name = "")
    {
        World = world;
        Plan = plan;
        Cores = cores;
        Quorum = Quorum.Majority([.. nodes.Select(n => n.Id)]);
        Group = new Group(world, name)
        {
            SlowTickInterval = plan.Group.ElectionTimeout / 4,
            ItemLimits = new ItemLimits(plan.Group.MaxBatchBytes, plan.Limits.AnswerBytes),
            AllowsUnknownAddresses = plan.Attackers > 0,
        };
        Deployment = plan.Machines is { } machines ? new Deployment(world, machines, LogCores.SoundMachines.Registered) : null;
        Voters = [.. nodes.Select(n => new Voter(this, n))];
        Watch = new Watch(this);
        Group.Observers.AddFacts(Watch);
        AnyNode = _ => World.Random.Pick(Voters).Id;
        if (!Plan.IsNewGroup)
            Found();
    }

    public World World { get; }

    public LogPlan Plan { get; }

    public LogCores Cores { get; }

    public Quorum Quorum { get; }

    public Group Group { get; }

    public Watch Watch { get; }

    /// <summary>Null if the applications have no state machines.</summary>
    public Deployment? Deployment { get; }

    public IReadOnlyList<Voter> Voters { get; }

    /// <summary>Picks the node that a client contacts when any node will do.</summary>
    public Func<ClientProcess, NodeId> AnyNode { get; set; }

    /// <summary>All clients that ever existed, in order of creation.</summary>
    public List<ClientProcess> Clients { get; } = [];

    /// <summary>Whether every voter has been admitted once.</summary>
    public bool IsFounded => _isFounded |= Voters.All(v => v.Acceptor.Disk.Durable.Any(e => e is Admitted));

    /// <summary>Creates a cluster in its own world, drawn from a seed.</summary>
    public static LogCluster New(RunRequest request, LogCores cores, Func<LogPlan, LogPlan>? change = null)
    {
        var random = new Prng(request.Seed, RandomStream.Plan);
        var plan = LogPlan.Draw(random).With(request.Changes);
        plan = (change?.Invoke(plan) ?? plan).WithStateMachines(random);
        var world = request.NewWorld(plan.Faults, maxNodes: 8, attackers: plan.Attackers);
        return new LogCluster(world, plan, cores, world.AddNodes(plan.Nodes));
    }

    public Voter Voter(NodeId id) => Voters.First(v => v.Id == id);

    public ClientProcess Client(ClientId id) => _clientById[id.Value];

    /// <param name="former">A crashed client that restarts under the same name; null for a new client.</param>
    public ClientProcess AddClient(ClientProcess? former = null)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"c{World.Clients.Count}");
        var secret = former?.Secret ?? NewSecret();
        var id = former?.Id ?? ClientId.Of(name, secret);
        if (former is not null)
            World.Probes.Hit(LogProbe.ClientCameBackUnderTheSameName);
        return Add(new ClientProcess(this, id, secret, former?.Incarnation + 1 ?? 0, World.NewClock(name)));
    }

    /// <summary>Adds a client with its own name and settings. The name is not tied to a secret, so anybody can use it.</summary>
    public ClientProcess AddClient(string name, ClientSettings settings) =>
        Add(new ClientProcess(this, new ClientId(name), NewSecret(), 0, World.NewClock(name), settings));

    /// <summary>Whether a client is not one of the honest clients.</summary>
    public bool IsAttacker(ClientId client) => !_clientById.ContainsKey(client.Value);

    /// <summary>Whether a session belongs to an attacker.</summary>
    public bool IsAttacker(SessionId session) => Watch.Locks.Table.Find(session) is { } view && IsAttacker(view.Client);

    /// <summary>Sends a client's message.</summary>
    public void Send(ClientProcess from, RoleAddress to, IMessage message)
    {
        Watch.Sent(from, to, message);
        var target = Group.Find(to) ?? Group.Role(to with { Name = AnyNode(from).Value });
        Group.Transmit(from, target, RoleAddress.Client(from.Id), Origin.AMember, message);
    }

    /// <summary>Sends a message from a process outside the group, with any claimed sender.</summary>
    public void SendAs((int Number, string Name) from, RoleAddress claimed, RoleHost to, IMessage message) =>
        World.Network.Transmit(new Envelope(World.Network, from, to, claimed, Origin.Elsewhere, message));

    private ClientSecret NewSecret() => new(World.RandomSeed, (ulong)World.Clients.Count + 1);

    private ClientProcess Add(ClientProcess client)
    {
        World.AddClient(client);
        Clients.Add(client);
        _clientById[client.Id.Value] = client;
        Group.Add(RoleAddress.Client(client.Id), client);
        return client;
    }

    /// <summary>Starts with an existing group: every voter knows every journal.</summary>
    private void Found()
    {
        var journals = Voters.Select(v => new KnownJournal(v.Id, new JournalMark(v.Number, 2))).ToList();
        foreach (var voter in Voters)
        {
            voter.Acceptor.Disk.Begin(new Genesis(voter.Id, Quorum.Members, voter.Number), new Admitted());
            voter.Proposer.Disk.Begin(new ProposerCheckpoint(0, journals));
        }

        _isFounded = true;
    }
}
