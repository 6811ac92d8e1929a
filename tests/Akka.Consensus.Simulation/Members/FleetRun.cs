using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

internal enum FleetEpisode
{
    Stops,
    CrashLoop,
    HangingDisks,
    ShortPauses,
    Drill,
    CutOffLeader,
    LateMessages,
    SlowDisks,
    ErraticDisks,
    SlowElection,
    Roll,
    ScaleDown,
    Overlap,
    SlowHandOver,
    SplitHandOver,
}

/// <summary>
/// One run of a <see cref="Fleet"/>, in which all automatic actions meet: the autopilot with any form of <c>auto-replace-after</c>,
/// graceful stops, downing, and a restore drill that keeps running. The group must settle after each episode.
/// </summary>
internal sealed partial class FleetRun
{
    public const string Quorum = "graceful stops keep the quorum";
    public const string Sessions = "sessions outlive a stalled log";
    public const string GivesUp = "a client without a quorum gives up";
    public const string Leaving = "a stopping node gets no vote";
    public const string Probation = "a crash loop gets no vote";
    public const string Drills = "a drill adopts no node";
    public const string Learners = "few learners";
    public const string Settles = "enough voters are spread over the zones";
    public const string Replaced = "a downed voter is replaced";
    public const string Grants = "slow disks still grant locks";
    public const string Tolerance = "a restart costs only its own vote";

    private const long Second = Schedule.Second;
    private const long SlowestUsableSync = 3 * Second;

    private static readonly long[] SyncTimes =
        [.. new[] { 0.3, 0.6, 0.9, 1.2, 2, 3, 5, 8, 15 }.Select(seconds => (long)(seconds * Second)), Node.Forever];

    private static readonly long[] UsableSyncTimes = [Schedule.Millisecond, .. SyncTimes.Where(time => time <= SlowestUsableSync)];

    // With slower ones, an election can interrupt the change, and ends the renewals by the former leader.
    private static readonly long[] HandOverSyncTimes = [.. new[] { 0.6, 0.9, 1.2 }.Select(seconds => (long)(seconds * Second))];

    private readonly Observations _seen = new();
    private readonly Prng _random;
    private readonly World _world;
    private readonly MembersCluster _cluster;
    private readonly Fleet _fleet;
    private readonly int _mostVoters;
    private Node? _trial;

    public FleetRun(RunRequest request, MembersCores cores)
    {
        _random = new Prng(request.Seed, RandomStream.Plan);
        var faults = request.Changes.Apply(new FaultPlan
        {
            Rates = FaultRates.None.With(Fault.Doubling, 20_000).With(Fault.Overtaking, 50_000),
            DelayMax = _random.Pick([3, 10, 30]) * Schedule.Millisecond,
        });
        var (swaps, after) = _random.Pick<(bool, TimeSpan?)>([(true, null), (true, null), (false, TimeSpan.FromSeconds(8)), (false, null)]);
        var learners = _random.Pick([0, 1, 5]);
        var settings = new GroupSettings
        {
            SwapsUnresponsiveVoters = swaps,
            AutoReplaceAfter = after,
            MaxLearners = learners,
            OperatorSecret = new AcceptedSecret(MembersPlan.OperatorSecret),
        };
        (var voters, _mostVoters) = _random.Pick([(3, 3), (3, 5), (3, 5), (5, 5)]);
        var hasZones = _random.Percent(50);
        _world = request.NewWorld(faults, maxNodes: 64, serializes: false);
        _cluster = new MembersCluster(_world, new MembersPlan(faults, Founders: 0, LosesDisks: false, settings, 1024, Ending.None), cores,
            hasWallClocks: false);
        _fleet = new Fleet(_cluster, voters, _mostVoters - voters, index => hasZones ? $"zone-{index / 2 % 3}" : "");
        _cluster.AcceptorStepped += Observe;
    }

    private Membership Membership => _cluster.Membership;

    private IReadOnlyList<Node> Pods => _fleet.Pods.All;

    private List<Node> Voters => [.. Membership.Voters.Select(_cluster.NodeOf)];

    private bool IsSettled => !Membership.IsChanging && Pods.All(_fleet.IsAdmitted) && Voters.TrueForAll(Pods.Contains)
        && Voters.Count == (Pods.Count >= _mostVoters ? _mostVoters : _fleet.Pods.Voters)
        && Pods.Except(Voters).All(spare => VotersInZoneOf(spare) + 1 >= Voters.Max(VotersInZoneOf));

