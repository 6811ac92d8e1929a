using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Remote;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>
/// Three voters in this process, each with its own ActorSystem, port, and journal on disk; and a client outside the cluster. If a test
/// has injected a fault, disposal ends the fault and checks that each voter votes.
/// </summary>
public sealed class TestCluster : IAsyncLifetime
{
    /// <summary>
    /// Settings under <c>akka</c> that let a session, and a call without a timeout, outlast a stall and an election. A test that expects a
    /// timeout sets its own.
    /// </summary>
    public const string LongTimeouts = "consensus.client.request-timeout = 30s, consensus.client.session-ttl = 60s, "
        + "coordination.lease.consensus.lease-operation-timeout = 30s";

    /// <summary>
    /// A setting under <c>akka.consensus</c> for tests that stop or cut off voters. In the others, a busy machine must not depose a leader.
    /// </summary>
    public const string QuickFailover = "election-timeout = 1s";

    // Members have the key and outside processes do not, as in a cluster that `up` starts.
    private const string Key = "group-key = \"what only members know\"";

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly List<int> _ports;
    private readonly Dictionary<int, ActorSystem> _nodes = [];
    private readonly Dictionary<int, RestartWatch> _restarts = [];
    private readonly HashSet<int> _lost = [];
    private readonly HashSet<ActorSystem> _throttled = [];
    private readonly List<ActorSystem> _clients = [];
    private readonly string _settings;
    private readonly string _membership;
    private readonly string _adapters;
    private readonly Config _further;
    private readonly int _founders;
    private bool _hasFaults;

    public TestCluster()
        : this("")
    {
    }

    private TestCluster(string settings, string membership = "", string adapters = "", int voters = 3, Config? further = null)
    {
        _ports = [.. Enumerable.Range(FreePorts.Take(voters), voters)];
        _founders = voters;
        _settings = settings;
        _membership = membership;
        _adapters = adapters;
        _further = further ?? Config.Empty;
        for (var i = 0; i < voters; i++)
            Start(i, settings);
    }

    /// <summary>Waits until the first election is over. It may have several candidates, and the first leader may be replaced.</summary>
    public Task InitializeAsync() => AgreedBallotAsync();

