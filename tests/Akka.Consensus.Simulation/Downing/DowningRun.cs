using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>
/// One run: three or five voters and up to three other members go through episodes of faults. Each episode has a budget of members
/// that it may cost. After each, the links heal, stopped processes restart, and the cluster must become whole again.
/// </summary>
internal sealed class DowningRun
{
    public const string Removed = "a member that is gone is removed";
    public const string Resolved = "dead links are resolved";
    public const string Readmitted = "a reachable voter gets its member lock back";
    public const string Whole = "there is one whole cluster";

    private const int Episodes = 3;

    private readonly AkkaCluster _cluster;
    private readonly World _world;
    private readonly Prng _random;

    public DowningRun(RunRequest request, Func<ClusterMember, DowningSettings, DowningRule> newRule, Evidence witnessed, bool isTuned)
    {
        _random = new Prng(request.Seed, RandomStream.Plan);
        var faults = request.Changes.Apply(new FaultPlan
        {
            Rates = FaultRates.None.With(Fault.Doubling, _random.Between(50_000, 300_000)).With(Fault.Loss, _random.Pick([0, 2_000]))
                .With(Fault.Overtaking, 100_000),
            Drift = 10_000,
            DelayMax = _random.Pick([3, 10, 30]) * Schedule.Millisecond,
        });
        var plan = LogPlan.Draw(_random) with
        {
            Faults = faults,
            Nodes = _random.Pick([3, 5]),
            IsNewGroup = false,
            Group = new GroupSettings { OperatorSecret = new Core.AcceptedSecret("known to no member") },
            Client = new ClientSettings { SessionTimeToLive = TimeSpan.FromSeconds(_random.Pick([6, 10])) },
            Limits = TableLimits.Standard,
        };
        _world = request.NewWorld(faults, maxNodes: 8, serializes: false);
        _cluster = new AkkaCluster(new LogCluster(_world, plan, LogCores.Correct, _world.AddNodes(plan.Nodes)), (int)_random.Below(4),
            newRule)
        {
            Witnessed = witnessed,
            IsTuned = isTuned,
        };
    }

    private long TimeToLive => _cluster.TimeToLive;

    private IReadOnlyList<Host> Hosts => _cluster.Hosts;

    public RunResult Run(ulong seed) => RunResult.Of(seed, _world,
        [$"{_cluster.Voters.Count} voters among {Hosts.Count} members; sessions live {TimeToLive / Schedule.Second} s",
            $"{_world.Plan.Rates}"],
        Play, () => _cluster.Checker.Count);

    private void Play()
    {
        foreach (var host in Hosts)
            _cluster.Start(host);
        _random.Pick(_cluster.Voters).Member.Form();
        Recover();
        for (var i = 0; i < Episodes; i++)
        {
            // A member judges others only after a whole time to live.
            _cluster.Checker.Allow(Budget.Of());
            _world.Pass(_random.Between(TimeToLive, 2 * TimeToLive));
            _random.Pick<Action>(
            [
                CutLinks, CutLinks, CutLinks, CongestLink, Quarantine, LoseMembers, Restart, Hiccup, LoseQuorum, FormSecondCluster,
                LoseSessionAtDeadLink, ImpairNeededVoter, ImpairNeededVoter, SplitBareQuorum, Overlap, Overlap, Overlap,
            ])();
            Recover();
        }

        _world.Pass(2 * TimeToLive);
    }

    /// <summary>Any links, or those between all voters but one. Each is dead in one direction or in both.</summary>
    private void CutLinks()
    {
        var all = Hosts.SelectMany(one => Hosts.Skip(one.Number + 1), (one, other) => new[] { one, other }).ToList();
        var hub = _random.Pick(_cluster.Voters);
        var links = _random.Percent(20)
            ? all.FindAll(link => link.All(end => end != hub && end.Node is not null))
            : Some(all, _random.Pick([1, 1, 2, 2, 3, (int)_random.Between(1, all.Count)]));
        var ends = links.SelectMany(link => link).Distinct().ToList();
        var suspects = links.Count == 1 && ends.Exists(end => end.Node is null) ? ends.Where(end => end.Node is null) : ends;
        _cluster.Checker.Allow(Budget.Of(suspects) with { Most = links.Count, KeepsQuorum = true });
        foreach (var link in links.Select(link => Some(link, 2)))
            Cut(link[0], link[1], isOneWay: _random.Percent(40));
        _world.Pass(TimeToLive / 2);
        var excusedFrom = _world.Schedule.Now + 8 * TimeToLive;
        if (_world.IsExcused(Excuse.NoMajorityIsConnected, !_cluster.HasConnectedMajority(_cluster.Voters)))
            _world.Pass(_random.Between(0, 8 * TimeToLive));
        else
            Demand(Resolved, 20 * TimeToLive, () => _cluster.Checker.AreLinksResolved(mayExcuse: _world.Schedule.Now >= excusedFrom));
    }

