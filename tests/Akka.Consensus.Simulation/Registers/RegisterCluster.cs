using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>
/// A cluster of registers, with its clients and observers. Each node has an acceptor, a proposer and a learner. The clients propose or read
/// values in a few registers at a time, through several nodes at once, and then move on to the next registers.
/// </summary>
internal sealed class RegisterCluster
{
    /// <summary>The time limit for every answer after the faults end, in microseconds.</summary>
    public const long AnswerWithin = 4 * Schedule.Second;

    /// <summary>The first liveness condition.</summary>
    public const string AllAnswered = "every request is answered within 4 s";

    /// <summary>The second liveness condition.</summary>
    public const string ChosenIsRead = "what is chosen is read within 4 s";

    private const int MaxPending = 3;
    private const string LastRegister = "last";

    private readonly World _world;
    private readonly RegistersPlan _plan;
    private readonly Prng _applications;
    private readonly IReadOnlyList<RoleHost> _clients;
    private long _requests;
    private long _turn;

    /// <param name="world">The world of the run.</param>
    /// <param name="plan">The plan of the run.</param>
    /// <param name="cores">Which cores take part.</param>
    /// <param name="nodes">The nodes that host the voters.</param>
    /// <param name="log">The log whose acceptors know which of the nodes may vote; null for stand-ins.</param>
    public RegisterCluster(World world, RegistersPlan plan, RegisterCores cores, IReadOnlyList<Node> nodes, Group? log = null)
    {
        (_world, _plan) = (world, plan);
        _applications = new Prng(world.RandomSeed, RandomStream.Applications);
        var group = new Group(world);
        if (log is not null)
            group.Join(log);
        Facts = new RegisterFacts(world, plan.Quorum);
        var probes = new RegisterProbes(Facts);
        group.Observers.AddRange(RegisterChecker.All(plan.Limits, Facts).Where(c => world.Oracles.Include(c.Id)));
        group.Observers.Add(probes);
        group.Observers.AddFacts(Facts);
        Facts.OnChosen += probes.Chosen;
        foreach (var node in nodes)
        {
            if (log is null)
            {
                group.Add(node, RoleAddress.Acceptor(node.Id),
                    () => new LogAcceptorStandIn(() => !node.HasForgotten || !cores.ExcludesNodesWithAmnesia), hasJournal: false);
            }

            AddRoles(group, node, cores);
        }

        _clients = [.. Enumerable.Range(0, plan.Clients).Select(_ => AddClient(group))];
    }

    /// <summary>The ground truth of the run.</summary>
    public RegisterFacts Facts { get; }

    /// <summary>Starts the clients.</summary>
    public void Begin()
    {
        Turn();
        foreach (var client in _clients)
            Think(client);
    }

    /// <summary>
    /// Requires that all requests are answered, including proposals of all clients for one more register. Then requires that all clients
    /// can read a random decided register.
    /// </summary>
    public void Demand()
    {
        foreach (var client in _clients)
            Ask(client, number => new Decide(Id(client), number, LastRegister, OwnValue(client, number)));
        DemandAnswers(AllAnswered, () =>
        {
            var name = Facts.Registers[(int)_applications.Below(Facts.Registers.Count)].Name;
            foreach (var client in _clients)
                Ask(client, number => new Read(Id(client), number, name));
            DemandAnswers(ChosenIsRead, () => { });
        });
    }

    private void DemandAnswers(string what, Action then)
    {
        var asked = _clients.SelectMany(c => ((RegisterClient)c.Core!).Pending).ToList();
        IEnumerable<RegisterRequest> Open() => _clients.SelectMany(c => ((RegisterClient)c.Core!).Pending).Intersect(asked);
        _world.Liveness.Demand(what, AnswerWithin, () => !Open().Any(), then,
            () => $"{Open().Count()} are not; the first: {TraceFormat.Of(Open().First())}");
    }

    /// <summary>Moves the workload to the next register at random intervals. Some requests still go to older registers.</summary>
    private void Turn() => _world.Schedule.After(_applications.Between(1, _plan.TurnMax), () =>
    {
        _turn++;
        Turn();
    });

    private void Think(RoleHost client) => _world.Schedule.After(_applications.Between(1, _plan.ThinkMax), () =>
    {
        if (_world.Faults.IsOver)
            return;
        Think(client);
        if (client.Core is RegisterClient core && core.Pending.Count() >= MaxPending)
            return;
        var name = string.Create(CultureInfo.InvariantCulture, $"r{Math.Max(0, _turn - _applications.Pick([0, 0, 0, 1, 2, _turn]))}");
        if (_applications.Percent(_plan.Reads))
            Ask(client, number => new Read(Id(client), number, name));
        else
            Ask(client, number => new Decide(Id(client), number, name, OwnValue(client, number)));
    });

    private void Ask(RoleHost client, Func<long, RegisterRequest> request)
    {
        var asked = request(++_requests);
        if (client.Call<RegisterClient>((core, now, effects) => core.Ask(now, asked, effects)))
            _world.Trace.Note(client.Address.Name, "has asked", asked);
    }

    private void AddRoles(Group group, Node node, RegisterCores cores)
    {
        var id = node.Id;
        group.Add(node, new RoleAddress(Role.RegisterAcceptor, id.Value), () => cores.NewAcceptor(id));
        group.Add(node, new RoleAddress(Role.RegisterProposer, id.Value),
            () => cores.NewProposer(id, _plan.Quorum, _plan.Limits, _world.Random.Next()));
        group.Add(node, new RoleAddress(Role.RegisterLearner, id.Value), () => cores.NewLearner(id, _plan.Limits));
    }

    private RoleHost AddClient(Group group)
    {
        var number = _world.Clients.Count;
        var id = new ClientId(string.Create(CultureInfo.InvariantCulture, $"c{number}"));
        return group.Add(_world.AddClient(id.Value), RoleAddress.Client(id), () => new RegisterClient(_plan.Quorum.Members, number));
    }

    private static ClientId Id(RoleHost client) => new(client.Address.Name);

    private static Value OwnValue(RoleHost client, long number) =>
        Value.Of(string.Create(CultureInfo.InvariantCulture, $"{client.Address.Name}'s {number}"));
}
