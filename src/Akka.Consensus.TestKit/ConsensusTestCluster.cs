using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Consensus.TestKit.Nodes;

namespace Akka.Consensus.TestKit;

/// <summary>
/// Nodes in this process, each a generic host with its own ActorSystem, a port of 127.0.0.1 and a temporary directory. They run in real
/// time. Each wait of this class fails after 90 seconds.
/// </summary>
public sealed class ConsensusTestCluster : IAsyncDisposable
{
    private readonly LocalGroup _group;
    private readonly List<TestNode> _nodes;
    private readonly int _voters;
    private bool _isDisposed;

    private ConsensusTestCluster(TestClusterOptions options)
    {
        var count = options.Voters + options.NonVoters;
        (_group, _voters) = (new LocalGroup(options.SystemName, count, canBeCut: true), options.Voters);
        Conductor = new TestConductor(this, _group);
        _nodes = [.. Enumerable.Range(0, count).Select(index => new TestNode(index, () => NodeHost.Build(_group, options, index,
            joins: _nodes!.Exists(IsMember), system => Conductor.LimitAsync(index, system))))];
        Roles = [.. _nodes.Select(node => node.Role)];
    }

    /// <summary>The names of the nodes, the voters first.</summary>
    public IReadOnlyList<RoleName> Roles { get; }

    /// <summary>Causes faults.</summary>
    public TestConductor Conductor { get; }

    private List<TestNode> RunningVoters => [.. _nodes.Take(_voters).Where(node => node is { IsRunning: true, HasLostDisk: false })];

    /// <summary>A node.</summary>
    /// <exception cref="ArgumentException">There is none of that name.</exception>
    public TestNode this[RoleName role] => _nodes.Find(node => node.Role == role)
        ?? throw new ArgumentException($"There is no node '{role}'. The nodes are {string.Join(", ", Roles)}.", nameof(role));

    /// <summary>Starts the nodes, and waits until all are members of one cluster and the voters agree on a leader.</summary>
    /// <param name="options">The nodes; null for three voters with nothing else.</param>
    public static async Task<ConsensusTestCluster> StartAsync(TestClusterOptions? options = null)
    {
        options ??= new TestClusterOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.Voters, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(options.NonVoters);
        var cluster = new ConsensusTestCluster(options);
        try
        {
            await Task.WhenAll(cluster._nodes.Select(node => Task.Run(node.StartAsync)));
            await Wait.UntilAsync(() => cluster._nodes.TrueForAll(cluster.SeesAll), () => "not all nodes are members of the cluster");
            await LocalGroup.UntilFoundedAsync([.. cluster._nodes.Take(options.Voters).Select(node => node.System)]);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>The node on which an actor runs, such as an entity or a singleton.</summary>
    /// <exception cref="ArgumentException">The actor belongs to no running node.</exception>
    public RoleName RoleOf(IActorRef actor)
    {
        ArgumentNullException.ThrowIfNull(actor);

        // The path of a local reference has no port.
        var address = ActorPath.Parse(Akka.Serialization.Serialization.SerializedActorPath(actor)).Address;
        return _nodes.Find(node => node.IsRunning && Cluster.Cluster.Get(node.System).SelfAddress == address)?.Role
            ?? throw new ArgumentException($"The actor {actor.Path} belongs to no running node of this cluster.", nameof(actor));
    }

    /// <summary>Waits until a majority of the voters follows the same leader, and that leader is running.</summary>
    public async Task<RoleName> LeaderAsync()
    {
        var leader = Roles[0];
        await Wait.UntilAsync(async () =>
        {
            var ballot = await LocalGroup.AgreedBallotAsync([.. RunningVoters.Select(node => node.System)], _voters / 2 + 1);
            return this[leader = new RoleName(ballot.Node.Value)].IsRunning;
        }, () => $"the voters still follow {leader}");
        return leader;
    }

    /// <summary>Runs code on nodes at the same time, and waits for all of them. Throws the first exception.</summary>
    /// <param name="action">Called once for each node.</param>
    /// <param name="roles">The nodes; none for all.</param>
    public async Task RunOnAsync(Func<TestNode, Task> action, params RoleName[] roles)
    {
        ArgumentNullException.ThrowIfNull(action);
        List<TestNode> nodes = roles is null or [] ? _nodes : [.. roles.Distinct().Select(role => this[role])];
        var barriers = Barriers.Current.Value = new Barriers([.. nodes.Select(node => node.Role)]);
        ExceptionDispatchInfo? first = null;
        await Task.WhenAll(nodes.Select(node => Task.Run(async () =>
        {
            try
            {
                await action(node);
            }
            catch (Exception thrown)
            {
                Interlocked.CompareExchange(ref first, ExceptionDispatchInfo.Capture(thrown), null);
            }

            barriers.Break($"{node.Role} has ended without entering the barrier");
        })));
        first?.Throw();
    }

    /// <summary>Waits until each voter that still has its disk has voted for a new entry. A majority hides an unresponsive voter.</summary>
    /// <exception cref="TimeoutException">One has not.</exception>
    public Task EachVoterVotesAsync() => Voting.EachVoterVotesAsync(
        (RunningVoters.FirstOrDefault() ?? throw new InvalidOperationException("No voter is running.")).System,
        [.. _nodes.Where(node => node.HasLostDisk).Select(node => node.Role.Name)]);

    /// <summary>Stops the nodes, and deletes their directories.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        await Task.WhenAll(_nodes.Select(node => node.ExitAsync()));
        _group.Delete();
    }

    private static bool IsMember(TestNode node) => node.IsRunning && Cluster.Cluster.Get(node.System).State.Members.Count > 0;

    private bool SeesAll(TestNode node) =>
        Cluster.Cluster.Get(node.System).State.Members.Count(member => member.Status == Cluster.MemberStatus.Up) == _nodes.Count;
}