    /// <summary>Waits until all nodes agree on the leader.</summary>
    internal async Task<Ballot> AgreedBallotAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            if ((await Task.WhenAll(_nodes.Values.Select(LeaderOfAsync))).Distinct().ToList() is [{ } agreed])
                return agreed;
            await Task.Delay(50, patience.Token);
        }
    }

    /// <summary>The index of the node that leads.</summary>
    public async Task<int> LeaderAsync() => IndexOf((await AgreedBallotAsync()).Node.Value);

    /// <summary>
    /// Waits until every running node has applied the log up to a causal token. A caller has its answer before the followers know of it.
    /// </summary>
    public Task UntilAppliedAsync(CausalToken seen) =>
        UntilAsync(() => _nodes.Values.All(n => n.WhenTerminated.IsCompleted || Consensus.Get(n).View.Applied >= seen.Index.Value));

    private static async Task<Ballot?> LeaderOfAsync(ActorSystem node)
    {
        var (name, secret) = ClientName.New();
        var query = new Packet(RoleAddress.Client(name), new StatusQuery(name, 1) { Secret = secret });
        try
        {
            var gateway = node.ActorSelection(Peers.GatewayOf(Consensus.Get(node).Settings.Group));
            var answer = await gateway.Ask<Packet>(query, TimeSpan.FromMilliseconds(500));
            return answer.Message is StatusAnswer(_, _, var leader, true, _) ? leader : null;
        }
        catch (AskTimeoutException)
        {
            return null; // its roles have not started yet
        }
    }

    /// <summary>A cluster with additional settings under <c>akka.consensus</c>, under <c>akka.cluster</c>, and elsewhere.</summary>
    public static TestCluster With(string settings, string membership = "", int voters = 3, Config? further = null) =>
        new(settings, membership, voters: voters, further: further);

    /// <summary>
    /// A cluster with additional settings under <c>akka.consensus</c>. Akka.Remote's throttle can cut off any of its processes.
    /// </summary>
    public static TestCluster ThatCanBeCut(string settings = "") => new(settings, adapters: "trttl");

    /// <summary>
    /// Settings under <c>akka.cluster</c> that make members join and leave immediately. With Akka's defaults, which suit large clusters,
    /// that takes seconds.
    /// </summary>
    public const string Swift = "gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 50ms";

    /// <summary>The id of a node.</summary>
    public static string IdOf(int index) => $"node-{index + 1}";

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
    public string ContactOf(int index) => $"{Scheme}://consensus@127.0.0.1:{_ports[index]}";

    /// <summary>Cuts a process off from all nodes, or heals the cut. Works only in a cluster <see cref="ThatCanBeCut"/>.</summary>
    public async Task SetThrottleAsync(ActorSystem process, ThrottleTransportAdapter.Direction direction, ThrottleMode mode)
    {
        var transport = ProviderOf(process).Transport;
        _hasFaults = true;
        _throttled.Add(process);
        foreach (var node in _nodes.Values)
            Assert.True(await transport.ManagementCommand(new SetThrottle(ProviderOf(node).DefaultAddress, direction, mode)));
    }

    private static IRemoteActorRefProvider ProviderOf(ActorSystem process) =>
        (IRemoteActorRefProvider)((ExtendedActorSystem)process).Provider;

    private string Seeds => string.Join(", ", Enumerable.Range(0, _ports.Count).Select(i => $"\"{ContactOf(i)}\""));

    private string Scheme => _adapters.Length == 0 ? "akka.tcp" : $"akka.{_adapters}.tcp";

    private string Remote(int port) => $$"""
        {
          retry-gate-closed-for = 200ms
          dot-netty.tcp { hostname = "127.0.0.1", port = {{port}}, applied-adapters = [{{_adapters}}] }
        }
        """;

    /// <summary>The folder of a node.</summary>
    public string DataOf(int index) => Path.Combine(_folder, IdOf(index));

    private void Start(int index, string settings)
    {
        var (id, joins) = (IdOf(index), index >= _founders);
        var system = ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              {{LongTimeouts}}
              actor.provider = cluster
              remote {{Remote(_ports[index])}}
              cluster {
                roles = ["consensus", "consensus-node.{{id}}"{{(joins ? ", \"consensus-group.default\"" : "")}}]
                seed-nodes = [{{Seeds}}]
                seed-node-timeout = 1s
                retry-unsuccessful-join-after = 1s
                log-info = off
                downing-provider-class = ""
                {{Swift}}
                {{_membership}}
              }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              consensus { node-id = {{id}}, members = [{{string.Join(", ", Enumerable.Range(0, _founders).Select(IdOf))}}] }
              consensus { join = {{(joins ? "on" : "off")}}, election-timeout = 5s }
              consensus { data-dir = "{{DataOf(index)}}", {{RestartWatch.Patient}}, {{Key}}, {{settings}} }
            }
            """).WithFallback(_further).WithFallback(Consensus.ThreadsConfig()));
        _restarts[index] = new RestartWatch(system);
        Consensus.Get(system);
        _nodes[index] = system;
    }

    /// <summary>Starts a further node, which waits to be added to the group.</summary>
    /// <returns>Its index.</returns>
    public int StartSpare()
    {
        _ports.Add(FreePorts.Take(1));
        Start(_ports.Count - 1, _settings);
        return _ports.Count - 1;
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
        await AbortAsync(_nodes[index]);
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
    public ActorSystem Outsider(string config = "", bool hasThreadsOfItsOwn = true)
    {
        var system = ActorSystem.Create("client", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              {{LongTimeouts}}
              actor.provider = remote
              remote {{Remote(port: 0)}}
              consensus.client.contact-points = [{{Seeds}}]
            }
            {{config}}
            """).WithFallback(hasThreadsOfItsOwn ? Consensus.ThreadsConfig() : Config.Empty));
        _clients.Add(system);
        return system;
    }

    /// <summary>A new process that joins the cluster and does not vote, with further configuration.</summary>
    public ActorSystem Member(string config = "")
    {
        var system = ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              {{LongTimeouts}}
              actor.provider = cluster
              remote {{Remote(port: 0)}}
              cluster { seed-nodes = [{{Seeds}}], log-info = off, downing-provider-class = "", {{Swift}} }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              consensus.{{Key}}
            }
            {{config}}
            """).WithFallback(Consensus.ThreadsConfig()));
        _clients.Add(system);
        return system;
    }

    public async Task DisposeAsync()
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
            // Leaving the cluster in order takes seconds.
            await Task.WhenAll(_clients.Concat(_nodes.Values).Select(AbortAsync));
            Directory.Delete(_folder, recursive: true);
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

    private static Task AbortAsync(ActorSystem system)
    {
        ((ExtendedActorSystem)system).Abort();
        return system.WhenTerminated;
    }
}
