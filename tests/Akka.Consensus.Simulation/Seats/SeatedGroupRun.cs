using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>
/// Runs Paxos on seats while the replicas are scaled, replaced and restored. Each pod of the <see cref="Fleet"/> is a seat, and runs while
/// a replica holds it. <see cref="SeatsRun"/> checks how seats are taken, so here a replica simply gets a free one.
/// </summary>
internal sealed class SeatedGroupRun
{
    public const string OneGroup = "seats form one group";
    public const string Odd = "the number of voters is odd";
    public const string Quorum = "the replicas that stay are a quorum, and one suffices after all have stopped";
    public const string Crashes = "a crash does not leave a sole voter";
    public const string Settles = "the voters follow the replicas";

    private const long Second = Schedule.Second;
    private const int MostReplicas = 5;

    private readonly Observations _seen = new();
    private readonly Prng _random;
    private readonly World _world;
    private readonly MembersCluster _cluster;
    private readonly Fleet _fleet;
    private readonly List<Node> _users = [];

    public SeatedGroupRun(RunRequest request, SeatedGroupCores cores)
    {
        _random = new Prng(request.Seed, RandomStream.Plan);
        var faults = request.Changes.Apply(new FaultPlan
        {
            Rates = FaultRates.None.With(Fault.Doubling, 100_000).With(Fault.Overtaking, 100_000),
            DelayMax = _random.Pick([3, 10, 30]) * Schedule.Millisecond,
        });
        var settings = new GroupSettings
        {
            HasSeats = true,
            MaxLearners = 2 * MostReplicas,
            OperatorSecret = new AcceptedSecret(MembersPlan.OperatorSecret),
        };
        _world = new World(request, faults, maxNodes: 32) { Serializes = _random.Percent(10) };
        _cluster = new MembersCluster(_world, new MembersPlan(faults, Founders: 0, LosesDisks: false, settings, 1024, Ending.None), cores);
        _fleet = new Fleet(_cluster, voters: _random.Pick([3, 3, 5]), extraVoters: 0, zoneOf: _ => "");
        (cores.Founder, cores.Schedule) = (_fleet.Pods.Add().Id, _world.Schedule);
        _cluster.AcceptorStepped += Observe;
        _cluster.Log.Changed += _ =>
        {
            if (int.IsEvenInteger(Membership.Voters.Length))
                _world.Violate(Odd, $"{Membership}");
        };
    }

    private Membership Membership => _cluster.Membership;