    /// <param name="seed">The seed.</param>
    /// <param name="only">The one episode of the run; null for three random ones.</param>
    public RunResult Run(ulong seed, FleetEpisode? only = null) =>
        RunResult.Of(seed, _world, _cluster.Plan.Describe(), () => Play(only), () => _cluster.Log.Configurations);

    private void Play(FleetEpisode? only)
    {
        for (var count = _random.Between(Math.Max(4, _fleet.Pods.Voters), 8); count > 0; count--)
            _fleet.Pods.Add();
        for (var i = 0; i < 2; i++)
            _cluster.AddClient(node => new LockUser(_cluster, node, _seen)).Start();
        Recover();

        // Nodes with the first names, and two of each zone, are added in any case.
        if (Membership.Members.Length > Math.Max(_mostVoters + _cluster.Plan.Group.MaxLearners + 2, 2 * 3))
            _world.Violate(Learners, $"{Membership}");
        Action[] episodes =
        [
            Stop, CrashInALoop, HangDisks, PauseRepeatedly, Drill, CutOffLeader, DelayMessages, SlowDisks, VaryDisks,
            ElectOnSlowDisks, Roll, ScaleDown, Overlap, HandOverSlowly, SplitDuringHandOver, Overlap, Stop, Stop,
        ];
        for (var left = only is null ? 3 : 1; left > 0; left--)
        {
            (only is { } chosen ? episodes[(int)chosen] : _random.Pick(episodes))();
            Recover();
        }
    }

    private void Observe(Node node, Acceptor acceptor)
    {
        if (!Membership.IsKnown && acceptor.Membership.IsKnown)
            _cluster.Log.Found(new Reconfigure(acceptor.Membership, IsStopSign: true));
        if (node == _trial && acceptor.Membership.Members.Length > 1)
            _world.Violate(Drills, $"{acceptor.Membership}");
    }

    /// <summary>Any pods but two stop, at the same moment or one after another. Two are a majority of three voters.</summary>
    private void Stop() => Stop(Some(Pods, _random.Between(1, Pods.Count - 2)));

    private void Stop(List<Node> stopping)
    {
        var spread = _random.Pick<long?>([1, Second, 5 * Second, null]);
        var barred = spread == 1 ? stopping.Except(Voters).ToList() : [];
        _fleet.Exited += RequireQuorum;
        foreach (var pod in stopping)
        {
            _world.Schedule.After(_random.Between(1, spread ?? 1), () => _fleet.Stop(pod));
            if (spread is null)
                Demand("stops end", 20 * Second, () => !pod.IsUp);
        }

        Demand("stops end", 20 * Second, () => !stopping.Exists(pod => pod.IsUp));
        _world.Pass(2 * Second);
        RequireQuorum();
        _fleet.Exited -= RequireQuorum;

        void RequireQuorum()
        {
            if (barred.Exists(Voters.Contains))
                _world.Violate(Leaving, $"{Membership}");
            foreach (var voters in new[] { Membership.Voters, Membership.Former }.Where(voters => !voters.IsEmpty))
            {
                if (2 * voters.Count(voter => _cluster.NodeOf(voter).IsUp) <= voters.Length)
                    _world.Violate(Quorum, $"only {string.Join(", ", Pods.Where(pod => pod.IsUp).Select(p => p.Name))} run: {Membership}");
            }
        }
    }

    /// <summary>Each pod in turn stops or crashes, and may take longer to start than an unresponsive voter keeps its vote.</summary>
    private void Roll()
    {
        var (voters, slow) = (Voters.Count, _random.Pick(Pods));
        foreach (var pod in Pods.Reverse().ToList())
        {
            if (_random.Percent(80))
                Stop([pod]);
            pod.Crash();
            _world.Pass(_random.Between(1, pod == slow ? 35 * Second : Second));
            pod.Start();
            Demand(Settles, 30 * Second, () => Pods.All(_fleet.IsAdmitted));
            _world.Pass(3 * Second);
            if (Voters.Count < voters)
                _world.Violate(Tolerance, $"there were {voters} voters before {pod.Name} restarted: {Membership}");
        }
    }

    /// <summary>The last pods stop, and never return.</summary>
    private void ScaleDown()
    {
        var left = (int)_random.Between(_fleet.Pods.Voters, Math.Max(_fleet.Pods.Voters, Pods.Count - 1));
        Stop([.. Pods.Skip(left)]);
        while (Pods.Count > left)
            _fleet.Pods.RemoveLast();
        Demand(Settles, 60 * Second, () => Voters.TrueForAll(Pods.Contains));
    }

