using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Remote;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>
/// Three voters in this process, each with its own ActorSystem, port, and journal on disk; and a client outside the cluster.
/// </summary>
public sealed class TestCluster : IAsyncLifetime
{
    /// <summary>
    /// Settings under <c>akka</c> that let a session, and a call without a timeout, outlast a stall and an election. A test that expects a
    /// timeout sets its own.
    /// </summary>
    public const string LongTimeouts = "consensus.client.request-timeout = 30s, consensus.client.session-ttl = 60s, "
        + "coordination.lease.consensus.lease-operation-timeout = 30s";

    // Members have the key and outside processes do not, as in a cluster that `up` starts.
    private const string Key = "group-key = \"what only members know\"";

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly int[] _ports;
    private readonly ActorSystem[] _nodes;
    private readonly RestartWatch[] _restarts;
    private readonly List<ActorSystem> _clients = [];
    private readonly string _settings;
    private readonly string _membership;
    private readonly string _adapters;
    private readonly Config _further;

    public TestCluster()
        : this("")
    {
    }

    private TestCluster(string settings, string membership = "", string adapters = "", int voters = 3, Config? further = null)
    {
        _ports = [.. Enumerable.Range(FreePorts.Take(voters), voters)];
        (_nodes, _restarts) = (new ActorSystem[voters], new RestartWatch[voters]);
        _settings = settings;
        _membership = membership;
        _adapters = adapters;
        _further = further ?? Config.Empty;
        for (var i = 0; i < _nodes.Length; i++)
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
            if ((await Task.WhenAll(_nodes.Select(LeaderOfAsync))).Distinct().ToList() is [{ } agreed])
                return agreed;
            await Task.Delay(50, patience.Token);
        }
    }

    /// <summary>
    /// Waits until one node has applied the log up to a causal token. An ordinary read may be answered by any other node.
    /// </summary>
    public async Task UntilAppliedAsync(int index, CausalToken seen)
    {
        var locks = (ReplicatedLocks)ReplicatedLocks.Get(_nodes[index]);
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            var answer = await locks.Client.AskAsync<LockQueryAnswer>(id => new LockQuery(default, id, "any", "", IsLinearizable: false),
                Consistency.Eventual, Patience, patience.Token, new NodeId($"node-{index + 1}"));
            if (answer.Applied >= seen.Index)
                return;
            await Task.Delay(20, patience.Token);
        }
    }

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

    /// <summary>The ActorSystem of a node.</summary>
    public ActorSystem Node(int index) => _nodes[index];

    /// <inheritdoc cref="Voting.EachVoterVotesAsync"/>
    public Task EachVoterVotesAsync() => Voting.EachVoterVotesAsync(Outsider());

    /// <summary>Lets the roles of every node fail without failing the test.</summary>
    public void ExpectFailingRoles() => Array.ForEach(_restarts, restarts => restarts.AreExpected = true);

    /// <summary>The contact point of one node.</summary>
    public string ContactOf(int index) => $"{Scheme}://consensus@127.0.0.1:{_ports[index]}";

    /// <summary>Cuts a process off from all nodes, or heals the cut. Works only in a cluster <see cref="ThatCanBeCut"/>.</summary>
    public async Task SetThrottleAsync(ActorSystem process, ThrottleTransportAdapter.Direction direction, ThrottleMode mode)
    {
        var transport = ProviderOf(process).Transport;
        foreach (var node in _nodes)
            Assert.True(await transport.ManagementCommand(new SetThrottle(ProviderOf(node).DefaultAddress, direction, mode)));
    }

    private static IRemoteActorRefProvider ProviderOf(ActorSystem process) =>
        (IRemoteActorRefProvider)((ExtendedActorSystem)process).Provider;

    private string Seeds => string.Join(", ", Enumerable.Range(0, _ports.Length).Select(i => $"\"{ContactOf(i)}\""));

    private string Scheme => _adapters.Length == 0 ? "akka.tcp" : $"akka.{_adapters}.tcp";

    private string Remote(int port) => $$"""
        {
          retry-gate-closed-for = 200ms
          dot-netty.tcp { hostname = "127.0.0.1", port = {{port}}, applied-adapters = [{{_adapters}}] }
        }
        """;

    /// <summary>The folder of a node.</summary>
    public string DataOf(int index) => Path.Combine(_folder, $"node-{index + 1}");

    private void Start(int index, string settings)
    {
        var id = $"node-{index + 1}";
        var system = ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              {{LongTimeouts}}
              actor.provider = cluster
              remote {{Remote(_ports[index])}}
              cluster {
                roles = ["consensus", "consensus-node.{{id}}"]
                seed-nodes = [{{Seeds}}]
                seed-node-timeout = 1s
                retry-unsuccessful-join-after = 1s
                log-info = off
                downing-provider-class = ""
                {{Swift}}
                {{_membership}}
              }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              consensus { node-id = {{id}}, members = [{{string.Join(", ", _ports.Select((_, i) => $"node-{i + 1}"))}}] }
              consensus { data-dir = "{{DataOf(index)}}", {{RestartWatch.Patient}}, {{Key}}, {{settings}} }
            }
            """).WithFallback(_further).WithFallback(Consensus.ThreadsConfig()));
        _restarts[index] = new RestartWatch(system);
        Consensus.Get(system);
        _nodes[index] = system;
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
        ((ExtendedActorSystem)_nodes[index]).Abort();
        await _nodes[index].WhenTerminated;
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
        await Task.WhenAll(_clients.Select(c => c.Terminate()));
        await Task.WhenAll(_nodes.Select(n => n.Terminate()));
        Directory.Delete(_folder, recursive: true);
        foreach (var restarts in _restarts)
            restarts.AssertNone();
    }
}