    /// <summary>A link passes no heartbeats for a time that Akka's resolver would tolerate.</summary>
    private void CongestLink()
    {
        var ends = Some(Hosts, 2);
        Cut(ends[0], ends[1], isOneWay: true);
        _world.Pass(_random.Between(_cluster.StableAfter / 2, 9 * _cluster.StableAfter / 10));
    }

    private void Quarantine()
    {
        var ends = Some(Hosts, 2);
        _cluster.Checker.Allow(Budget.Of(ends[1]));
        ends[0].Member.Quarantine(ends[1].Member);
        Cut(ends[0], ends[1], isOneWay: false);
        _world.Pass(TimeToLive / 2);
        Demand(Resolved, 8 * TimeToLive, () => _cluster.Checker.AreLinksResolved(mayExcuse: false));
    }

    /// <summary>A voter at a dead link loses its session, and keeps voting. It must be able to take leases again.</summary>
    private void LoseSessionAtDeadLink()
    {
        var voter = _random.Pick(_cluster.Voters);
        var other = Some(Hosts.Except([voter]), 1)[0];
        _cluster.Checker.Allow(Budget.Of(voter, other) with { Most = 1, KeepsQuorum = true });
        Cut(voter, other, isOneWay: false);
        voter.Member.Client.Pause();
        _world.Pass(6 * TimeToLive / 5);
        voter.Member.Client.Resume();
        _world.Pass(TimeToLive / 10);
        Demand(Readmitted, TimeToLive / 2, () => voter.Member.IsAdmitted || _cluster.Checker.IsDowned(voter.Member));
        Demand(Resolved, 20 * TimeToLive, () => _cluster.Checker.AreLinksResolved(mayExcuse: false));
    }

    /// <summary>
    /// As many voters crash as the group tolerates. Another then starves, or loses its links to the members that do not vote. Those links
    /// return together, or one by one. Downing anybody else would not help, even at a further dead link.
    /// </summary>
    private void ImpairNeededVoter()
    {
        var voters = Some(_cluster.Voters, _cluster.Majority);
        var (needed, crashed, others) = (voters[0], voters[1..], Hosts.Except(_cluster.Voters).ToList());
        _cluster.Checker.Allow(Budget.Of(voters));
        crashed.ForEach(Crash);
        _world.Pass(_random.Between(0, 3 * TimeToLive));
        if (others.Count < 2 || _random.Percent(50))
            Starve(needed);
        else
            others.ForEach(other => Cut(needed, other, isOneWay: false));
        if (others.Count >= 2 && needed.Member.IsStarved)
            Cut(others[0], others[1], isOneWay: false);
        _world.Pass(_random.Between(2 * TimeToLive, 5 * TimeToLive));
        if (_random.Percent(50))
            return;
        foreach (var other in others)
        {
            _cluster.Restore(needed, other);
            _world.Pass(_random.Between(0, TimeToLive / 2));
        }
    }

    /// <summary>Any faults, at any times. Only the members that they touch may be downed.</summary>
    private void Overlap()
    {
        var touched = Some(Hosts, (int)_random.Between(2, 3));
        _cluster.Checker.Allow(Budget.Of(touched));
        foreach (var host in touched)
        {
            if (host.IsRunning)
                _random.Pick<Action<Host>>([Crash, Pause, Isolate, Starve, CutOneLink])(host);
            _world.Pass(_random.Between(0, 2 * TimeToLive));
        }

        _world.Pass(_random.Between(0, 3 * TimeToLive));

        void CutOneLink(Host host) => Cut(host, touched.First(other => other != host), isOneWay: _random.Percent(40));
    }

    /// <summary>Members that the quorum does not need crash, pause or are cut off, until the others have removed them.</summary>
    private void LoseMembers()
    {
        var lost = Some(Hosts, (int)_random.Between(1, _cluster.Voters.Count / 2));
        _cluster.Checker.Allow(Budget.Of(lost));
        foreach (var host in lost)
            _random.Pick<Action<Host>>([Crash, Pause, Isolate])(host);
        Demand(Removed, 3 * TimeToLive, () => AkkaCluster.IsSettled([.. Hosts.Except(lost)]));
        _world.Pass(_random.Between(0, TimeToLive));
    }

    private void Restart()
    {
        var host = _random.Pick(Hosts);
        _cluster.Checker.Allow(Budget.Of(host));
        Crash(host);
        _world.Pass(_random.Between(0, TimeToLive / 2));
    }

    /// <summary>Long enough to be unreachable, also beyond a short <c>stable-after</c>, but not to lose the session.</summary>
    private void Hiccup()
    {
        var host = _random.Pick(Hosts);
        _random.Pick<Action<Host>>([Pause, Isolate])(host);
        if (_cluster.IsTuned && host.Node is null)
            _world.Pass(_cluster.StableAfter);
        _world.Pass(_random.Between(TimeToLive / 4, 2 * TimeToLive / 5));
    }

