using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting.Schedules;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Partitions;
using Akka.Consensus.Telemetry;
using Akka.Consensus.Tests.Docs;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Telemetry;

/// <summary>The metrics that an operator would monitor.</summary>
[Collection(nameof(Recording))]
public sealed class TelemetrySpec
{
    private const string Group = "watched";

    [Fact(DisplayName = "A cluster and its clients should report metrics by group, node and outcome")]
    public async Task A_cluster_and_its_clients_should_tell_what_happens()
    {
        using var recording = new Recording(Group);
        await using var cluster = TestCluster.With($"group = {Group}");
        await cluster.InitializeAsync();
        var process = cluster.Outsider($"akka.consensus.group = {Group}");
        var locks = ReplicatedLocks.Get(process);

        var held = await locks.Get("telemetry").AcquireAsync(Patience);
        var other = await locks.Get("telemetry/other").AcquireAsync(Patience);
        Assert.Null(await locks.Get("telemetry").TryAcquireAsync());
        using var cancel = new CancellationTokenSource();
        var cancelled = locks.Get("telemetry").AcquireAsync(cancellationToken: cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);

        Assert.Equal(2, recording.Sum("akka.consensus.acquires", "outcome", "granted"));
        Assert.Equal(1, recording.Sum("akka.consensus.acquires", "outcome", "denied"));
        Assert.Equal(1, recording.Sum("akka.consensus.acquires", "outcome", "cancelled"));
        Assert.Equal(2, recording.Count("akka.consensus.acquire.duration", "outcome", "granted"));
        Assert.True(recording.Sum("akka.consensus.acquire.duration") > 0);
        Assert.Equal(3, recording.Sum("akka.consensus.acquires", "kind", "other"));
        Assert.True(recording.Count("akka.consensus.journal.write.duration", "role", "acceptor") > 0);
        Assert.True(recording.Sum("akka.consensus.leader.changes") >= 1);
        Assert.NotEqual(0, recording.Count("akka.consensus.sessions.lost"));
        Assert.NotEqual(0, recording.Count("akka.consensus.locks.lost", "reason", "revoked"));

        Assert.Equal([2d], recording.Ask("akka.consensus.locks.held"));
        var lost = Task.Delay(Patience, held.Lost); // unlike the state, the token changes after the loss is counted
        Assert.True(await locks.ForceReleaseAsync("telemetry", held.Token, "ops", Patience));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => lost);
        Assert.Equal(1, recording.Sum("akka.consensus.locks.lost", "reason", "revoked"));
        Assert.Equal([1d], recording.Ask("akka.consensus.locks.held"));
        await other.ReleaseAsync();
        Assert.Equal([0d], recording.Ask("akka.consensus.locks.held"));

        var leader = (await locks.GetStatusAsync(Patience)).Leader;
        Assert.Equal([1d], recording.Ask("akka.consensus.leader", "node", leader));
        Assert.Equal(1, recording.Ask("akka.consensus.leader").Sum());
        Assert.Equal(3, recording.Count("akka.consensus.leader"));
        Assert.True(recording.Ask("akka.consensus.log.applied", "node", leader).Single() > 0);
        Assert.Equal(3, recording.Ask("akka.consensus.log.lag").Count);
        await cluster.UntilAppliedAsync(locks.Seen);
        await CaughtUpAsync(recording);

