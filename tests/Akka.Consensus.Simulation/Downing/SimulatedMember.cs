using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>
/// One process of the application: a model of Akka's heartbeats and gossip, and the shell of its <see cref="DowningRule"/>.
/// </summary>
internal sealed class SimulatedMember
{
    private const long TickInterval = 250 * Schedule.Millisecond;

    private readonly AkkaCluster _cluster;
    private readonly DowningRule _rule;
    private readonly Effects _effects = new();
    private readonly Dictionary<string, long> _heardAt = [];
    private readonly List<HeldLock> _pages = [];
    private long _queries;
    private bool _isDown;

    public SimulatedMember(AkkaCluster cluster, Host host, string id, DowningRule rule)
    {
        (_cluster, Host, Id, _rule) = (cluster, host, id, rule);
        Client = cluster.Log.AddClient();
        Client.OnTold = OnTold;
        TickLater();
    }

    public string Id { get; }

    public Host Host { get; }

    public ClientProcess Client { get; }

    public Gossip Gossip { get; } = new();

    public bool IsAdmitted => _rule.IsAdmitted && !_isDown;

    /// <summary>With an exhausted thread pool, Akka's cluster and the rule stand still. The voter and the session keep working.</summary>
    public bool IsStarved { get; set; }

    public bool HasJoined => Gossip.StatusOf(Id) is not null;

    private long Now => _cluster.World.Schedule.Now;

    private bool IsRunning => Client is { IsUp: true, IsPaused: false } && !IsStarved;

    private IEnumerable<string> Others => Gossip.Members.Where(id => id != Id);

    public void Form() => Gossip.Raise(Id, GossipStatus.Up);

    public void Quarantine(SimulatedMember other) => _rule.Quarantined(other.Id);

    public void Disconnected(SimulatedMember other) => _rule.Disconnected(Client.Now, other.Id);

    private void TickLater() => Later(_cluster.World.Random.Between(TickInterval / 2, 3 * TickInterval / 2), () =>
    {
        if (_isDown)
            return;
        if (HasJoined && !IsStarved)
            Tick();
        else if (!IsStarved)
            TryJoin();
        TickLater();
    });

    private void TryJoin()
    {
        var contact = _cluster.World.Random.Pick(_cluster.Hosts).Member;
        if (contact is not { IsRunning: true, HasJoined: true, _isDown: false } || !_cluster.AreLinked(Host, contact.Host))
            return;

        // Akka itself downs the former process at the same address, and admits the new one after that is removed.
        if (contact.Gossip.Members.FirstOrDefault(id => ClusterLocks.AddressOf(id) == ClusterLocks.AddressOf(Id)) is { } former)
        {
            contact.Gossip.Raise(former, GossipStatus.Down);
            return;
        }

        contact.Gossip.Raise(Id, GossipStatus.Up);
        Gossip.Merge(contact.Gossip);
        _cluster.Checker.Joins(this, contact);
    }

    private void Tick()
    {
        // As after a pause of a real process, the failure detector runs before the next heartbeat is answered.
        Gossip.Report(Id, Now, [.. Others.Where(IsSuspected)]);
        if (_cluster.World.Random.Percent(25))
            Gossip.RemoveDowned();
        Step();
        foreach (var other in Others.Select(id => _cluster[id]).Where(other => other is { IsRunning: true, _isDown: false }).ToList())
            Contact(other);
        if (Gossip.StatusOf(Id) != GossipStatus.Up)
            ShutDown();
    }

    private void Contact(SimulatedMember other)
    {
        var isQuarantined = other.Gossip.StatusOf(Id) == GossipStatus.Removed;
        if (_cluster.AreLinked(Host, other.Host) && !isQuarantined)
            _heardAt[other.Id] = Now;
        else if (_cluster.AreLinked(Host, other.Host) && _cluster.World.Random.Percent(10))
            _rule.QuarantinedBy(other.Id);
        if (_cluster.Sends(Host, other.Host) && other.Gossip.StatusOf(Id) < GossipStatus.Removed && _cluster.World.Random.Percent(30))
            other.Gossip.Merge(Gossip);
    }