    /// <summary>Only the processes that have crashed may be downed. The links heal within a moment, but not all at once.</summary>
    private void LoseQuorum()
    {
        var away = Some(_cluster.Voters, (int)_random.Between(_cluster.Majority, _cluster.Voters.Count - 1));
        var crashes = _random.Percent(30);
        _cluster.Checker.Allow(Budget.Of(crashes ? away : []));
        foreach (var host in away)
            (crashes ? Crash : _random.Pick<Action<Host>>([Pause, Isolate]))(host);
        _world.Pass(_random.Between(0, 4 * TimeToLive));
        _cluster.Heal();
        Isolate(_random.Pick(Hosts));
        StartStopped();
        _world.Pass(_random.Between(0, TimeToLive / 3));
    }

    /// <summary>A majority restarts while it is cut off from the other members, and so cannot know of their cluster.</summary>
    private void FormSecondCluster()
    {
        var majority = Some(_cluster.Voters, _cluster.Majority);
        var former = Budget.Of(Hosts).Suspects;
        majority.ForEach(Crash);
        foreach (var (one, other) in majority.SelectMany(_ => Hosts.Except(majority), (one, other) => (one, other)))
            Cut(one, other, isOneWay: false);
        StartStopped();
        majority[0].Member.Form();
        _world.Probes.Hit(DowningProbe.SecondClusterWasFormed);
        _cluster.Checker.Allow(new Budget([.. former, .. Budget.Of(majority).Suspects], int.MaxValue));
        _world.Pass(_random.Between(TimeToLive, 3 * TimeToLive));
        _cluster.Heal();
        Demand(Whole, 20 * TimeToLive, () => AkkaCluster.IsSettled([.. Hosts.Where(h => h.IsRunning)]));
    }

    /// <summary>A voter forms a cluster of its own, and the quorum needs every voter that runs.</summary>
    private void SplitBareQuorum()
    {
        var former = Budget.Of(Hosts).Suspects;
        var stopped = Some(_cluster.Voters, _cluster.Majority);
        Crash(stopped[0]);
        foreach (var other in Hosts.Except([stopped[0]]))
            Cut(stopped[0], other, isOneWay: false);
        StartStopped();
        stopped[0].Member.Form();
        stopped[1..].ForEach(Crash);
        _cluster.Checker.Allow(new Budget([.. former, .. Budget.Of(stopped[..1]).Suspects], int.MaxValue));
        _cluster.Heal();
        Demand(Whole, 20 * TimeToLive, () => !stopped[0].IsRunning || Hosts.Count(host => host.IsRunning) == 1);
    }

    private void Recover()
    {
        _world.Trace.Note("faults", "heal");
        _cluster.Heal();
        Demand(Whole, 12 * TimeToLive, () =>
        {
            StartStopped();
            if (!Hosts.Any(host => host.Member.HasJoined))
                _cluster.Voters[0].Member.Form();
            return _cluster.IsWhole;
        });

        // A decision that was made before the healing may still take effect.
        _world.Pass(TimeToLive);
        if (!_cluster.IsWhole)
            Recover();
        _cluster.Checker.ForgetLostDecisions();
    }

    private void StartStopped()
    {
        foreach (var host in Hosts.Where(host => !host.Member.Client.IsUp))
        {
            host.Port += (int)_random.Below(2);
            _cluster.Start(host);
        }
    }

    private void Demand(string what, long within, Func<bool> condition)
    {
        _world.Liveness.Demand(what, within, condition, missing: () => string.Join("; ", Hosts.Select(host =>
            $"{host.Member.Id}{(host.IsRunning ? "" : " (stopped)")} sees {string.Join(' ', host.Member.Gossip.Members)}")));
        _world.RunUntilLive();
    }

    private List<T> Some<T>(IEnumerable<T> items, int count) => [.. items.OrderBy(_ => _random.Next()).Take(count)];

    private void Crash(Host host)
    {
        _world.Faults.Note(Fault.NodeCrash, host.Member.Id, "crashes");
        _cluster.Crash(host);
    }

    private void Pause(Host host)
    {
        _world.Faults.Note(Fault.NodePause, host.Member.Id, "is paused");
        _cluster.Pause(host);
    }

    private void Starve(Host host)
    {
        _world.Faults.Note(Fault.NodePause, host.Member.Id, "has an exhausted thread pool");
        host.Member.IsStarved = true;
    }

    private void Isolate(Host host)
    {
        foreach (var other in Hosts.Except([host]))
            Cut(host, other, isOneWay: false);
    }

    private void Cut(Host from, Host to, bool isOneWay)
    {
        _world.Faults.Note(isOneWay ? Fault.OneWay : Fault.Partial, from.Member.Id, $"is cut from {to.Member.Id}");
        _cluster.Cut(from, to);
        if (!isOneWay)
            _cluster.Cut(to, from);
    }
}
