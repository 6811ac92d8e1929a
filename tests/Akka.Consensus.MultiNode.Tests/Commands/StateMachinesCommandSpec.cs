using System.Text.Json;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>akka-consensus state-machines</c>, and what other commands say about them. The only voter runs in this process.</summary>
[Trait("Tier", "gate")]
public sealed class StateMachinesCommandSpec : IAsyncLifetime
{
    private const string Map = "akka.consensus.maps/prices";
    private const byte Hangs = 1;
    private const byte Grows = 2;

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
    private readonly string _contact = $"akka.tcp://consensus@127.0.0.1:{FreePorts.Take(1)}";
    private readonly TaskCompletionSource _ended = new();
    private ActorSystem? _voter;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _ended.SetResult();
        await StopAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_state_machine_that_is_no_longer_registered_should_fail_health_until_it_is_retired()
    {
        await (await StartAsync("prices")).ApplyAsync("prices", default, Patience);
        await StopAsync();
        await StartAsync();
        await UntilSeenAsync(m => m.Problem is not null);

        var ended = await Task.WhenAll(RunAsync("state-machines"), RunAsync("cluster show"), RunAsync("state-machines retire prices"));

        AssertSays(ended[0], 0, "(?s)prices +node-1 +missing .*Problem on node-1: .*state-machines retire prices");
        AssertSays(ended[1], 0, "State machines with problems: prices");
        AssertSays(await RunAsync("health", timeout: "12s"), 1, "serves locks.*state-machines retire prices");
        AssertSays(ended[2], 64, "Use --force");
        AssertSays(await RunAsync("state-machines retire prices --force"), 0, "'prices' is retired");
        AssertSays(await RunAsync("health"), 0, "node-1 votes");
    }