    private bool IsSuspected(string id) => !_heardAt.TryAdd(id, Now) && Now - _heardAt[id] > _cluster.TimeToLive / 4;

    private void Step()
    {
        if (_isDown || IsStarved)
            return;
        List<ClusterMember> others =
        [
            .. Others.Select(id => new ClusterMember(id, _cluster[id].Host.Node?.Id)
            {
                IsUnreachable = Gossip.IsUnreachable(id),
                IsSuspectedHere = IsSuspected(id),
                IsGoing = Gossip.StatusOf(id) == GossipStatus.Down,
            }),
        ];
        var isConfirmed = Client.Deadline - Client.Now > _cluster.Log.Plan.Client.SessionTimeToLive / 2;
        _rule.Step(Client.Now, others, isConfirmed, _effects);
        var outcomes = _effects.Items.Select(effect => effect.Outcome).ToList();
        _effects.Clear();
        outcomes.ForEach(Execute);
    }

    private void Execute(IOutcome? outcome)
    {
        switch (outcome)
        {
            case TakeLock take:
                Client.Acquire(take.Operation, new Acquire(take.Name, take.Waits) { Value = take.Value },
                    take.Waits ? null : TimeSpan.FromSeconds(5));
                break;
            case DropLock { Operation: var dropped } when Client.Holds.Any(hold => hold.Operation == dropped):
                Client.Release(dropped);
                break;
            case DropLock drop:
                Client.Cancel(drop.Operation);
                break;
            case ReadRegistry:
                _pages.Clear();
                ReadPage(ClusterLocks.Prefix);
                break;
            case DownMember down:
                _cluster.Checker.Downs(this, _cluster[down.Id], down.Reason);
                Gossip.Raise(down.Id, GossipStatus.Down);
                break;
            case LinkUnresolved:
                _cluster.World.Probes.Hit(DowningProbe.LinkWasLeftUnresolved);
                break;
        }
    }

    /// <summary>This log has no health monitor, and no shell that knows the addresses.</summary>
    private VoterStatus Describe(VoterStatus voter) => voter with
    {
        Health = voter.IsHeard ? MemberHealth.Healthy : MemberHealth.Silent,
        Location = $"tcp://{_cluster.Voters.First(host => host.Node!.Id == voter.Node).Address}",
    };

    private void ReadPage(string after) => Client.Ask(new LockQuery(default, ++_queries, Name: null, after, IsLinearizable: true));

    private void OnTold(IOutcome outcome)
    {
        switch (outcome)
        {
            case Acquired { Operation: var granted }:
                _rule.Granted(granted);
                break;
            case NotAcquired { Operation: var refused }:
                _rule.Ended(Client.Now, refused);
                break;
            case Lost { Operation: var lost }:
                _rule.Ended(Client.Now, lost);
                break;
            case Answered { Answer: LockQueryAnswer page }:
                _cluster.Checker.Read(page.Locks);
                _pages.AddRange(page.Locks);
                if (page.IsComplete)
                    Client.QueryStatus(++_queries);
                else
                    ReadPage(page.UpTo);
                return;
            case Answered { Answer: StatusAnswer { IsLeaderHeard: true } status }:
                _rule.Read(new Registry(AkkaCluster.SystemName, _pages, [.. status.Voters.Select(Describe)]));
                break;
            case Answered or Unanswered or NotAsked:
                _rule.Read(null);
                break;
            default:
                return;
        }

        Later(1, Step);
    }

    /// <summary>The process takes a while to stop, and its voter votes meanwhile. It does not always manage to close its session.</summary>
    private void ShutDown()
    {
        _isDown = true;
        var lasts = _cluster.World.Random.Between(Schedule.Second / 2, _cluster.TimeToLive);
        if (_cluster.World.Random.Percent(70))
            Later(lasts - Schedule.Second / 4, Client.Close);
        Later(lasts, () => _cluster.Crash(Host));
    }

    /// <summary>Runs something in this process, unless it has ended by then.</summary>
    private void Later(long delay, Action action) => _cluster.World.Schedule.After(delay, () => Client.Run(() =>
    {
        if (Client.IsUp)
            action();
    }));
}