    private List<Node> Running => [.. _fleet.Pods.All.Where(seat => seat.IsUp)];

    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _cluster.Plan.Describe(), Play, () => _cluster.Log.Configurations);

    private void Play()
    {
        for (var i = 0; i < 2; i++)
            _users.Add(_cluster.AddClient(node => new LockUser(_cluster, node, _seen)));
        _users.ForEach(user => user.Start());
        Start(_random.Between(1, MostReplicas));
        Action[] episodes = [ScaleDown, ScaleDown, ScaleToZero, BlueGreen, Roll, CrashOne];
        for (var left = 3; left > 0; left--)
        {
            _random.Pick(episodes)();
            if (Running.Count < 3 && _random.Percent(70))
                Start(_random.Between(1, MostReplicas - Running.Count));
        }

        if (_random.Percent(50))
            Restore();
    }

    private void Observe(Node node, Acceptor acceptor)
    {
        if (!acceptor.Membership.IsKnown)
            return;
        if (!Membership.IsKnown)
            _cluster.Log.Found(new Reconfigure(acceptor.Membership, IsStopSign: true));
        if (acceptor.Membership.Group != Membership.Group)
            _world.Violate(OneGroup, $"{node.Name} is in a second group: {acceptor.Membership}");
    }

    private void ScaleDown()
    {
        var voters = Membership.Voters.Length;
        Stop(Some(_random.Below(Running.Count)));
        if (voters > 1 && Membership.Voters.Length == 1)
            _world.Probes.Hit(SeatsProbe.VotersShrankToOne);
    }

    private void ScaleToZero()
    {
        Stop(Running);
        _world.Probes.Hit(SeatsProbe.AllReplicasStopped);
        _world.Pass(_random.Between(0, 12 * Second));
        Start(_random.Pick([1, 1, 3]));
    }

    private void BlueGreen()
    {
        var blue = Running;
        Start(blue.Count);
        Stop(blue);
    }

    /// <summary>A rollout with a surge of one replica.</summary>
    private void Roll()
    {
        foreach (var old in Some(3))
        {
            Start(1);
            Stop([old]);
        }
    }

    private void CrashOne()
    {
        var voters = Membership.Voters.Length;
        Some(1)[0].Crash();
        _world.Pass(_random.Between(0, 35 * Second));
        if (voters > 1 && Membership.Voters.Length == 1)
            _world.Violate(Crashes, $"{Membership}");
        Start(1);
    }

    /// <summary>All journals return to one moment, so no node can notice that. <see cref="LockUser"/> checks that tokens rise.</summary>
    private void Restore()
    {
        var (dump, holders) = (_world.Schedule.Now, Running);
        _world.Pass(_random.Between(2 * Second, 10 * Second));
        if (_random.Percent(50))
            ScaleDown();
        Running.Concat(_users).ToList().ForEach(process => process.Crash());
        _world.Pass(3 * Second);
        _cluster.Log.Abandon(_fleet.Pods.All);
        foreach (var seat in _fleet.Pods.All)
            seat.GoBack(dump, withMarks: true);
        holders.Concat(_users).ToList().ForEach(process => process.Start());
        var token = _seen.Token;
        Demand(40 * Second, () => _seen.Token != token);
        _world.Probes.Hit(SeatsProbe.LockWasGrantedAfterARestore);
    }

    /// <summary>As in the product, a replica prefers a voter's seat.</summary>
    private void Start(long replicas)
    {
        for (var i = 0; i < replicas; i++)
        {
            var free = _fleet.Pods.All.Where(seat => !seat.IsUp).OrderByDescending(seat => Membership.IsVoter(seat.Id));
            var taken = free.FirstOrDefault() ?? _fleet.Pods.Add();
            taken.Start();

            // A sole replica's client reaches its node only within the process.
            taken.KnownClients.Add(taken.Name);
        }

        Settle();
    }

    /// <summary>The replicas stop at the same moment, within some seconds, or one after another.</summary>
    private void Stop(List<Node> replicas)
    {
        var spread = _random.Pick<long?>([1, 1, Second, 5 * Second, null]);
        foreach (var replica in replicas)
        {
            _world.Schedule.After(_random.Between(1, spread ?? 1), () => _fleet.Stop(replica));
            if (spread is null)
                Demand(20 * Second, () => !replica.IsUp);
        }

        Demand(20 * Second, () => !replicas.Exists(replica => replica.IsUp));
        var isEnough = Running.Count == 0
            ? Membership is { Voters.Length: 1, IsChanging: false }
            : new[] { Membership.Voters, Membership.Former }.All(voters => voters.IsEmpty || HasQuorum(voters));
        if (!isEnough)
            _world.Violate(Quorum, $"{Running.Count} replicas run: {Membership}");
        if (Running.Count > 0)
            Settle();
    }

    private bool HasQuorum(IReadOnlyCollection<NodeId> voters) => 2 * voters.Count(voter => _cluster.NodeOf(voter).IsUp) > voters.Count;

    /// <summary>Waits until each replica is a member, the voters are as many as the replicas allow, and a lock is granted.</summary>
    private void Settle()
    {
        var (token, replicas) = (_seen.Token, Running);
        var fewest = Math.Min(_fleet.Pods.Voters, replicas.Count - ((replicas.Count + 1) % 2));
        Demand(30 * Second, () => _seen.Token != token && !Membership.IsChanging && Membership.Voters.Length >= fewest
            && replicas.TrueForAll(replica => _fleet.IsAdmitted(replica) && Membership.Find(replica.Id) is not null));
        _world.Pass(_random.Between(0, 2 * Second));
    }

    private List<Node> Some(long count) => [.. Running.OrderBy(_ => _random.Next()).Take((int)count)];

    private void Demand(long within, Func<bool> condition)
    {
        _world.Liveness.Demand(Settles, within, condition,
            missing: () => $"{string.Join(", ", Running.Select(seat => seat.Name))} run: {Membership}");
        _world.RunUntilLive();
    }
}
