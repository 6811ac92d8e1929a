using System.Collections.Immutable;
using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Registers;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// The system under test for transactions: nodes with coordinators and acceptors, participants with a ledger each, clients and checkers.
/// </summary>
internal sealed class Bank
{
    /// <summary>B1, after the faults: the name of the condition that no state of ended transactions remains.</summary>
    public const string Leftovers = "B1: nothing is left of what has ended within 60 s";

    /// <summary>AC5, after the faults: the first liveness condition.</summary>
    public const string Decided = "AC5: everybody decides within 20 s";

    /// <summary>AC5, after the faults: the condition for new transactions, and for queries about earlier ones.</summary>
    public const string Answered = "AC5: all is answered within 20 s";

    private readonly List<Ledger> _ledgers = [];
    private readonly List<RoleHost> _clients = [];
    private readonly Prng _applications;
    private long _requests;

    /// <param name="world">The world of the run.</param>
    /// <param name="plan">The plan of the run.</param>
    /// <param name="cores">Which cores take part.</param>
    /// <param name="log">
    /// The log on the same nodes, whose acceptors know which nodes may vote; null for separate nodes with stand-ins.
    /// </param>
    public Bank(World world, TransactionsPlan plan, TransactionCores cores, Group? log = null)
    {
        World = world;
        Plan = plan;
        _applications = new Prng(world.RandomSeed, RandomStream.Applications);
        Group = new Group(world);
        if (log is not null)
            Group.Join(log);
        Facts = new TransactionFacts(world);
        var quorum = new Quorum(plan.Acceptors, plan.Failures + 1, plan.Failures + 1);
        Votes = new RegisterFacts(world, quorum, Role.CommitAcceptor) { Counts = i => i.Part != Attacker.Name };
        Group.Observers.AddRange(TransactionChecker.All(this).Where(c => world.Oracles.Include(c.Id)));
        if (world.Oracles.Include("P2"))
            Group.Observers.Add(new NoVoteBelowThePromise(Votes));
        Group.Observers.AddFacts(Votes);
        Group.Observers.AddFacts(Facts);
        Group.Observers.AddFacts(Batches = new BatchFacts(Votes));
        Group.Observers.AddFacts(new Applications(this));
        foreach (var id in plan.NodeIds)
            AddRoles(log is null ? AddNode(id, cores) : world.Nodes.First(n => n.Id == id), cores);
        for (var i = 0; i < plan.Participants; i++)
            AddParticipant(i, cores);
        for (var i = 0; i < plan.Clients; i++)
            AddClient(i, cores);
        if (plan.HasAttacker)
            AddAttacker();
    }

    public TransactionsPlan Plan { get; }

    public World World { get; }

    public Group Group { get; }

    public TransactionFacts Facts { get; }

    /// <summary>The accepted and chosen values of the Paxos Commit acceptors. Checks P5.</summary>
    public RegisterFacts Votes { get; }

    public BatchFacts Batches { get; }

    public IReadOnlyList<Ledger> Ledgers => _ledgers;

    public IReadOnlyList<RoleHost> Clients => _clients;

    /// <summary>All answers to client requests, in order.</summary>
    public List<TransactionAnswer> Answers { get; } = [];

    /// <summary>The total balance of all accounts.</summary>
    public long Money => _ledgers.Sum(l => l.Balance);

    /// <summary>The coordinators of a node.</summary>
    public RoleHost Coordinators(NodeId node) => Group.Role(new RoleAddress(Role.Coordinator, node.Value));

    /// <summary>The Paxos Commit acceptor of a node.</summary>
    public RoleHost Acceptor(NodeId node) => Group.Role(new RoleAddress(Role.CommitAcceptor, node.Value));

    /// <summary>The participant of a ledger.</summary>
    public RoleHost Participant(string name) => Group.Role(new RoleAddress(Role.Participant, name));

    /// <summary>A transaction of this run, without a serial number yet.</summary>
    public Transaction NewTransaction(string id, long nonce, NodeId coordinator, IEnumerable<string> participants) => new(
        new TransactionId(id), nonce, Plan.Protocol, coordinator, [.. participants],
        Plan.Protocol == CommitProtocol.PaxosCommit ? [.. Plan.Acceptors] : ImmutableArray<NodeId>.Empty, Serial: 0);

    /// <summary>Makes a client obtain a serial number and then submit a transaction. Does nothing while the client is down.</summary>
    /// <param name="client">The client.</param>
    /// <param name="transaction">The transaction, without a serial number.</param>
    /// <param name="operations">The operations of the participants.</param>
    /// <param name="timeout">How long the votes may take.</param>
    /// <param name="begun">Called with the transaction when it has its serial number.</param>
    /// <returns>The number of the request; null if no request was made.</returns>
    public long? Run(RoleHost client, Transaction transaction, IReadOnlyList<Operation> operations, TimeSpan timeout,
        Action<Transaction>? begun = null) =>
        Begin(client, transaction, begun, (id, number, whole) => new Run(id, number, whole, operations, timeout));

