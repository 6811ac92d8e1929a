using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// One run of nodes with names. They bootstrap a group, lose their volumes and get other numbers of voters, under faults, while clients use
/// a lock, registers, transactions and perhaps a map. At the end the group is restored or recovered, or a rollout stalls, or empty nodes
/// start before the intact ones, or all volumes are lost. Some runs then replace hosts by others with new names.
/// </summary>
internal sealed class TemplateRun
{
    public const string Settles = "the first names vote, in their present incarnations";
    public const string RollsOut = "a rollout to new host names, paced by readiness, is completed";

    private const long Second = Schedule.Second;
    private const long Limit = 40 * Second;
    private const int MaxNodes = 64;

    private readonly Observations _seen = new();
    private readonly World _world;
    private readonly MembersCluster _cluster;
    private readonly Pods _pods;
    private readonly TemplateChecker _checker;
    private readonly TemplateFaults _faults;
    private readonly MembersMachines? _machines;

    public TemplateRun(RunRequest request, MembersPlan plan, MembersCores cores)
    {
        _world = request.NewWorld(plan.Faults, MaxNodes);
        _cluster = new MembersCluster(_world, plan.WithNames(), cores, hasWallClocks: true);
        _pods = new Pods(_cluster, voters: Random.Pick([3, 3, 5])) { Listed = Random.Percent(50) ? null : MaxNodes };
        _checker = new TemplateChecker(_cluster);
        _faults = new TemplateFaults(_cluster, _pods);
        _cluster.Group.Observers.AddRange([_checker, _faults]);
        _cluster.AcceptorStepped += _checker.AcceptorStepped;
        _cluster.Log.Changed += _checker.Changed;
        _cluster.Log.Changed += _faults.Changed;
        _machines = _cluster.Deployment is { } deployment ? new MembersMachines(_cluster, deployment) : null;
        _machines?.AddClients();
        string[] participants = [_cluster.AddParticipant(_seen), _cluster.AddParticipant(_seen)];
        _cluster.AddClient(node => new TransactionUser(_cluster, node, _seen, participants));
        _cluster.AddClient(node => new RegisterUser(_cluster, node, _seen));
        _cluster.AddClient(node => new LockUser(_cluster, node, _seen));
        _cluster.AddClient(node => new LockUser(_cluster, node, _seen));
        _cluster.AddClient(node => new Remover(_cluster, node, () => _faults.Unwanted));
    }

    private Membership Membership => _cluster.Membership;

    private Prng Random => _world.Random;

    // The other oracles are about one group, so the run ends with an excused second one.
    private bool HasTwoGroups => _checker.Groups > 1;

    private bool IsSettled => !Membership.IsChanging && Membership.Members.Select(m => m.Id).SequenceEqual(_pods.All.Select(p => p.Id))
        && Membership.Voters.SequenceEqual(_pods.All.Take(_pods.Voters).Select(pod => pod.Id));

    public RunResult Run(ulong seed) => RunResult.Of(seed, _world, _cluster.Plan.Describe(), Play, () => _cluster.Log.Configurations);

    private void Play()
    {
        var injector = new FaultInjector(_world, new MemberFaults(_cluster));
        injector.Start();
        for (var i = _pods.Voters + Random.Pick([0, 1, 1, 2, 3]); i > 0; i--)
            _world.Schedule.After(Random.Between(1, Random.Pick([Second / 10, 5 * Second, 10 * Second])), _pods.Add().Start);

        // Half of the groups are bootstrapped under the faults of the network too.
        if (Random.Percent(50))
            Demand(Settles, () => Membership.IsKnown);
        else
            _world.Pass(Random.Between(1, 8 * Second));
        injector.Begin();
        var end = _world.Schedule.Now + _world.Plan.FaultyTime + 12 * Second;
        for (var i = 0; i < 6; i++)
            _world.Schedule.At(Random.Between(_world.Schedule.Now + 1, end), Random.Percent(60) ? LoseVolumes : Resize);
        _world.PassUntil(end);
        injector.Heal();
        _machines?.Cure();
        DemandSettled();
        if (!HasTwoGroups && _cluster.Plan.Ending != Ending.None)
            ReplaceGroup();
        else if (!HasTwoGroups)
            Random.Pick<Action>([Dispute, StartEmptyNodesFirst, LoseAll])();
    }

    /// <summary>One pod is restored or recovered, and the others start with empty volumes, as the manual says.</summary>
    private void ReplaceGroup()
    {
        var clients = _world.Clients.Cast<Node>().ToList();
        var first = new Disaster(_cluster, _seen).Strike(() => _pods.Wipe(_pods.All[0]));
        foreach (var pod in _pods.All.Where(pod => pod != first).ToList())
            _pods.Wipe(pod).Start();
        clients.ForEach(client => client.Start());
        DemandSettled();
    }

    private void LoseVolumes()
    {
        foreach (var successor in HasTwoGroups ? [] : _faults.LoseVolumes(percent: 40))
            _world.Schedule.After(Random.Between(1, Second), successor.Start);
    }

