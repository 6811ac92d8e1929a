using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>One run: two operators change the members under faults, while clients use a lock, registers and transactions.</summary>
internal sealed class MembersRun
{
    public const string Changes = "every change completes";
    public const string Serves = "the group serves, and its members catch up";

    private const long Limit = 30 * Schedule.Second;

    private readonly Observations _seen = new();
    private readonly World _world;
    private readonly MembersCluster _cluster;
    private readonly MemberFaults _faults;
    private readonly MembersMachines? _machines;
    private readonly string[] _participants;
    private MembershipChange? _wanted;

    public MembersRun(RunRequest request, MembersCores cores, Trouble? calm = null)
    {
        var plan = MembersPlan.Of(request).WithMap(request.Seed, calm);
        _world = request.NewWorld(plan.Faults);
        _cluster = new MembersCluster(_world, plan, cores, hasWallClocks: request.Seed % 4 == 0);
        _faults = new MemberFaults(_cluster);
        _machines = _cluster.Deployment is { } deployment ? new MembersMachines(_cluster, deployment) : null;
        _participants = [_cluster.AddParticipant(_seen), _cluster.AddParticipant(_seen)];
        var probes = new MembersProbes(_cluster);
        _cluster.Group.Observers.Add(probes);
        _cluster.Log.Changed += probes.Changed;
    }

    private Membership Membership => _cluster.Membership;

    private bool IsCalm => _cluster.Plan.Machines is { IsCalm: true };

    public RunResult Run(ulong seed) =>
        RunResult.Of(seed, _world, _cluster.Plan.Describe(), Play, () => _cluster.Log.Configurations);

    private void Play()
    {
        var injector = new FaultInjector(_world, _faults);
        AddClients();
        injector.Start();
        injector.Begin();
        if (!IsCalm)
            _faults.Begin();
        _world.PassUntil(_world.Plan.FaultyTime);
        injector.Heal();
        _machines?.Cure();
        if (IsCalm)
        {
            _machines?.Demand(isExcused: () => false);
            return;
        }

        if (_faults.Wiped is { } wiped && Membership.Find(wiped.Id)?.Role == MemberRole.Learner)
            Change(new MembershipChange([], [], [wiped.Id]));
        Replace(_faults.Wiped?.Id ?? _world.Random.Pick(Membership.Voters));
        _machines?.Demand(isExcused: () => _faults.MayHaveLostMajority);
        if (_cluster.Plan.Ending == Ending.None || _faults.MayHaveLostMajority)
            return;
        new Disaster(_cluster, _seen).Strike(() => _cluster.AddNode());
        foreach (var client in AddClients())
            client.Start();
        Replace(Membership.Voters[0]);
        _machines?.Demand(isExcused: () => false);
    }

    private void Replace(NodeId old)
    {
        var spare = _cluster.AddNode();
        spare.Start();
        Change(new MembershipChange([spare.Id], [], [old]));
        var (token, registers, commits, last) = (_seen.Token, _seen.Registers.Count, _seen.Commits, _cluster.Log.Last);
        Demand(Serves, () => _seen.Token > token && _seen.Registers.Count > registers && _seen.Commits > commits && !Membership.IsChanging
            && _cluster.HaveAllApplied(last));
    }

    private void Change(MembershipChange change)
    {
        _wanted = change;
        Demand(Changes, () => change.IsDone(Membership));
        _wanted = null;
    }

    private void Demand(string what, Func<bool> condition)
    {
        bool IsMet() => condition() || _world.IsExcused(Excuse.MajorityIsLost, _faults.MayHaveLostMajority);
        _world.Liveness.Demand(what, Limit, IsMet, missing: () => $"{Membership}; target "
            + $"[{string.Join(", ", Membership.Target)}], former [{string.Join(", ", Membership.Former)}], wiped {_faults.Wiped?.Name}");
        _world.RunUntilLive();
    }

    private List<Node> AddClients()
    {
        var first = _world.Clients.Count;
        _machines?.AddClients();
        if (!IsCalm)
            _cluster.AddClient(node => new TransactionUser(_cluster, node, _seen, _participants));
        for (var i = 0; i < 2 && !IsCalm; i++)
        {
            _cluster.AddClient(node => new LockUser(_cluster, node, _seen));
            _cluster.AddClient(node => new RegisterUser(_cluster, node, _seen));
            _cluster.AddClient(node => new Operator(_cluster, node, () => _wanted));
        }

        return [.. _world.Clients.Skip(first).Cast<Node>()];
    }
}
