using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The lock client and the downing rule of one replica of a <see cref="Fleet"/>.</summary>
internal sealed class FleetMember(MembersCluster cluster, Node node, Fleet fleet, string id) : Application(cluster, node)
{
    public const string SystemName = "app";

    private static readonly ClientSettings Settings = new();
    private static readonly TimeSpan TimeToLive = Settings.SessionTimeToLive;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly LockClient _client = new(new ClientId(node.Name), new ClientSecret((ulong)node.Number, (ulong)node.Incarnation + 1),
        Settings, new Backoff(Settings, cluster.World.Random.Next()), node.Incarnation * 1_000_000L);

    private readonly DowningRule _rule = new(new ClusterMember(id, node.Id), new DowningSettings(TimeToLive, 2 * TimeToLive));

    private readonly HashSet<long> _held = [];
    private IReadOnlyList<HeldLock> _read = [];
    private long? _probe;

    public bool IsAdmitted => _rule.IsAdmitted;

    /// <summary>While this is set, the member asks for a free lock. The grant resets it.</summary>
    public bool WantsLock { get; set; }

    public bool Trusts(SessionId session) => _client.Session == session && Node.Now < _client.Deadline;

    protected override void Act(TimeSpan now, Effects effects)
    {
        if (WantsLock && _probe is null)
        {
            // The downing rule numbers its own operations from 1.
            _probe = int.MaxValue + ++Number;
            _client.Acquire(now, _probe.Value, new Acquire($"{id}/{_probe}", Waits: true), new AcquireTerms(), effects);
        }

        _rule.Step(now, fleet.OthersOf(Node, id), isConfirmed: _client.Deadline - now > TimeToLive / 2, effects);
        _client.Tick(now, effects);
    }

    protected override void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        _client.Receive(now, from, message, effects);
        _client.Flush(now, effects);
    }

    protected override void Told(TimeSpan now, IOutcome outcome, Effects effects)
    {
        switch (outcome)
        {
            case TakeLock take:
                var terms = new AcquireTerms { Timeout = take.Waits ? null : Patience };
                _client.Acquire(now, take.Operation, new Acquire(take.Name, take.Waits) { Value = take.Value }, terms, effects);
                break;
            case DropLock drop when _held.Remove(drop.Operation):
                _client.Release(now, drop.Operation, note: null, effects);
                break;
            case DropLock drop:
                _client.Cancel(now, drop.Operation, effects);
                break;
            case ReadRegistry:
                _client.Ask(now, new LockQuery(Id, ++Number, Name: null, ClusterLocks.Prefix, IsLinearizable: true), Patience, effects);
                break;
            case DownMember down:
                World.Schedule.After(1, () => fleet.Down(down.Id));
                break;
            case Acquired granted when granted.Operation == _probe:
                (WantsLock, _probe) = (false, null);
                break;
            case NotAcquired refused when refused.Operation == _probe:
                _probe = null;
                break;
            case Acquired granted:
                _held.Add(granted.Operation);
                _rule.Granted(granted.Operation);
                break;
            case NotAcquired refused:
                _rule.Ended(now, refused.Operation);
                break;
            case Lost lost:
                fleet.Losses++;
                _rule.Ended(now, lost.Operation);
                break;
            case Answered { Answer: LockQueryAnswer { IsComplete: true } page }:
                _read = page.Locks;
                _client.QueryStatus(now, ++Number, Patience, effects);
                break;
            case Answered { Answer: StatusAnswer { IsLeaderHeard: true } status }:
                _rule.Read(new Registry(SystemName, _read, status.Voters));
                break;
            case Answered or Unanswered or NotAsked:
                _rule.Read(null);
                break;
        }
    }
}
