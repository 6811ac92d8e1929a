using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>
/// Registers on some nodes, each of which has an acceptor, a proposer and a learner; the clients that propose values in a few registers at
/// a time, or read them, by several nodes at once, and turn to the next ones; and those who watch them.
/// </summary>
internal sealed class RegisterCluster
{
    /// <summary>The bound of every answer once the faults are over, in microseconds.</summary>
    public const long AnswerWithin = 4 * Schedule.Second;

    /// <summary>What is demanded first.</summary>
    public const string AllAnswered = "every request is answered within 4 s";

    /// <summary>What is demanded then.</summary>
    public const string ChosenIsRead = "what is chosen is read within 4 s";

    private const int MaxPending = 3;
    private const string LastRegister = "last";

    private readonly World _world;
    private readonly RegistersPlan _plan;
    private readonly Prng _applications;
    private readonly IReadOnlyList<RoleHost> _clients;
    private long _requests;
    private long _turn;

    /// <param name="world">Where they live.</param>
    /// <param name="plan">What there is.</param>
    /// <param name="cores">Which cores take part.</param>
    /// <param name="nodes">Where the voters live.</param>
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
                    () => new LogAcceptorStandIn(() => !node.HasForgotten || !cores.KeepsOutTheForgetful), hasJournal: false);
            }

            AddRoles(group, node, cores);
        }

        _clients = [.. Enumerable.Range(0, plan.Clients).Select(_ => AddClient(group))];
    }

    /// <summary>What is so.</summary>
    public RegisterFacts Facts { get; }

    /// <summary>The clients begin.</summary>
    public void Begin()
    {
        Turn();
        foreach (var client in _clients)
            Think(client);
    }

    /// <summary>What was asked is answered; and one more register, that all clients want at once, is decided, and read.</summary>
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

    /// <summary>Now and then everybody turns to other registers, and never all at once: some keep to the old ones.</summary>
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
