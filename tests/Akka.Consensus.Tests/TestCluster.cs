using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Transactions;
using Akka.Remote.Transport;

namespace Akka.Consensus.Tests;

/// <summary>
/// Three voters in this process, each with its own ActorSystem, port, and journal on disk; and a client outside the cluster. If a test
/// has injected a fault, disposal ends the fault and checks that each voter votes.
/// </summary>
public sealed class TestCluster : TestBed
{
    /// <summary>
    /// A setting under <c>akka.consensus</c> for tests that stop or cut off voters. In the others, a busy machine must not depose a leader.
    /// </summary>
    public const string QuickFailover = "election-timeout = 1s";

    // Members have the key and outside processes do not, as in a cluster that `up` starts.
    private const string Key = "group-key = \"what only members know\"";

    private readonly LocalGroup _group;
    private readonly Dictionary<int, ActorSystem> _nodes = [];
    private readonly Dictionary<int, RestartWatch> _restarts = [];
    private readonly HashSet<int> _lost = [];
    private readonly HashSet<ActorSystem> _throttled = [];
    private readonly string _settings;
    private readonly string _membership;
    private readonly Config _further;
    private readonly int _founders;
    private bool _hasFaults;

    public TestCluster()
        : this("")
    {
    }

    private TestCluster(string settings, string membership = "", bool canBeCut = false, int voters = 3, Config? further = null)
    {
        _group = new LocalGroup("consensus", voters, canBeCut);
        _founders = voters;
        _settings = settings;
        _membership = membership;
        _further = further ?? Config.Empty;
        for (var i = 0; i < voters; i++)
            Start(i, settings);
    }

    /// <summary>Waits for the group, and for Akka's cluster: without the first seed node, the others could not form it.</summary>
    public override async Task InitializeAsync()
    {
        await LocalGroup.UntilFoundedAsync(_nodes.Values);
        var addresses = _nodes.Values.Select(node => Cluster.Cluster.Get(node).SelfAddress).ToHashSet();
        await UntilAsync(() => _nodes.Values.All(node => addresses.IsSubsetOf(Consensus.Get(node).Peers.Members)));
    }

    /// <summary>Waits until all nodes agree on the leader.</summary>
    internal Task<Ballot> AgreedBallotAsync() => LocalGroup.AgreedBallotAsync(_nodes.Values, _nodes.Count);

    /// <summary>The index of the node that leads.</summary>
    public async Task<int> LeaderAsync() => IndexOf((await AgreedBallotAsync()).Node.Value);

    /// <summary>
    /// Waits until every running node has applied the log up to a causal token. A caller has its answer before the followers know of it.
    /// </summary>
    public Task UntilAppliedAsync(CausalToken seen) =>
        UntilAsync(() => _nodes.Values.All(n => n.WhenTerminated.IsCompleted || Consensus.Get(n).View.Applied >= seen.Index.Value));

    /// <summary>A cluster with additional settings under <c>akka.consensus</c>, under <c>akka.cluster</c>, and elsewhere.</summary>
    public static TestCluster With(string settings, string membership = "", int voters = 3, Config? further = null) =>
        new(settings, membership, voters: voters, further: further);

    /// <summary>
    /// A cluster with additional settings under <c>akka.consensus</c>. Akka.Remote's throttle can cut off any of its processes.
    /// </summary>
    public static TestCluster ThatCanBeCut(string settings = "") => new(settings, canBeCut: true);

    /// <inheritdoc cref="LocalGroup.Swift"/>
    public const string Swift = LocalGroup.Swift;

    /// <summary>The id of a node.</summary>
    public static string IdOf(int index) => LocalGroup.IdOf(index);

    private static int IndexOf(string id) => id[^1] - '1';

    /// <summary>The ActorSystem of a node.</summary>
    public ActorSystem Node(int index) => _nodes[index];

    /// <inheritdoc cref="Voting.EachVoterVotesAsync"/>
    public Task EachVoterVotesAsync()
    {
        var lost = _nodes.Keys.Where(i => _lost.Contains(i) || Consensus.Get(_nodes[i]).Failed.IsCompleted).ToList();
        return Voting.EachVoterVotesAsync(_nodes[_nodes.Keys.Except(lost).First()], [.. lost.Select(IdOf)]);
    }

    /// <summary>Lets the roles of every node fail without failing the test.</summary>
    public void ExpectFailingRoles()
    {
        _hasFaults = true;
        foreach (var restarts in _restarts.Values)
            restarts.AreExpected = true;
    }

    /// <summary>The contact point of one node.</summary>
    public string ContactOf(int index) => _group.ContactOf(index);

    /// <summary>Cuts a process off from all nodes, or heals the cut. Works only in a cluster <see cref="ThatCanBeCut"/>.</summary>
    public async Task SetThrottleAsync(ActorSystem process, ThrottleTransportAdapter.Direction direction, ThrottleMode mode)
    {
        _hasFaults = true;
        _throttled.Add(process);
        foreach (var index in _nodes.Keys)
            await _group.SetThrottleAsync(process, index, direction, mode);
    }

