using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>
/// The replicas of an application. Each runs a node with a name, and the downing rule. Akka's membership is one list that all share.
/// </summary>
internal sealed class Fleet : Observer
{
    private readonly MembersCluster _cluster;
    private readonly SortedDictionary<string, (Node Pod, int Incarnation)> _members = new(StringComparer.Ordinal);
    private readonly HashSet<(Node Pod, int Incarnation)> _stopping = [];
    private readonly HashSet<(Node, Node)> _cuts = [];

    public Fleet(MembersCluster cluster, int voters, int extraVoters, Func<int, string> zoneOf)
    {
        _cluster = cluster;
        cluster.Group.Observers.AddRange([this]);
        Pods = new Pods(cluster, voters)
        {
            Created = (pod, index) =>
            {
                cluster.Templates[pod] = cluster.Templates[pod] with { ExtraVoters = extraVoters, Zone = zoneOf(index) };
                cluster.Group.Add(pod, new RoleAddress(Role.Client, pod.Name), () => Join(pod), hasJournal: false);
            },
        };
    }

    /// <summary>Raised when a pod has exited after a graceful stop.</summary>
    public event Action? Exited;

    public Pods Pods { get; }

    /// <summary>How many locks the replicas have lost.</summary>
    public int Losses { get; set; }

    private World World => _cluster.World;

    public bool IsStopping(Node pod) => _stopping.Contains((pod, pod.Incarnation));

    public FleetMember? MemberOn(Node pod) => _cluster.RoleOf(pod, Role.Client).Core as FleetMember;

    public bool IsAdmitted(Node pod) => MemberOn(pod) is { IsAdmitted: true } && !IsStopping(pod);

    public override void Delivered(RoleHost role, LogIndex index, Command command)
    {
        if (command is not ExpireSession(var session) || !Pods.All.Contains(role.Node))
            return;
        if (Pods.All.FirstOrDefault(pod => MemberOn(pod)?.Trusts(session) == true) is { } holder)
            World.Violate("L10", $"{holder.Name} still trusts the locks of {session}, which has expired at {index}");
    }

    public List<ClusterMember> OthersOf(Node observer, string self) =>
    [
        .. from member in _members
           where member.Key != self
           let pod = member.Value.Pod
           let isAway = pod.Incarnation != member.Value.Incarnation || !pod.IsUp || pod.IsPaused
           select new ClusterMember(member.Key, pod.Id)
           {
               IsUnreachable = isAway || _cuts.Any(cut => cut.Item1 == pod),
               IsSuspectedHere = isAway || _cuts.Contains((observer, pod)),
           },
    ];

    /// <summary>Stops a pod as SIGTERM does. It runs for as long as the leader advises, and a moment longer.</summary>
    public void Stop(Node pod)
    {
        var process = (pod, pod.Incarnation);
        if (!pod.IsUp || !_stopping.Add(process))
            return;
        World.Trace.Note(pod.Name, "is stopping");
        Poll();

        void Poll()
        {
            var proposer = _cluster.RoleOf(pod, Role.Proposer);
            proposer.Call<AdministeredLeader>((core, now, _) => core.BeginStop(now));
            if (proposer.Core is AdministeredLeader { StopAdvice: Advice.Wait })
                Later(20 * Schedule.Millisecond, Poll);
            else
                HandOverTransactions(tries: 70);
        }

        void HandOverTransactions(int tries)
        {
            if (tries > 0 && !_cluster.TryLeave(pod, Role.Coordinator))
                Later(50 * Schedule.Millisecond, () => HandOverTransactions(tries - 1));
            else
                Later(World.Random.Between(1, Schedule.Second), Exit);
        }

        void Exit()
        {
            World.Trace.Note(pod.Name, "exits");
            _members.Remove(IdOf(pod));
            pod.Crash();
            Exited?.Invoke();
        }

        void Later(long delay, Action action) => World.Schedule.After(delay, () =>
        {
            if (pod.IsUp && pod.Incarnation == process.Incarnation)
                action();
        });
    }

    public void Down(string id)
    {
        if (!_members.Remove(id, out var downed))
            return;
        World.Trace.Note(id, "is downed");
        foreach (var pod in Pods.All)
            _cluster.RoleOf(pod, Role.Proposer).Call<AdministeredLeader>((core, now, _) => core.Downed(now, downed.Pod.Id));
        if (downed.Pod.Incarnation == downed.Incarnation)
            Stop(downed.Pod);
    }

    public void Cut(Node one, Node other)
    {
        foreach (var (from, to) in new[] { (one, other), (other, one) }.Where(_ => one != other))
        {
            _cuts.Add((from, to));
            World.Conditions.Cut(from.Number, to.Number, Node.Forever);
        }
    }

    public static void HangDisk(Node pod) => SlowDisk(pod, Node.Forever);

    public static void SlowDisk(Node pod, long syncTime)
    {
        foreach (var role in pod.Roles)
            role.Disk.EachWriteTakes = syncTime;
    }

    public void Heal()
    {
        foreach (var (from, to) in _cuts)
            World.Conditions.Restore(from.Number, to.Number);
        _cuts.Clear();
        World.Network.Interference = null;
        foreach (var role in Pods.All.SelectMany(pod => pod.Roles))
        {
            role.Node.Resume();
            role.Disk.EachWriteTakes = null;
            role.Disk.Unhang();
        }
    }

    private static string IdOf(Node pod) => $"{FleetMember.SystemName}@{pod.Name}#{(pod.Number * 1000) + pod.Incarnation}";

    private FleetMember Join(Node pod)
    {
        _members[IdOf(pod)] = (pod, pod.Incarnation);
        return new FleetMember(_cluster, pod, this, IdOf(pod));
    }
}
