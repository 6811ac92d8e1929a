using System.Collections.Concurrent;
using Akka.Consensus.TestKit.Nodes;
using Akka.Remote.Transport;

namespace Akka.Consensus.TestKit;

/// <summary>Which messages between a node and a target a fault concerns.</summary>
public enum Direction
{
    /// <summary>Those in both directions.</summary>
    Both,

    /// <summary>Those from the node to the target.</summary>
    Send,

    /// <summary>Those from the target to the node.</summary>
    Receive,
}

/// <summary>Causes faults in a <see cref="ConsensusTestCluster"/>. They concern all of Akka's traffic, the application's too.</summary>
public sealed class TestConductor
{
    private const double BytesInMegabit = 125_000;
    private const int BucketBytes = 1000;

    private readonly ConsensusTestCluster _cluster;
    private readonly LocalGroup _group;

    // Only receivers are limited: with a limit for sending alone, Akka's throttle never lets a new connection in.
    private readonly ConcurrentDictionary<(TestNode From, TestNode To), ThrottleMode> _links = new();

    internal TestConductor(ConsensusTestCluster cluster, LocalGroup group) => (_cluster, _group) = (cluster, group);

    /// <summary>Drops the messages between two nodes, until <see cref="PassThroughAsync"/>.</summary>
    public Task BlackholeAsync(RoleName node, RoleName target, Direction direction = Direction.Both) =>
        SetAsync(node, target, direction, Blackhole.Instance);

    /// <summary>Removes a blackhole or a throttle.</summary>
    public Task PassThroughAsync(RoleName node, RoleName target, Direction direction = Direction.Both) =>
        SetAsync(node, target, direction, Unthrottled.Instance);

    /// <summary>Limits the traffic between two nodes, in megabits a second.</summary>
    public Task ThrottleAsync(RoleName node, RoleName target, Direction direction, double rateMBit)
    {
        if (!double.IsFinite(rateMBit) || rateMBit <= 0)
            throw new ArgumentOutOfRangeException(nameof(rateMBit), rateMBit, "The rate must be above 0.");
        return SetAsync(node, target, direction, new TokenBucket(BucketBytes, rateMBit * BytesInMegabit, 0, 0));
    }

    /// <summary>Cuts a node off from all others.</summary>
    public Task IsolateAsync(RoleName node) => Task.WhenAll(_cluster.Roles.Where(r => r != node).Select(r => BlackholeAsync(node, r)));

    /// <summary>
    /// Stops a node without leaving the cluster or releasing its locks. Unlike with <c>kill -9</c>, its connections are closed, its files
    /// are flushed, and <c>PostStop</c> and the hosted services' <c>StopAsync</c> run.
    /// </summary>
    public Task ExitAsync(RoleName node) => _cluster[node].ExitAsync();

    /// <summary>Stops a node if it is running, and starts it again with its address and its data directory.</summary>
    public async Task RestartAsync(RoleName node)
    {
        await ExitAsync(node);
        await _cluster[node].StartAsync();
    }

    /// <summary>Makes every write of a voter's journal fail, until <see cref="RepairDisk"/> or a restart.</summary>
    public void FailDisk(RoleName node) => FailingDisk.Of(_cluster[node].System).IsFailing = true;

    /// <summary>Undoes <see cref="FailDisk"/>.</summary>
    public void RepairDisk(RoleName node) => FailingDisk.Of(_cluster[node].System).IsFailing = false;

    /// <summary>
    /// Stops a node, and deletes its data directory. A voter that is restarted then must not vote, and has to be replaced.
    /// </summary>
    public async Task LoseDiskAsync(RoleName node)
    {
        var lost = _cluster[node];
        await ExitAsync(node);
        lost.HasLostDisk = true;
        if (Directory.Exists(_group.DataOf(lost.Index)))
            Directory.Delete(_group.DataOf(lost.Index), recursive: true);
    }

    /// <summary>Heals all faults of links and disks, and restarts the nodes that have exited, unless they have lost their disk.</summary>
    public async Task HealAsync()
    {
        foreach (var (from, to) in _links.Keys)
            await SetAsync(from, to, Unthrottled.Instance);
        foreach (var node in _cluster.Roles.Where(role => !_cluster[role].HasLostDisk))
        {
            if (_cluster[node].IsRunning)
                RepairDisk(node);
            else
                await RestartAsync(node);
        }
    }

    /// <summary>Gives a node that starts the limits that it had before.</summary>
    internal async Task LimitAsync(int node, Actor.ActorSystem system)
    {
        foreach (var ((from, _), mode) in _links.Where(link => link.Key.To.Index == node))
            await _group.SetThrottleAsync(system, from.Index, ThrottleTransportAdapter.Direction.Receive, mode);
    }

    private async Task SetAsync(RoleName node, RoleName target, Direction direction, ThrottleMode mode)
    {
        if (direction != Direction.Receive)
            await SetAsync(_cluster[node], _cluster[target], mode);
        if (direction != Direction.Send)
            await SetAsync(_cluster[target], _cluster[node], mode);
    }

    private async Task SetAsync(TestNode from, TestNode to, ThrottleMode mode)
    {
        _links[(from, to)] = mode;
        if (to.IsRunning)
            await _group.SetThrottleAsync(to.System, from.Index, ThrottleTransportAdapter.Direction.Receive, mode);
    }
}
