using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// Transactions over entities, beside the autopilot. Some entities stop just after they have prepared. Such an entity starts only for a
/// message, often not before the end of the run, and no client uses it or asks about its transaction.
/// </summary>
internal sealed class FleetBank : Observer
{
    public const string Decided = "stopped participants get their outcomes";
    public const string Cleared = "nothing is left of ended transactions";

    private const int Entities = 40;

    private readonly MembersCluster _cluster;
    private readonly TransactionFacts _facts;
    private readonly Observations _seen = new();
    private readonly Node _host;
    private readonly Node _client;
    private readonly Dictionary<RoleHost, long> _unavailableUntil = [];
    private readonly HashSet<TransactionId> _interrupted = [];
    private int _toInterrupt;

    public FleetBank(MembersCluster cluster)
    {
        (_cluster, _facts) = (cluster, new TransactionFacts(cluster.World));
        _host = World.AddNode("entities");
        for (var i = 0; i < Entities; i++)
            cluster.AddParticipant(_host, $"e{i}", _seen);
        cluster.Group.Observers.AddRange([_facts, this]);
        _client = cluster.AddClient(node => new Teller(this, node));
        _host.Start();
        _client.Start();
    }

    /// <summary>The nodes that have crashed and lost their journals.</summary>
    public HashSet<NodeId> Lost { get; } = [];

    private World World => _cluster.World;

    /// <summary>Whether the transactions are attempts of <c>ExecuteAsync</c>.</summary>
    private bool HasAttempts => World.RandomSeed % 3 == 0;

    /// <summary>Returns when the participants of a few more transactions have stopped, or are about to.</summary>
    public void Interrupt()
    {
        _toInterrupt = 3;
        for (var left = 300; left > 0 && _toInterrupt > 0; left--)
            World.Pass(10 * Schedule.Millisecond);
        World.Pass(World.Random.Between(1, 200 * Schedule.Millisecond));
    }

    public void DemandOutcomes()
    {
        _client.Crash();
        _interrupted.Clear();
        _unavailableUntil.Clear();
        Demand(Decided, () =>
            from fact in _facts.All
            from name in fact.Prepared
            where !fact.Decided.ContainsKey(name) && !IsBlocked(fact.Transaction)
            select $"{name} is in doubt about {TraceFormat.Of(fact.Transaction)}");
        Demand(Cleared, () =>
            from pod in _cluster.Nodes.Where(pod => pod.IsUp)
            from coordinator in (_cluster.RoleOf(pod, Role.Coordinator).Core as CoordinatorRole)?.Active ?? []
            select $"{pod.Name} coordinates {TraceFormat.Of(coordinator.Transaction)}");
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not Prepared prepared || !_interrupted.Contains(prepared.Transaction.Id))
            return;
        _unavailableUntil[role] = World.Schedule.Now + World.Random.Pick([Schedule.Second, Node.Forever, Node.Forever]);
        var isVoteLost = World.Random.Percent(30);
        foreach (var pod in _cluster.Nodes.Where(_ => isVoteLost))
            World.Conditions.Cut(_host.Number, pod.Number, 1);
        World.Schedule.After(0, () => role.Crash());
    }

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (to.Role != Role.Participant || _cluster.Group.Role(to) is not { Core: null } entity)
            return;
        World.Schedule.After(0, () =>
        {
            if (entity.Core is null && World.Schedule.Now >= _unavailableUntil.GetValueOrDefault(entity))
                entity.Start();
        });
    }

    private bool IsBlocked(Transaction transaction) => World.IsExcused(Excuse.TwoPhaseCoordinatorIsLost,
        transaction.Protocol == CommitProtocol.TwoPhase && Lost.Contains(transaction.Coordinator));

    private void Demand(string what, Func<IEnumerable<string>> missing)
    {
        for (var seconds = 0; missing().FirstOrDefault() is { } first; seconds++)
        {
            if (seconds == 60)
                World.Violate(what, $"{first}; {_cluster.Membership}");
            World.Pass(Schedule.Second);
        }
    }

    private sealed class Teller(FleetBank bank, Node node) : Requester(bank._cluster, node)
    {
        private SerialTaken? _serial;
        private TransactionId _id;

        protected override RequestTarget? Next()
        {
            if (_serial is not { } taken)
            {
                return bank._toInterrupt > 0 || Random.Percent(10)
                    ? new RequestTarget(To(Random.Pick(Cluster.Membership.Voters)), new TakeSerial(Id, ++Number))
                    : null;
            }

            (_serial, _id) = (null, new TransactionId($"t{++Number}"));
            var idle = bank._host.Roles.Where(entity => entity.Core is ParticipantRole core && !core.Branches.Any(b => b.IsInDoubt))
                .Select(entity => entity.Address.Name).OrderBy(_ => Random.Next()).Take(Random.Pick([1, 2, 2])).ToList();
            if (idle.Count == 0)
                return null;
            if (bank._toInterrupt-- > 0 || Random.Percent(3))
                bank._interrupted.Add(_id);
            var protocol = Random.Percent(60) ? CommitProtocol.PaxosCommit : CommitProtocol.TwoPhase;
            var transaction = new Transaction(_id, Number, protocol, taken.Coordinator, [.. idle],
                protocol == CommitProtocol.PaxosCommit ? [.. taken.Voters] : [], taken.Serial);
            return new RequestTarget(To(taken.Coordinator), new Run(Id, Number, transaction, [.. idle.Select(_ => Operation.None)],
                Random.Pick([TimeSpan.FromSeconds(0.3), TimeSpan.MaxValue]))
            {
                Request = bank.HasAttempts ? new RequestTag((ulong)Number, Digest: 0, Number, IsRepeatable: true) : null,
                MaxSilence = TimeSpan.FromSeconds(bank.HasAttempts ? 2 : 0),
            });
        }

        protected override void Answered(IReply reply)
        {
            _serial = reply as SerialTaken;
            if (reply is Outcome { Decision: { } decision })
                bank._seen.Decide(World, _id, decision);
        }

        private static RoleAddress To(NodeId node) => new(Role.Coordinator, node.Value);
    }
}