    /// <summary>Makes a client obtain a serial number and query the outcome of that transaction, without starting it.</summary>
    /// <param name="client">The client.</param>
    /// <param name="transaction">The transaction, without a serial number.</param>
    /// <param name="onlyThere">Whether only its coordinator is asked.</param>
    public void AskBeforeBegin(RoleHost client, Transaction transaction, bool onlyThere = false) =>
        Begin(client, transaction, begun: null, (id, number, whole) => new Ask(id, number, whole), onlyThere);

    /// <summary>Makes a client ask a node for the outcome of a transaction. Does nothing while the client is down.</summary>
    public void Ask(RoleHost client, NodeId node, Transaction transaction)
    {
        var ask = new Ask(new ClientId(client.Address.Name), ++_requests, transaction);
        if (client.Call<TransactionClient>((core, now, effects) => core.Ask(now, Questions(node, ask), effects)))
            World.Trace.Note(client.Address.Name, $"has asked {node} to", ask);
    }

    /// <summary>As in the API: the request goes to one node, and while that node is silent the others are asked for the outcome.</summary>
    private IReadOnlyList<RequestTarget> Questions(NodeId node, TransactionRequest request) =>
        [new RequestTarget(To(node), request), .. Plan.NodeIds.Where(n => n != node)
            .Select(n => new RequestTarget(To(n), new Ask(request.Client, request.Number, request.Transaction)))];

    private static RoleAddress To(NodeId node) => new(Role.Coordinator, node.Value);

    private long? Begin(RoleHost client, Transaction transaction, Action<Transaction>? begun,
        Func<ClientId, long, Transaction, TransactionRequest> request, bool onlyThere = false)
    {
        var (id, taking, asking) = (new ClientId(client.Address.Name), ++_requests, ++_requests);
        var nodes = Plan.NodeIds.OrderBy(n => n != transaction.Coordinator).Take(onlyThere ? 1 : Plan.Nodes).ToList();
        var isAsked = client.Call<TransactionClient>((core, now, effects) =>
            core.Ask(now, [.. nodes.Select(n => new RequestTarget(To(n), new TakeSerial(id, taking)))], effects, taken =>
            {
                var whole = transaction with { Coordinator = taken.Coordinator, Serial = taken.Serial };
                begun?.Invoke(whole);
                var asked = request(id, asking, whole);
                World.Trace.Note(client.Address.Name, $"asks {taken.Coordinator} to", asked);
                return [.. Questions(taken.Coordinator, asked).Take(nodes.Count)];
            }));
        return isAsked ? asking : null;
    }

    private Node AddNode(NodeId id, TransactionCores cores)
    {
        var node = World.AddNode(id.Value);
        Group.Add(node, RoleAddress.Acceptor(id),
            () => new LogAcceptorStandIn(() => !node.HasForgotten || !cores.ExcludesNodesWithAmnesia), hasJournal: false);
        return node;
    }

    private void AddRoles(Node node, TransactionCores cores)
    {
        var id = node.Id;
        Group.Add(node, new RoleAddress(Role.CommitAcceptor, id.Value), () => cores.NewAcceptor(id, Plan.Settings));
        Group.Add(node, new RoleAddress(Role.Coordinator, id.Value), () => cores.NewCoordinators(id, Plan, World.Random.Next()));
    }

    private void AddParticipant(int number, TransactionCores cores)
    {
        var name = Plan.ParticipantNames[number];
        var node = Plan.AreShared ? World.Nodes[number % Plan.Nodes] : World.AddNode(name);
        Ledger? ledger = null;
        var role = Group.Add(node, new RoleAddress(Role.Participant, name), () =>
            cores.NewParticipant(name, Plan.Settings, Plan.IsOneJournal),
            outcome => ledger!.Told(outcome));
        ledger = new Ledger(World, Plan, _applications, cores) { Role = role };
        _ledgers.Add(ledger);
    }

    private void AddClient(int number, TransactionCores cores)
    {
        var id = new ClientId(string.Create(CultureInfo.InvariantCulture, $"c{number + 1}"));
        var settings = new ClientSettings { RetryInterval = Plan.ClientRetryInterval };
        _clients.Add(Group.Add(World.AddClient(id.Value), RoleAddress.Client(id), () => new TransactionClient(cores.NewRequests(settings)),
            outcome => Answers.Add((TransactionAnswer)outcome)));
    }

    private void AddAttacker()
    {
        var attacker = World.AddClient(Attacker.Name);
        foreach (var address in Attacker.Addresses)
            Group.Add(attacker, address, () => new Attacker(address, Plan, () => !World.Faults.IsOver, World.Random), hasJournal: false);
    }

    /// <summary>Applications start with their participants.</summary>
    private sealed class Applications(Bank bank) : Observer
    {
        public override void Recovered(RoleHost role)
        {
            if (role.Address.Role == Role.Participant)
                bank._ledgers.Find(l => l.Role == role)?.Recovered();
        }
    }
}
