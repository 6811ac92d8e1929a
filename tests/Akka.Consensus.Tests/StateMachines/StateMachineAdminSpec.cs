using Akka.Actor;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using static Akka.Consensus.StateMachineCondition;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>An operator sees the problems of state machines, and ends them. Each test has a state machine of its own.</summary>
public sealed class StateMachineAdminSpec(StateMachineAdminSpec.Voters voters) : IClassFixture<StateMachineAdminSpec.Voters>
{
    private const string Secret = "operator-secret = \"what only operators know\"";

    private readonly StateMachineAdmin _admin = StateMachineAdmin.Get(voters.Operator);
    private readonly IReplicatedStateMachines _machines = ReplicatedStateMachines.Get(voters.Operator);

    [Fact]
    public async Task A_voter_that_differs_should_be_unhealthy_and_give_no_backup_until_it_is_repaired()
    {
        await UntilAllAsync("odd", Running);
        await _machines.ApplyAsync("odd", Counter.Write(Fickle.OneDiffers), Patience);
        var all = await UntilSeenAsync("odd", found => found.Count(m => m.Condition == Differs) == 1);
        var odd = all.FindIndex(m => m.Condition == Differs);
        Assert.Contains("state-machines repair odd", all[odd].Problem, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(odd));

        var (client, source) = (new OperatorClient(Requests.Get(voters.Operator), Patience), new Core.NodeId(TestCluster.IdOf(odd)));
        await Assert.ThrowsAsync<OperationRefusedException>(() => client.AskAsync<BackupChunk>(Core.RoleAddress.Learner(source),
            (id, number) => new FetchBackup(id, number, source, default, new(default, 0)), default));
        var backup = await BackupReader.TakeAsync(client, _ => { }, default);
        Assert.Equal(0, Counter.Read(StateMachineTable.FindCopy(backup.Snapshot, "odd")!.Saved!.Join()));

        Assert.True(await _admin.RepairAsync("odd", timeout: Patience));

        await UntilAsync(async () => await CheckAsync(odd) == HealthStatus.Healthy);
        Assert.Equal(0, Counter.Read(await _machines.QueryAsync("odd", default)));
    }

    [Fact]
    public async Task A_dispute_should_be_degraded_until_the_operator_names_the_voter_to_trust()
    {
        await UntilAllAsync("split", Running);
        await _machines.ApplyAsync("split", Counter.Write(Fickle.AllDiffer), Patience);
        await UntilAllAsync("split", Disputed);
        await UntilAsync(async () => await CheckAsync(0) == HealthStatus.Degraded);
        var refused = await Assert.ThrowsAsync<OperationRefusedException>(() => _admin.RepairAsync("split"));
        Assert.Contains("--from", refused.Message, StringComparison.Ordinal);

        Assert.True(await _admin.RepairAsync("split", "node-2", Patience));

        await UntilAllAsync("split", Running);
    }

    [Fact]
    public async Task A_retired_state_machine_should_answer_nobody()
    {
        await _machines.ApplyAsync("old", Counter.Write(5), Patience);
        var running = await UntilSeenAsync("old", found => found.TrueForAll(m => m.Bytes > 0));
        var expected = new StateMachineStatus("old", "node-1", Running) { Bytes = 8, Limit = 128 << 20, Version = 1, VersionInEffect = 1 };
        Assert.Equal(expected, running[0]);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => StateMachineAdmin.Get(voters.Cluster.Outsider()).RetireAsync("old"));

        await _admin.RetireAsync("old");
        await _admin.RetireAsync("old");

        await UntilAllAsync("old", Retired);
        await Assert.ThrowsAsync<StateMachineException>(() => _machines.QueryAsync("old", default));
    }

    [Fact]
    public async Task Wrong_requests_should_be_refused()
    {
        await UntilAllAsync("odd", Running);

        await Assert.ThrowsAsync<OperationRefusedException>(() => _admin.RetireAsync("unknown"));
        await Assert.ThrowsAsync<OperationRefusedException>(() => _admin.SkipAsync("odd", 1));
        await Assert.ThrowsAsync<OperationRefusedException>(() => _admin.RepairAsync("odd", "node-9"));
        await Assert.ThrowsAsync<ArgumentException>(() => _admin.RetireAsync(""));
        await Assert.ThrowsAsync<ArgumentException>(() => _admin.RepairAsync("odd", ""));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _admin.SkipAsync("odd", 0));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _admin.SkipAsync("odd", long.MaxValue));
    }

    private async Task<HealthStatus> CheckAsync(int node) =>
        (await new QuorumHealthCheck(Patience).CheckHealthAsync(new AkkaHealthCheckContext(voters.Cluster.Node(node)))).Status;

    private Task<List<StateMachineStatus>> UntilAllAsync(string name, StateMachineCondition condition) =>
        UntilSeenAsync(name, found => found.TrueForAll(m => m.Condition == condition));

    private async Task<List<StateMachineStatus>> UntilSeenAsync(string name, Predicate<List<StateMachineStatus>> isSo)
    {
        List<StateMachineStatus> found = [];
        await UntilAsync(async () =>
        {
            found = [.. (await ReplicatedLocks.Get(voters.Operator).GetStatusAsync()).StateMachines.Where(m => m.Name == name)];
            return found.Count == 3 && isSo(found);
        }, () => string.Join('\n', found));
        return found;
    }

    /// <summary>The cluster, and a client that has the operator secret.</summary>
    public sealed class Voters : IAsyncLifetime
    {
        private static readonly string Type = $"\"{typeof(Fickle).FullName}, Akka.Consensus.Tests\"";

        public Voters() => Operator = Cluster.Outsider($"akka.consensus.{Secret}");

        // The voters compare their states at most once in an election timeout.
        public TestCluster Cluster { get; } =
            TestCluster.With($"{TestCluster.QuickFailover}, {Secret}, state-machines {{ odd = {Type}, split = {Type}, old = {Type} }}");

        public ActorSystem Operator { get; }

        public async Task InitializeAsync()
        {
            await Cluster.InitializeAsync();

            // A state that differs is logged as an error of its role.
            Cluster.ExpectFailingRoles();
        }

        public Task DisposeAsync() => Cluster.DisposeAsync();
    }

    /// <summary>Keeps the last command, except for two commands whose effect depends on the order in which the voters apply them.</summary>
    internal sealed class Fickle : IReplicatedStateMachine
    {
        public const long OneDiffers = -1;
        public const long AllDiffer = -2;

        private static readonly long[] Calls = [0, 0];

        private long _value;

        public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => Counter.Write(_value = Counter.Read(command) switch
        {
            OneDiffers => Interlocked.Increment(ref Calls[0]) == 3 ? 1 : 0,
            AllDiffer => Interlocked.Increment(ref Calls[1]),
            var value => value,
        });

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Save();

        public ReadOnlyMemory<byte> Save() => Counter.Write(_value);

        public void Restore(ReadOnlyMemory<byte> saved) => _value = Counter.Read(saved);
    }
}