    /// <summary>The folder of a node.</summary>
    public string DataOf(int index) => _group.DataOf(index);

    private void Start(int index, string settings)
    {
        var (id, joins) = (IdOf(index), index >= _founders);
        var system = StartSystem("consensus", BaseConfig($$"""
            akka {
              remote {{_group.RemoteOf(index)}}
              cluster {
                roles = ["consensus", "consensus-node.{{id}}"{{(joins ? ", \"consensus-group.default\"" : "")}}]
                seed-nodes = [{{_group.Seeds}}]
                {{LocalGroup.Membership}}
                {{_membership}}
              }
              consensus { node-id = {{id}}, members = [{{string.Join(", ", Enumerable.Range(0, _founders).Select(IdOf))}}] }
              consensus { join = {{(joins ? "on" : "off")}}, election-timeout = 5s }
              consensus { data-dir = {{Quoted(DataOf(index))}}, {{Key}}, {{settings}} }
            }
            """).WithFallback(_further).WithFallback(Consensus.ThreadsConfig()), new TestKitSetup(movableJournal: () => null));
        _restarts[index] = new RestartWatch(system);
        Consensus.Get(system);
        _nodes[index] = system;
    }

    /// <summary>Starts a further node, which waits to be added to the group.</summary>
    /// <returns>Its index.</returns>
    public int StartSpare()
    {
        var index = _group.Add();
        Start(index, _settings);
        return index;
    }

    /// <summary>Stops a node and empties its folder. It is not expected to vote again.</summary>
    public async Task LoseAsync(int index)
    {
        await StopAsync(index);
        Directory.Delete(DataOf(index), recursive: true);
        _lost.Add(index);
    }

    /// <summary>Stops a node without notifying the others, and restarts it with its journal.</summary>
    /// <param name="index">The index of the node.</param>
    /// <param name="settings">Replaces the additional settings. If given, the node's roles are allowed to fail.</param>
    public async Task CrashAsync(int index, string? settings = null)
    {
        await StopAsync(index);
        StartAgain(index, settings);
    }

    /// <summary>Stops a node without notifying the others.</summary>
    public async Task StopAsync(int index)
    {
        // Errors that its roles log after this point are not test failures.
        _restarts[index].AssertNone();
        _hasFaults = true;
        await LocalGroup.AbortAsync(_nodes[index]);
    }

    /// <summary>Starts a node that was stopped, with its journal.</summary>
    /// <param name="index">The index of the node.</param>
    /// <param name="settings">Replaces the additional settings. If given, the node's roles are allowed to fail.</param>
    public void StartAgain(int index, string? settings = null)
    {
        Start(index, settings ?? _settings);
        _restarts[index].AreExpected = settings is not null;
    }

    /// <summary>The locks of a new process outside the cluster.</summary>
    public IReplicatedLocks Client(string settings = "") => ReplicatedLocks.Get(Outsider($"akka.consensus.client {{ {settings} }}"));

    /// <summary>A new process outside the cluster.</summary>
    /// <param name="config">Additional configuration.</param>
    /// <param name="hasThreadsOfItsOwn">Whether Akka uses dedicated threads instead of the .NET thread pool.</param>
    public ActorSystem Outsider(string config = "", bool hasThreadsOfItsOwn = true) => StartSystem("client", BaseConfig($$"""
        akka.remote {{_group.RemoteOf(null)}}
        akka { actor.provider = remote, consensus.client.contact-points = [{{_group.Seeds}}] }
        {{config}}
        """).WithFallback(hasThreadsOfItsOwn ? Consensus.ThreadsConfig() : Config.Empty));

    /// <summary>A new process that joins the cluster and does not vote, with further configuration.</summary>
    public ActorSystem Member(string config = "") => StartSystem("consensus", BaseConfig($$"""
        akka.remote {{_group.RemoteOf(null)}}
        akka { cluster.seed-nodes = [{{_group.Seeds}}], consensus.{{Key}} }
        {{config}}
        """).WithFallback(Consensus.ThreadsConfig()), new TestKitSetup(movableJournal: () => null));

    public override async Task DisposeAsync()
    {
        try
        {
            _hasFaults |= _nodes.Values.Any(n => n.WhenTerminated.IsCompleted || Consensus.Get(n).Failed.IsCompleted);
            if (_hasFaults && _nodes.Count > 1)
                await HealAsync();
            foreach (var restarts in _restarts.Values)
                restarts.AssertNone();
        }
        finally
        {
            await base.DisposeAsync();
            _group.Delete();
        }
    }

    private async Task HealAsync()
    {
        foreach (var process in _throttled.Where(p => !p.WhenTerminated.IsCompleted).ToList())
            await SetThrottleAsync(process, ThrottleTransportAdapter.Direction.Both, Unthrottled.Instance);
        foreach (var index in _nodes.Keys.Except(_lost).Where(i => _nodes[i].WhenTerminated.IsCompleted).ToList())
            StartAgain(index);
        await EachVoterVotesAsync();
    }
}