        await locks.CloseAsync();
        Assert.Equal(0, recording.Sum("akka.consensus.sessions.lost"));
    }

    [Fact(DisplayName = "An acquire should be one activity with the lock name, outcome and token, and not stay current for the caller")]
    public async Task An_acquire_should_be_one_activity()
    {
        using var recording = new Recording(Group);
        await using var cluster = new TestCluster();
        await cluster.InitializeAsync();
        var locks = cluster.Client();

        await using var held = await locks.Get("traced").AcquireAsync(Patience);
        Assert.Null(Activity.Current);
        Assert.Null(await locks.Get("traced").TryAcquireAsync());

        var activities = recording.Activities("traced");
        Assert.Equal(["granted", "denied"], activities.Select(a => a.GetTagItem("lock.outcome")));
        Assert.Equal([held.Token.Value, null], activities.Select(a => a.GetTagItem("lock.token")));
        Assert.All(activities, a => Assert.Equal((ActivityStatusCode.Unset, "akka.consensus.acquire"), (a.Status, a.OperationName)));
    }

    [Fact(DisplayName = "A session that reaches no voter should be counted as lost, with its locks")]
    [Trait("Tier", "gate")]
    public async Task A_session_that_nobody_hears_should_count_as_lost()
    {
        using var recording = new Recording("cut");
        await using var cluster = TestCluster.With($"group = cut, {TestCluster.QuickFailover}");
        await cluster.InitializeAsync();
        var process = cluster.Outsider("akka.consensus { group = cut, client { session-ttl = 6s, request-timeout = 1s } }");
        var locks = ReplicatedLocks.Get(process);
        await using var held = await locks.Get("cut").AcquireAsync(Patience);

        for (var i = 0; i < 3; i++)
            await cluster.StopAsync(i);
        await LostAsync(held);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.Get("cut/other").AcquireAsync(TimeSpan.FromSeconds(1)));

        Assert.Equal(1, recording.Sum("akka.consensus.sessions.lost"));
        Assert.Equal(1, recording.Sum("akka.consensus.locks.lost", "reason", "session_ended"));
        Assert.Equal(1, recording.Sum("akka.consensus.acquires", "outcome", "unavailable"));
        Assert.Empty(recording.Ask("akka.consensus.leader"));
    }

    [Fact(DisplayName = "Requests that an overloaded leader refuses should be counted")]
    public async Task What_an_overloaded_leader_refuses_should_be_counted()
    {
        using var recording = new Recording("crowded");
        await using var cluster = TestCluster.With("group = crowded, max-pending = 8");
        await cluster.InitializeAsync();
        var locks = ReplicatedLocks.Get(cluster.Outsider("akka.consensus.group = crowded"));

        await Task.WhenAll(Enumerable.Range(0,
            50).Select(async i => await (await locks.Get($"{i}").AcquireAsync(Patience)).DisposeAsync()));

        Assert.True(recording.Sum("akka.consensus.requests.refused") > 0);
    }

    [Theory(DisplayName = "Each acquire failure should be recorded with its own outcome or that of its category")]
    [InlineData(nameof(AcquireFailure.Deadlock), "deadlock")]
    [InlineData(nameof(AcquireFailure.TimedOut), "timed_out")]
    [InlineData(nameof(AcquireFailure.Unavailable), "unavailable")]
    [InlineData(nameof(AcquireFailure.QueueTooLong), "overloaded")]
    [InlineData(nameof(AcquireFailure.TooManyHere), "too_many")]
    [InlineData(nameof(AcquireFailure.SessionLost), "session_lost")]
    [InlineData(nameof(AcquireFailure.Mismatch), "refused")]
    public async Task Every_failure_should_have_an_outcome(string reason, string outcome)
    {
        using var recording = new Recording(outcome);

        await AcquireMeasurement.MeasureAsync(new Acquire(outcome, Waits: true), outcome,
            () => Task.FromResult(AcquireResult.Failed(Enum.Parse<AcquireFailure>(reason))));

        Assert.Equal(1, recording.Sum("akka.consensus.acquires", "outcome", outcome));
        Assert.Equal(outcome, Assert.Single(recording.Activities(outcome)).GetTagItem("lock.outcome"));
    }

    [Fact(DisplayName = "Dropped messages and failed journal writes should be counted by role")]
    public void What_a_role_drops_should_be_counted()
    {
        using var recording = new Recording("roles");
        var settings = ConsensusSettings.Create(Configuration.ConfigurationFactory.ParseString("akka.consensus { group = roles, node-id = "
            + "n }")
            .WithFallback(Consensus.DefaultConfig()));
        var meter = new RoleMeter(settings, "acceptor");
        Assert.All(["journal.write.failures", "messages.dropped", "requests.refused", "leader.changes"],
            name => Assert.Equal((1, 0d), (recording.Count($"akka.consensus.{name}"), recording.Sum($"akka.consensus.{name}"))));

        meter.Dropped();
        meter.WriteFailed();
        meter.Written(RoleMeter.BeginWrite());

        Assert.Equal(1, recording.Sum("akka.consensus.messages.dropped", "role", "acceptor"));
        Assert.Equal(1, recording.Sum("akka.consensus.journal.write.failures", "node", "n"));
        Assert.Equal(1, recording.Count("akka.consensus.journal.write.duration", "role", "acceptor"));
    }

    [Fact(DisplayName = "The lag should be the number of entries that are chosen and not applied")]
    public void The_lag_should_be_what_is_not_applied()
    {
        using var recording = new Recording("lagging");
        var settings = ConsensusSettings.Create(
            Configuration.ConfigurationFactory.ParseString("akka.consensus.group = lagging").WithFallback(Consensus.DefaultConfig()));
        var view = new NodeView(settings) { Committed = 7, Applied = 4 };

        NodeInstruments.Started(view);
        var lag = recording.Ask("akka.consensus.log.lag");
        NodeInstruments.Stopped(view);

        Assert.Equal([3d], lag);
    }

    [Theory]
    [InlineData("size", 10, 0)]
    [InlineData("limit", 20, 0)]
    [InlineData("backlog", 30, 0)]
    [InlineData("lag", 0.25, 0)]
    [InlineData("problem", 0, 1)]
    public void Each_state_machine_should_have_its_gauges(string gauge, double ofRunning, double ofMissing)
    {
        using var recording = new Recording("machines");
        var settings = ConsensusSettings.Create(
            Configuration.ConfigurationFactory.ParseString("akka.consensus.group = machines").WithFallback(Consensus.DefaultConfig()));
        var load = new Core.MachineLoad { Lag = TimeSpan.FromMilliseconds(250) };
        var view = new NodeView(settings)
        {
            Machines =
            [
                new(settings.NodeId, "running", StateMachineCondition.Running) { Bytes = 10, Limit = 20, Backlog = 30, Load = load },
                new(settings.NodeId, "missing", StateMachineCondition.Missing) { Problem = "register it" },
            ],
        };

        NodeInstruments.Started(view);
        var running = recording.Ask($"akka.consensus.state_machine.{gauge}", "state_machine", "running");
        var missing = recording.Ask($"akka.consensus.state_machine.{gauge}", "state_machine", "missing");
        NodeInstruments.Stopped(view);

        Assert.Equal([ofRunning, ofMissing], running.Concat(missing));
    }

    [Fact(DisplayName = "The manual should name every instrument, and none that does not exist")]
    public void The_manual_should_name_every_instrument()
    {
        RuntimeHelpers.RunClassConstructor(typeof(ClientInstruments).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(NodeInstruments).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(PartitionInstruments).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(ScheduleInstruments).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(SingletonInstruments).TypeHandle);
        RuntimeHelpers.RunClassConstructor(typeof(TransactionInstruments).TypeHandle);
        var instruments = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            // Another spec may have loaded a second copy of the library, whose meter has the same name.
            if (instrument.Meter == ConsensusTelemetry.Meter)
                instruments.Add(instrument.Name);
        };
        listener.Start();

        var rows = DocsSpec.Page("docs/reference/metrics.md").Split("\n## Metrics\n")[1].Split("\n## ")[0].Split('\n')
            .Where(l => l.StartsWith("| `akka", StringComparison.Ordinal));

        Assert.Equal(instruments.Order(StringComparer.Ordinal), rows.Select(r => r.Split('`')[1]).Order(StringComparer.Ordinal));
    }

    /// <summary>Waits until every voter has applied all that it knows to be chosen.</summary>
    private static Task CaughtUpAsync(Recording recording) =>
        UntilAsync(() => recording.Ask("akka.consensus.log.lag").TrueForAll(lag => lag == 0));

    private static async Task LostAsync(LockHandle held)
    {
        using var patience = new CancellationTokenSource(Patience);
        await foreach (var state in held.StatesAsync(patience.Token))
        {
            if (state == LockState.Lost)
                return;
        }

        Assert.Fail("the lock was given back");
    }
}
