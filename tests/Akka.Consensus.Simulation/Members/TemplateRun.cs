using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// One run without an operator. Nodes with names found a group, lose their volumes and get other numbers of voters, under faults, while
/// clients use a lock, registers and transactions. At the end all volumes but one are lost, and then that one too.
/// </summary>
internal sealed class TemplateRun
{
    public const string Settles = "the first names vote, in their present incarnations";

    private const long Second = Schedule.Second;
    private const long Limit = 40 * Second;
    private const int MaxNodes = 32;

    private readonly Observations _seen = new();
    private readonly World _world;
    private readonly MembersCluster _cluster;
    private readonly TemplateChecker _checker;
    private readonly List<Node> _pods = [];
    private int _voters;

    public TemplateRun(RunRequest request, MembersCores cores)
    {
        var plan = MembersPlan.Draw(new Prng(request.Seed, RandomStream.Plan), request.Changes);
        plan = plan with { Founders = 0, Group = plan.Group with { AutoReplaceAfter = null } };
        _world = new World(request, plan.Faults, MaxNodes);
        _cluster = new MembersCluster(_world, plan, cores);
        _checker = new TemplateChecker(_cluster);
        _cluster.Group.Observers.Add(_checker);
        _cluster.Log.Changed += _checker.Changed;
        string[] participants = [_cluster.AddParticipant(_seen), _cluster.AddParticipant(_seen)];
        _cluster.AddClient(node => new TransactionUser(_cluster, node, _seen, participants));
        _cluster.AddClient(node => new RegisterUser(_cluster, node, _seen));
        _cluster.AddClient(node => new LockUser(_cluster, node, _seen));
        _cluster.AddClient(node => new LockUser(_cluster, node, _seen));
    }

    private Membership Membership => _cluster.Membership;

    private Prng Random => _world.Random;

    private bool IsWhole => !Membership.IsChanging && Membership.Members.All(m => _pods.Contains(_cluster.NodeOf(m.Id)));

    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _cluster.Plan.Describe(), Play, () => _cluster.Log.Configurations);

    private void Play()
    {
        var injector = new FaultInjector(_world, new MemberFaults(_cluster));
        injector.Start();
        _voters = Random.Pick([3, 3, 5]);
        for (var i = _voters + Random.Below(2); i > 0; i--)
            _world.Schedule.After(Random.Between(1, Random.Pick([Second / 10, 5 * Second])), AddPod().Start);

        // Half of the groups are founded under faults. Those may split the nodes, so that two groups are no mistake.
        _checker.MayFoundAgain = Random.Percent(50);
        if (!_checker.MayFoundAgain)
            Demand(Settles, () => Membership.IsKnown);
        injector.Begin();
        var end = _world.Schedule.Now + _world.Plan.FaultyTime + 5 * Second;
        for (var i = 0; i < 4; i++)
            _world.Schedule.At(Random.Between(_world.Schedule.Now + 1, end), Random.Percent(60) ? LoseVolume : Resize);
        _world.PassUntil(end);
        injector.Heal();
        DemandSettled();
        if (_checker.Foundings > 1)
            return;
        _checker.MayFoundAgain = false;
        (Random.Percent(50) ? (Action)Dispute : LoseAll)();
    }

    private Node AddPod(int? index = null)
    {
        var node = _cluster.AddNode(NodeName.Incarnation($"pod-{index ?? _pods.Count}", (uint)Random.Next()));
        _cluster.Voters[node] = _voters;
        if (index is { } place)
            _pods[place] = node;
        else
            _pods.Add(node);
        return node;
    }

    /// <summary>One at a time, because a group that loses a majority of its volumes needs an operator.</summary>
    private void LoseVolume()
    {
        if (IsWhole && Membership.Voters.Length >= 3)
            _world.Schedule.After(Random.Between(1, Second), Wipe((int)Random.Below(_pods.Count)).Start);
    }

    private Node Wipe(int index)
    {
        _pods[index].Lose();
        _world.Faults.Note(Fault.WipedDisk, _pods[index].Name, "comes back with an empty volume");
        return AddPod(index);
    }

    private void Resize()
    {
        _voters = _voters == 3 ? 5 : 3;
        while (_pods.Count < _voters)
            AddPod().Start();
        foreach (var index in Enumerable.Range(0, _pods.Count))
            _world.Schedule.After((index + 1) * Second / 2, () => Restart(_pods[index], _voters));
    }

    private void Restart(Node pod, int voters)
    {
        _cluster.Voters[pod] = voters;
        pod.Crash();
        pod.Start();
    }

    /// <summary>A rollout of another number has stalled at the last node.</summary>
    private void Dispute()
    {
        _checker.IsDisputed = true;
        foreach (var pod in _pods.Skip(1))
            Restart(pod, _voters - 2);
        _world.Pass(4 * Second);
    }

    private void LoseAll()
    {
        var survivor = (int)Random.Below(_pods.Count);
        foreach (var index in Enumerable.Range(0, _pods.Count).Where(index => index != survivor))
            Wipe(index).Start();
        AddPod().Start();
        _world.Pass(5 * Second);
        _checker.MayFoundAgain = true;
        Wipe(survivor);

        // A node that gets its last greeting after the restart has met a member, and rightly founds nothing.
        _world.Pass(Second);
        foreach (var pod in _pods)
            Restart(pod, _voters);
        Demand("nodes that have met no member found a group", () => _checker.Foundings == 2);
        _world.Probes.Hit(MembersProbe.ClientsMetAnotherGroup);
        _world.Pass(3 * Second);
    }

    private void DemandSettled()
    {
        // The last rollout must be over.
        _world.Pass((_pods.Count + 1) * Second / 2);
        Demand(Settles, () => _checker.Foundings > 1 || (IsWhole && Membership.Members.Length == _pods.Count
            && Membership.Voters.SequenceEqual(_pods.Take(_voters).Select(pod => pod.Id))));
        var (token, registers, commits, last) = (_seen.Token, _seen.Registers.Count, _seen.Commits, _cluster.Log.Last);
        Demand(MembersRun.Serves, () => _checker.Foundings > 1
            || (_seen.Token > token && _seen.Registers.Count > registers && _seen.Commits > commits && _cluster.HaveAllApplied(last)));
    }

    private void Demand(string what, Func<bool> condition)
    {
        _world.Liveness.Demand(what, Limit, condition, missing: () => $"{_voters} of {string.Join(", ", _pods.Select(p => p.Name))}; "
            + $"{Membership}; former [{string.Join(", ", Membership.Former)}]");
        _world.RunUntilLive();
    }
}
