using Akka.Actor;
using Akka.Consensus.Tests.Journal;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>State machines that misbehave, beside locks.</summary>
public sealed class BystanderSpec : TestBed
{
    [Fact(DisplayName = "While a command does not return, locks and a change of leader should work, and then it should count once")]
    public async Task A_blocked_state_machine_should_not_delay_locks()
    {
        var cluster = TestCluster.With(Registering<Blocked>("blocked"));
        try
        {
            await cluster.InitializeAsync();
            await UntilRunningAsync(cluster.Node(0), cluster.Node(1), cluster.Node(2));
            var (caller, bystander) = (cluster.Outsider(), cluster.Client());
            await using var held = await bystander.Get("held").AcquireAsync(Patience);
            var blocked = ReplicatedStateMachines.Get(caller).Get<int, int>("blocked");
            var command = blocked.ApplyAsync(1, Patience);
            await UntilAsync(() => Blocked.Entered.IsSet);

            await ConsensusMembers.Get(caller).TransferLeadershipAsync(TestCluster.IdOf((await cluster.LeaderAsync() + 1) % 3));
            await (await bystander.Get("other").AcquireAsync(Patience)).DisposeAsync();
            await (await ReplicatedLocks.Get(caller).Get("other").AcquireAsync(Patience)).DisposeAsync();
            Assert.False(command.IsCompleted);
            Blocked.Open.Set();

            Assert.Equal(1, await command);
            Assert.Equal(1, await blocked.QueryAsync(0, timeout: Patience));
            Assert.False(held.Lost.IsCancellationRequested);
        }
        finally
        {
            Blocked.Open.Set();
            await cluster.DisposeAsync();
        }
    }

    [Fact(DisplayName = "A state that cannot be saved should be reported, survive a restart from a snapshot, and be saved when it can")]
    public async Task A_state_that_cannot_be_saved_should_lose_nothing()
    {
        var settings = $"{Registering<Quotient>("quotient")}, snapshot-interval = 10, log-tail = 1, trim-interval = 1";
        await using (var voter = new SoleVoter(Folder, settings))
        {
            voter.Restarts.AreExpected = true;
            await UntilRunningAsync(voter.System);
            await Of(voter).ApplyAsync(0, Patience);
            await UntilAsync(() => voter.Consensus.View.Machines is [{ Condition: StateMachineCondition.NotSaved }]);
            for (var i = 0; i < 10; i++)
                await voter.LockOnceAsync();
            Assert.False((await ((ReplicatedLocks)ReplicatedLocks.Get(voter.System)).Client.StatusAsync(Patience, default)).CannotSnapshot);
        }

        await using var again = new SoleVoter(Folder, settings);
        again.Restarts.AreExpected = true;
        Assert.Equal("Infinity", await Of(again).ApplyAsync(4, Patience));
        await UntilAsync(() => again.Consensus.View.Machines is [{ Condition: StateMachineCondition.Running, Bytes: > 0, Backlog: 0 }]);

        static StateMachineClient<int, string> Of(SoleVoter voter) =>
            ReplicatedStateMachines.Get(voter.System).Get<int, string>("quotient");
    }

    [Fact(DisplayName = "A command for which no voter has the memory should fail when it is skipped, and the next one succeed")]
    public async Task A_command_should_not_halt_the_voters()
    {
        await using var voter = new SoleVoter(Folder, Registering<Allocator>("allocator"));
        voter.Restarts.AreExpected = true;
        await UntilRunningAsync(voter.System);
        var allocator = ReplicatedStateMachines.Get(voter.System).Get<int, int>("allocator");
        await allocator.ApplyAsync(2, Patience);
        var fatal = allocator.ApplyAsync(int.MaxValue, Patience);
        await UntilAsync(() => voter.Consensus.View.Machines is [{ StuckAt.Value: > 0 }]);

        await StateMachineAdmin.Get(voter.System).SkipAsync("allocator", voter.Consensus.View.Machines[0].StuckAt.Value);

        await Assert.ThrowsAsync<StateMachineException>(() => fatal);
        Assert.Equal(5, await allocator.ApplyAsync(3, Patience));
    }

    [Fact(DisplayName = "A command of a new version should be refused during a rolling deployment, and then mean the same on each voter")]
    [Trait("Tier", "long")]
    public async Task A_version_should_take_effect_when_all_voters_have_it()
    {
        var cluster = TestCluster.With($"{Registering<OldTill>("till")}, {TestCluster.QuickFailover}");
        try
        {
            await cluster.InitializeAsync();
            var machines = ReplicatedStateMachines.Get(cluster.Outsider("akka.consensus.client.session-ttl = 5m"));
            var (before, after) = (machines.Get<OldPay, long>("till"), machines.WithVersion(2).Get<Samples.Pay, long>("till"));
            for (var node = 0; node < 3; node++)
            {
                Assert.Equal(node + 1, await before.ApplyAsync(new OldPay(1), Patience));
                await Assert.ThrowsAsync<StateMachineException>(() => after.ApplyAsync(new Samples.Pay(100, 30), TimeSpan.FromSeconds(3)));
                await cluster.CrashAsync(node, $"{Registering<Samples.Till>("till")}, {TestCluster.QuickFailover}");
            }

            await UntilAsync(() => Consensus.Get(cluster.Node(0)).View.Machines is [{ VersionInEffect: 2 }]);
            Assert.Equal(73, await after.ApplyAsync(new Samples.Pay(100, 30), Patience));
            await cluster.UntilAppliedAsync(machines.Seen);
            foreach (var node in Enumerable.Range(0, 3).Select(i => new Core.NodeId(TestCluster.IdOf(i))))
            {
                var (sum, _) = await ((ReplicatedStateMachines)machines).QueryAsync("till", "{}"u8.ToArray(), node, Patience, default);
                Assert.Equal("73"u8, sum.Span);
            }
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    private static string Registering<T>(string name) => $"state-machines.{name} = \"{typeof(T).AssemblyQualifiedName}\"";

    private static Task UntilRunningAsync(params ActorSystem[] voters) =>
        UntilAsync(() => voters.All(voter => Consensus.Get(voter).View.Machines is [{ VersionInEffect: > 0, NewInstance: 0 }]));

    private sealed class Blocked() : ReplicatedStateMachine<int, int, int>(0)
    {
        public static ManualResetEventSlim Entered { get; } = new();

        public static ManualResetEventSlim Open { get; } = new();

        protected override (int, int) Apply(int state, int command)
        {
            Entered.Set();
            Open.Wait();
            return (state + command, state + command);
        }
    }

    /// <summary>Keeps one divided by its command, and answers what it had before. JSON does not keep a number in an object.</summary>
    private sealed class Quotient() : ReplicatedStateMachine<(double Finite, object? Other), int, string>((0, null))
    {
        protected override ((double Finite, object? Other) State, string Answer) Apply((double Finite, object? Other) state, int command) =>
            (command == 0 ? (0, double.PositiveInfinity) : (1.0 / command, null), $"{state.Other ?? state.Finite}");
    }

    private sealed class Allocator() : ReplicatedStateMachine<int, int, int>(0)
    {
        protected override (int, int) Apply(int state, int command) => (state + new long[command].Length, state + command);
    }

    private sealed record OldPay(long Amount);

    private sealed class OldTill() : ReplicatedStateMachine<long, OldPay, long>(0), IReplicatedStateMachine
    {
        public string Kind => typeof(Samples.Till).ToString();

        protected override (long, long) Apply(long state, OldPay command) => (state + command.Amount, state + command.Amount);
    }
}