    [Fact]
    public async Task A_map_that_nothing_declares_should_be_written_listed_and_retired()
    {
        await StartAsync();

        AssertSays(await RunAsync("map put prices tea 3"), 0, "^1");
        await UntilSeenAsync(m => m is { Name: Map, Condition: StateMachineCondition.Running });
        AssertSays(await RunAsync("state-machines retire prices --force"), 0, $"'{Map}' is retired. The map is empty");
        AssertSays(await RunAsync("map get prices tea"), 1, "tea is absent");
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_command_that_returns_on_no_voter_should_be_skipped_by_the_operator()
    {
        var machines = await StartAsync("orders");
        await UntilAsync(() => Consensus.Get(_voter!).View.Machines is [{ NewInstance: 0 }]);
        var hanging = machines.ApplyAsync("orders", new[] { Hangs }, Patience);
        var advice = Regex.Match((await UntilSeenAsync(m => m.Problem is not null)).Problem!, @"state-machines skip orders \d+");

        AssertSays(await RunAsync(advice.Value), 0, "counts as failed");

        await Assert.ThrowsAsync<StateMachineException>(() => hanging);
        AssertSays(await RunAsync("state-machines skip orders 0"), 64, "log index");
        AssertSays(await RunAsync("state-machines skip orders 1"), 1, "No member is stuck at log index 1");
        await machines.ApplyAsync("orders", default, Patience);
        AssertSays(await RunAsync("state-machines repair orders --from node-9"), 1, "node-9 is not a member");
        AssertSays(await RunAsync("state-machines repair orders --from node-1"), 0, "The voters agree on the state of 'orders'");
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_state_machine_near_its_limit_should_get_a_warning_from_health()
    {
        await (await StartAsync("orders")).ApplyAsync("orders", new[] { Grows }, Patience);
        await UntilSeenAsync(m => m.Bytes > 0);

        var (health, list) = (await RunAsync("health --json"), await RunAsync("state-machines --json"));

        AssertSays(health, 0, "state machine 'orders' uses");
        Assert.Single(JsonElement.Parse(health.Output).GetProperty("nodes")[0].GetProperty("warnings").EnumerateArray());
        AssertSays(list, 0, """{"name":"orders","node":"node-1","condition":"running","problem":null,"bytes":110000000,""");
    }

    [Theory]
    [InlineData("prices", Map, Map)]
    [InlineData(Map, Map, Map)]
    [InlineData("prices", "prices", Map, "prices")]
    [InlineData("other", "other", Map)]
    public void A_plain_name_should_mean_a_map_unless_a_state_machine_has_it(string given, string meant, params string[] names) =>
        Assert.Equal(meant, StateMachinesCommand.Resolve(given, Status([.. names.Select(name => new StateMachineStatus(name, "a", 0))])));

    [Fact]
    public void The_table_should_be_printable_and_name_each_problem_once()
    {
        var failed = new StateMachineStatus("x\u001b", "a", StateMachineCondition.NotSaved) { Problem = "a\nb", Bytes = 8, Version = 2 };
        using var text = new StringWriter();

        new LineWriter(text).Lines(Inspection.GroupLines.OfStateMachines(Status(failed, failed with { Node = "b" })));

        Assert.Equal("""
            NAME  NODE  CONDITION  BYTES  LIMIT  VERSION  IN-EFFECT
            x?    a     not-saved  8      -      2        -
            x?    b     not-saved  8      -      2        -
            Count: 1 state machines, as a knows them
            No report from: c
            Problem on a, b: a?b
            """.Replace('?', '\uFFFD'), text.ToString().TrimEnd());
    }

    private static GroupStatus Status(params StateMachineStatus[] machines) =>
        new("default", "a", null, "a", [.. "abc".Select(id => new MemberStatus($"{id}", null, true, true, "follower"))])
        {
            StateMachines = machines,
        };

    private static void AssertSays(Ended ended, int exitCode, string pattern) =>
        Assert.True(ended.ExitCode == exitCode && Regex.IsMatch(ended.Output + ended.Error, pattern), ended.ToString());

    private Task<Ended> RunAsync(string arguments, string timeout = "2m") =>
        Tool.RunAsync(arguments.Split(' '), _folder, _contact, timeout);

    /// <summary>Starts the voter, and waits until its state machines run as they do in format 3.</summary>
    private async Task<IReplicatedStateMachines> StartAsync(params string[] names)
    {
        var config = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Address.Parse(_contact).Port}} }
              cluster { seed-nodes = ["{{_contact}}"], roles = [consensus, "consensus-node.node-1"] }
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(Path.Combine(_folder, "node-1"))}} }
              consensus.client { request-timeout = 60s, session-ttl = 60s }
            }
            """).WithFallback(Consensus.ThreadsConfig());
        var machines = new StateMachineSetup(
            names.ToDictionary(name => name, _ => (Func<IReplicatedStateMachine>)(() => new Troubled(_ended.Task))));
        _voter = ActorSystem.Create("consensus", ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config), machines));
        if (names.Length > 0)
            await UntilSeenAsync(m => m.VersionInEffect > 0);
        return ReplicatedStateMachines.Get(_voter);
    }

    private Task StopAsync() => _voter is null ? Task.CompletedTask : LocalGroup.AbortAsync(_voter);

    private async Task<StateMachineStatus> UntilSeenAsync(Predicate<StateMachineStatus> isSo)
    {
        StateMachineStatus? seen = null;
        await UntilAsync(async () =>
        {
            seen = (await ReplicatedLocks.Get(_voter!).GetStatusAsync()).StateMachines.SingleOrDefault();
            return seen is not null && isSo(seen);
        }, () => $"{seen}");
        return seen!;
    }

    /// <summary>One command does not return before the test ends, and one makes the state larger than 80 % of its limit.</summary>
    private sealed class Troubled(Task ended) : IReplicatedStateMachine
    {
        private int _size;

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
        {
            if (command.Span is [Hangs])
                ended.Wait();
            _size = command.Span is [Grows] ? 110_000_000 : _size;
            return default;
        }

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public ReadOnlyMemory<byte> Save() => new byte[_size];

        public void Restore(ReadOnlyMemory<byte> saved) => _size = saved.Length;
    }
}