    private void Resize()
    {
        if (HasTwoGroups)
            return;
        _pods.Voters = _pods.Voters == 3 ? 5 : 3;
        while (_pods.All.Count < _pods.Voters)
            _pods.Add().Start();
        foreach (var index in Enumerable.Range(0, _pods.All.Count))
            _world.Schedule.After((index + 1) * Second / 2, () => _pods.Restart(_pods.All[index], _pods.Voters));
    }

    /// <summary>A rollout of another number has stalled at the last node.</summary>
    private void Dispute()
    {
        _checker.IsDisputed = true;
        foreach (var pod in _pods.All.Skip(1))
            _pods.Restart(pod, _pods.Voters - 2);
        _world.Pass(4 * Second);
    }

    /// <summary>All pods stop. A majority of the voters is intact, and starts long after the others.</summary>
    private void StartEmptyNodesFirst()
    {
        foreach (var pod in _pods.All)
            pod.Crash();
        _world.Pass(Second);
        foreach (var successor in _faults.LoseVolumes(percent: 100))
            successor.Start();
        _world.Pass(6 * Second);
        foreach (var pod in _pods.All)
            pod.Start();
        DemandSettled();
        if (!HasTwoGroups && _pods.Voters == 3)
            ReplaceHosts();
    }

    /// <summary>A majority of the voters stops, each when a host with a new name is ready. Later they return with their journals.</summary>
    private void ReplaceHosts()
    {
        var old = _pods.All.Take(_pods.Voters).OrderBy(_ => Random.Next()).Take(2).ToList();
        AddHost();
        _checker.IsRestarting = true;
        old[0].Crash();
        _world.Pass(10 * Second);
        _checker.IsRestarting = false;
        AddHost();
        old[1].Crash();
        _world.Pass(2 * Second);
        var token = _seen.Token;
        Demand(RollsOut, () => _seen.Token > token && !Membership.IsChanging);
        _world.Probes.Hit(MembersProbe.MajorityMovedToNewNames);
        old.ForEach(pod => pod.Start());
        DemandSettled();
    }

    private void AddHost()
    {
        var host = _pods.Add();
        _cluster.Templates[host] = _cluster.Templates[host] with { BootstrapNodes = [] }; // a node that is added needs no list
        host.Start();
        Demand(RollsOut, () =>
        {
            var (effects, probe) = (new Effects(), new ClientId("probe"));
            _cluster.Group.Role(RoleAddress.Proposer(host.Id)).Core?
                .Receive(host.Now, RoleAddress.Client(probe), new StatusQuery(probe, 1), effects);
            return effects.Items.Any(effect => effect.Message is StatusAnswer { Health: MemberHealth.Healthy });
        });
    }

    private void LoseAll()
    {
        var survivor = Random.Pick(_pods.All);
        _checker.IsMemberReachable = true;
        foreach (var pod in _pods.All.Where(pod => pod != survivor).ToList())
            _pods.Wipe(pod).Start();
        _pods.Add().Start();
        _world.Pass(5 * Second);
        _checker.IsMemberReachable = false;
        _pods.Wipe(survivor);

        // A node that gets its last greeting after the restart has met a member, and rightly bootstraps nothing.
        _world.Pass(Second);
        var listed = _pods.Listed;
        RestartAll(listed: 0);
        _world.Pass(5 * Second);
        RestartAll(listed);
        Demand("nodes that have met no member bootstrap a group", () => HasTwoGroups);
        _world.Probes.Hit(MembersProbe.ClientsMetAnotherGroup);
        _world.Pass(3 * Second);
        UseNewGroup();
    }

    private void RestartAll(int? listed)
    {
        _pods.Listed = listed;
        foreach (var pod in _pods.All)
            _pods.Restart(pod, _pods.Voters);
    }

    /// <summary>A client that has never met the lost group writes to a resource that has seen its tokens.</summary>
    private void UseNewGroup()
    {
        var resource = new Observations { Token = _seen.Token, IsOfLostGroup = true };
        _cluster.Log.Abandon(_cluster.Nodes);
        _cluster.Gateway = () => Random.Pick(_pods.All).Id;
        _cluster.AddClient(node => new LockUser(_cluster, node, resource)).Start();
        Demand(MembersRun.Serves, () => resource.Holder is not null);
    }

    private void DemandSettled()
    {
        // The last rollout must be over.
        _world.Pass((_pods.All.Count + 1) * Second / 2);
        Demand(Settles, () => HasTwoGroups || IsSettled);
        var (token, registers, commits, last) = (_seen.Token, _seen.Registers.Count, _seen.Commits, _cluster.Log.Last);
        Demand(MembersRun.Serves, () => HasTwoGroups
            || (_seen.Token > token && _seen.Registers.Count > registers && _seen.Commits > commits && _cluster.HaveAllApplied(last)));
        _machines?.Demand(isExcused: () => HasTwoGroups);
    }

    private void Demand(string what, Func<bool> condition)
    {
        _world.Liveness.Demand(what, Limit, condition, missing: () => $"{_pods.Voters} of "
            + $"{string.Join(", ", _pods.All.Select(p => p.Name))}; {Membership}; former [{string.Join(", ", Membership.Former)}]");
        _world.RunUntilLive();
    }
}