    private void CrashInALoop()
    {
        var pod = Voters[0];
        pod.Crash();
        if (!_cluster.Plan.Group.SwapsUnresponsiveVoters || Pods.Count == Voters.Count)
        {
            _world.Pass(14 * Second);
            return;
        }

        Demand(Replaced, 20 * Second, () => !Membership.IsVoter(pod.Id));
        pod.Start();
        _world.Pass(5 * Second);
        pod.Crash();
        if (Membership.IsVoter(pod.Id))
            _world.Violate(Probation, $"{Membership}");
    }

    private void HangDisks() => KeepSessions(() =>
    {
        Some(Voters, _random.Between(Voters.Count / 2 + 1, Voters.Count)).ForEach(Fleet.HangDisk);
        _world.Pass(15 * Second);
    });

    private void SlowDisks() => KeepSessions(() =>
    {
        if (SlowAllDisks(SyncTimes) <= SlowestUsableSync)
            DemandGrant(within: 15 * Second);
        _world.Pass(25 * Second);
    });

    /// <summary>The disks change their speeds one by one, so an election may begin just before the others slow down.</summary>
    private void VaryDisks() => KeepSessions(() =>
    {
        var (end, voters) = (_world.Schedule.Now + 40 * Second, Voters);
        while (_world.Schedule.Now < end)
        {
            Fleet.SlowDisk(_random.Pick(voters), _random.Pick(UsableSyncTimes));
            _world.Pass(_random.Between(1, 2 * Second));
        }
    });

    /// <summary>An election takes three syncs, which may be longer than the sessions last.</summary>
    private void ElectOnSlowDisks()
    {
        SlowAllDisks(UsableSyncTimes);
        _world.Pass(_random.Between(0, 5 * Second));
        (_cluster.Leader ?? Voters[0]).Crash();
        DemandGrant(within: 60 * Second);
    }

    /// <summary>The leader gives its vote to a learner. That takes five syncs in a row, together longer than the sessions last.</summary>
    private void HandOverSlowly() => KeepSessions(() =>
    {
        if (StopLeaderOnSlowDisks() is not null)
            _world.Pass(20 * Second);
    });

    /// <summary>The leader and a majority of the former voters are cut off, just when the next configuration can begin.</summary>
    private void SplitDuringHandOver()
    {
        var (former, configuration) = (Voters, Membership.Configuration);
        if (StopLeaderOnSlowDisks() is not { } leader)
            return;
        for (var end = _world.Schedule.Now + 5 * Second; _world.Schedule.Now < end && !Voters.TrueForAll(KnowsStopSign);)
            _world.Pass(10 * Schedule.Millisecond);
        var cutOff = Some(former.Except([leader]), former.Count / 2).Append(leader).ToList();
        foreach (var pod in Pods.Except(cutOff))
        {
            Fleet.SlowDisk(pod, Schedule.Millisecond);
            cutOff.ForEach(other => _fleet.Cut(pod, other));
        }

        _world.Pass(20 * Second);

        bool KnowsStopSign(Node pod) => (_cluster.RoleOf(pod, Role.Acceptor).Core as Acceptor)?.Membership.Configuration > configuration;
    }

    /// <returns>The leader; null if nothing is done, because no learner could take its vote.</returns>
    private Node? StopLeaderOnSlowDisks()
    {
        if (_cluster.Leader is not { } leader || !Membership.With(MemberRole.Learner).Any(m => Pods.Contains(_cluster.NodeOf(m.Id))))
            return null;
        SlowAllDisks(HandOverSyncTimes);
        _fleet.Stop(leader);
        return leader;
    }

    /// <returns>The longest sync time.</returns>
    private long SlowAllDisks(long[] times)
    {
        var (common, areAlike) = (_random.Pick(times), _random.Percent(60));
        var disks = Pods.Select(pod => (Pod: pod, Time: areAlike ? common : _random.Pick(times))).ToList();
        foreach (var (pod, time) in disks)
        {
            _world.Trace.Note(pod.Name, $"takes {time / Schedule.Millisecond} ms for each sync");
            Fleet.SlowDisk(pod, time);
        }

        return disks.Max(disk => disk.Time);
    }

    private void DemandGrant(long within)
    {
        var member = _random.Pick([.. Pods.Select(_fleet.MemberOn).OfType<FleetMember>()]);
        member.WantsLock = true;
        Demand(Grants, within, () => !member.WantsLock);
    }

    /// <summary>The leader is nearly cut off. Hanging disks postpone the election, so many messages are in flight during it.</summary>
    private void DelayMessages()
    {
        var (leader, exchange) = (_cluster.Leader ?? Voters[0], _random.Pick(Interference.Exchanges));
        _world.Network.Interference = Interference.Trickle(leader, _random, exchange, percent: 100);
        Voters.ForEach(Fleet.HangDisk);
        _world.Pass(_random.Between(Second, 4 * Second));
        _fleet.Heal();
        _world.Network.Interference = Interference.Trickle(leader, _random, exchange, _random.Pick([10, 20, 40]));
        _world.Pass(15 * Second);
    }

