using Akka.Consensus.Core.Downing;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>
/// The hosts of an application, their links, and the processes on them. The log, the lock clients and the downing rule are the real cores.
/// Akka's membership is a model, and so is a client's detour: it reaches a node if some voter is connected to both.
/// </summary>
internal sealed class AkkaCluster
{
    public const string SystemName = "app";

    private readonly HashSet<(Host From, Host To)> _cuts = [];
    private readonly Dictionary<string, SimulatedMember> _members = [];
    private readonly Func<ClusterMember, DowningSettings, DowningRule> _newRule;

    public AkkaCluster(LogCluster log, int others, Func<ClusterMember, DowningSettings, DowningRule> newRule)
    {
        (Log, _newRule) = (log, newRule);
        Hosts = [.. Enumerable.Range(0, log.Voters.Count + others).Select(i => new Host(i, log.Voters.ElementAtOrDefault(i)?.Node))];
        Voters = [.. Hosts.Where(host => host.Node is not null)];
        Checker = new DowningChecker(this);
    }

    public LogCluster Log { get; }

    public Evidence Witnessed { get; init; }

    /// <summary>Whether <c>stable-after</c> is shorter than a session.</summary>
    public bool IsTuned { get; init; }

    public long StableAfter => IsTuned ? TimeToLive / 3 : 2 * TimeToLive;

    public World World => Log.World;

    public IReadOnlyList<Host> Hosts { get; }

    public IReadOnlyList<Host> Voters { get; }

    public int Majority => Voters.Count / 2 + 1;

    public DowningChecker Checker { get; }

    public long TimeToLive => (long)Log.Plan.Client.SessionTimeToLive.TotalMicroseconds;

    /// <summary>Whether every host runs an admitted member, and all of them see exactly each other.</summary>
    public bool IsWhole => Hosts.All(host => host.IsRunning && host.Member.IsAdmitted) && IsSettled(Hosts);

    public SimulatedMember this[string id] => _members[id];

    /// <summary>Whether the members on these hosts see exactly each other, and all as reachable.</summary>
    public static bool IsSettled(IReadOnlyList<Host> hosts) => hosts.All(host => host.Member.Gossip is var gossip
        && gossip.Members.ToHashSet().SetEquals(hosts.Select(h => h.Member.Id)) && !gossip.Members.Any(gossip.IsUnreachable));

    public void Start(Host host)
    {
        host.Node?.Start();
        var self = new ClusterMember($"{host.Address}#{_members.Count + 1}", host.Node?.Id);
        var settings = new DowningSettings(Log.Plan.Client.SessionTimeToLive, TimeSpan.FromMicroseconds(StableAfter));
        _members[self.Id] = host.Member = new SimulatedMember(this, host, self.Id, _newRule(self, settings));
        Route();
    }

    public void Crash(Host host)
    {
        if (Witnessed != Evidence.None)
            SimulatedWitness.Report(this, host.Member);
        host.Member.Client.Crash();
        host.Node?.Crash();
        Route();
    }

    public void Pause(Host host)
    {
        if (Witnessed == Evidence.Pause)
            SimulatedWitness.Report(this, host.Member);
        host.Member.Client.Pause();
        host.Node?.Pause();
        Route();
    }

    public void Cut(Host from, Host to)
    {
        _cuts.Add((from, to));
        Route();
    }

    public void Restore(Host one, Host other)
    {
        _cuts.ExceptWith([(one, other), (other, one)]);
        Route();
    }

    /// <summary>Restores all links, and resumes all processes.</summary>
    public void Heal()
    {
        _cuts.Clear();
        foreach (var host in Hosts)
        {
            host.Node?.Resume();
            host.Member.Client.Resume();
            host.Member.IsStarved = false;
        }

        Route();
    }

    public bool Sends(Host from, Host to) => !_cuts.Contains((from, to));

    public bool AreLinked(Host one, Host other) => Sends(one, other) && Sends(other, one);

    public bool HasConnectedMajority(IReadOnlyList<Host> voters) => voters.Count >= Majority
        && (voters.All(one => voters.All(other => AreLinked(one, other)))
            || voters.Any(without => HasConnectedMajority([.. voters.Except([without])])));

    private void Route()
    {
        foreach (var (host, voter) in Hosts.Where(host => host.Member is not null).SelectMany(_ => Voters, (host, voter) => (host, voter)))
        {
            var hasDetour = Voters.Any(relay => relay.Node is { IsUp: true, IsPaused: false } && AreLinked(host, relay)
                && AreLinked(relay, voter));
            Set(host.Member.Client, voter.Node!, Sends(host, voter) || hasDetour);
            Set(voter.Node!, host.Member.Client, Sends(voter, host) || hasDetour);
            if (host.Node is { } node)
                Set(node, voter.Node!, Sends(host, voter));
        }

        void Set(Process from, Process to, bool isOpen)
        {
            if (isOpen)
                World.Conditions.Restore(from.Number, to.Number);
            else
                World.Conditions.Cut(from.Number, to.Number, Node.Forever);
        }
    }
}