    private void PauseRepeatedly() => KeepSessions(() =>
    {
        var end = _world.Schedule.Now + 30 * Second;
        foreach (var pod in Pods)
        {
            for (var at = _world.Schedule.Now + 1; at < end - 2 * Second; at += 3 * Second / 10)
            {
                _world.Schedule.At(at, () => pod.Pause());
                _world.Schedule.At(at += _random.Between(6 * Second / 10, 18 * Second / 10), pod.Resume);
            }
        }

        _world.PassUntil(end);
    });

    /// <summary>A voter returns with an empty volume while its group has no quorum, so that the trial could add it first.</summary>
    private void Drill()
    {
        if (_trial is null)
        {
            var trial = _cluster.AddNode(NodeName.Incarnation("trial", 1));
            _cluster.Templates[trial] = _cluster.Templates[Pods[0]];
            _cluster.Nodes.Remove(trial);
            new Disaster(_cluster, _seen).Drill(trial);
            _trial = trial;
        }

        var voters = Some(Voters, Voters.Count / 2 + 1);
        voters[1..].ForEach(pod => pod.Pause());
        _fleet.Pods.Wipe(voters[0]).Start();
        _world.Pass(6 * Second);
    }

    private void CutOffLeader()
    {
        var (leader, before) = (_cluster.Leader ?? Voters[0], _fleet.Losses);
        foreach (var other in Pods)
            _fleet.Cut(leader, other);
        _world.Pass(21 * Second / 2);
        if (_fleet.Losses == before && leader.IsUp)
            _world.Violate(GivesUp, $"{leader.Name} still trusts its locks");
    }

    /// <summary>Anything may be lost here, except safety and the recovery.</summary>
    private void Overlap()
    {
        Action<Node>[] faults =
        [
            _fleet.Stop, _fleet.Stop, pod => pod.Crash(), pod => pod.Pause(), Fleet.HangDisk, CutLinks,
            pod => Fleet.SlowDisk(pod, _random.Pick(SyncTimes)), pod => _world.Network.Interference = Interference.Noise(pod, _random),
        ];
        foreach (var pod in Some(Pods, _random.Between(2, Pods.Count)).Where(pod => pod.IsUp))
        {
            _random.Pick(faults)(pod);
            _world.Pass(_random.Between(0, _random.Pick([Second, 8 * Second])));
        }

        _world.Pass(_random.Between(0, 22 * Second));

        void CutLinks(Node pod) => Some(Pods, _random.Pick([1, Pods.Count])).ForEach(other => _fleet.Cut(pod, other));
    }

    private void KeepSessions(Action fault)
    {
        var before = _fleet.Losses;
        fault();
        _fleet.Heal();
        _world.Pass(4 * Second);
        if (_fleet.Losses > before)
            _world.Violate(Sessions, $"{_fleet.Losses - before} locks were lost");
    }

    /// <summary>Settled means that nothing has changed for a probation, so that no change of voters is still due.</summary>
    private void Recover()
    {
        _fleet.Heal();
        var (token, revision, since) = (_seen.Token, -1L, _world.Schedule.Now);
        for (var end = since + 90 * Second; _world.Schedule.Now - since < Template.Probation.TotalMicroseconds + 3 * Second;)
        {
            foreach (var pod in Pods.Where(pod => !pod.IsUp))
            {
                pod.Start();
                since = _world.Schedule.Now;
            }

            _world.Pass(Second / 2);
            if (Membership.Revision != revision || !Pods.All(_fleet.IsAdmitted))
                (revision, since) = (Membership.Revision, _world.Schedule.Now);
            if (since > end)
                _world.Violate(Settles, $"the members keep changing, or one gets no lock: {Membership}");
        }

        if (!IsSettled || _seen.Token == token)
            _world.Violate(Settles, $"{Pods.Count} pods, at most {_mostVoters} voters: {Membership}");
    }

    private int VotersInZoneOf(Node pod) => Voters.Count(voter => _cluster.Templates[voter].Zone == _cluster.Templates[pod].Zone);

    private List<Node> Some(IEnumerable<Node> pods, long count) => [.. pods.OrderBy(_ => _random.Next()).Take((int)count)];

    private void Demand(string what, long within, Func<bool> condition)
    {
        _world.Liveness.Demand(what, within, condition, missing: () => $"{Membership}");
        _world.RunUntilLive();
    }
}
