using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Tests.Journal;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>How state machines are registered, and what happens to a voter that lacks one.</summary>
public sealed class RegistrationSpec : TestBed
{
    private static readonly string Counter = $"state-machines.counter = \"{typeof(Samples.Counter).AssemblyQualifiedName}\"";

    [Fact(DisplayName = "The manual's counter should count; a voter without it should serve locks, say what to do, and resume with it")]
    public async Task The_counter_should_count_as_long_as_it_is_registered()
    {
        await using (var voter = new SoleVoter(Folder, Counter))
        {
            await UntilAsync(() => voter.Consensus.View.Machines is [{ VersionInEffect: > 0 }]);
            Assert.Equal((1, 1), await Samples.CountAsync(voter.System, CancellationToken.None));
        }

        await using (var lacking = new SoleVoter(Folder, "client.request-timeout = 500ms"))
        {
            Assert.Matches("Register .*Counter as 'counter'", await lacking.Restarts.ExpectAsync());
            await lacking.LockOnceAsync();
            var refused = await Assert.ThrowsAsync<StateMachineException>(
                () => ReplicatedStateMachines.Get(lacking.System).Get<int, long>("counter").ApplyAsync(1, Patience));
            Assert.Contains("'counter' is unavailable", refused.Message, StringComparison.Ordinal);
        }

        await using (var voter = new SoleVoter(Folder, Counter))
        {
            await voter.LockOnceAsync();
            Assert.Equal((2, 2), await Samples.CountAsync(voter.System, CancellationToken.None));
        }
    }

    [Fact(DisplayName = "An unregistered state machine should be rejected by name, and oversized input at the call")]
    public async Task What_cannot_be_done_should_be_refused()
    {
        await using var voter = new SoleVoter(Folder, $"{Counter}, client.request-timeout = 500ms");
        await UntilAsync(() => voter.Consensus.View.Machines is [{ VersionInEffect: > 0 }]);
        var machines = ReplicatedStateMachines.Get(voter.System);

        var unknown = await Assert.ThrowsAsync<StateMachineException>(() => machines.ApplyAsync("Counter", default, Patience));
        var nonsense = await Assert.ThrowsAsync<StateMachineException>(
            () => machines.ApplyAsync("counter", "no number"u8.ToArray(), Patience));

        Assert.Contains("akka.consensus.state-machines", unknown.Message, StringComparison.Ordinal);
        Assert.Contains("threw", nonsense.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>("command", () => machines.ApplyAsync("counter", new byte[32 * 1024 + 1]));
        await Assert.ThrowsAsync<ArgumentException>("query", () => machines.QueryAsync("counter", new byte[32 * 1024 + 1]));
        await Assert.ThrowsAsync<ArgumentException>("name", () => machines.ApplyAsync("", default));
    }

    [Theory]
    [InlineData(typeof(Machine<Lossy, int, int>))]
    [InlineData(typeof(Machine<int, Lossy, int>))]
    [InlineData(typeof(Machine<int, int, Lossy>))]
    public void A_type_that_can_never_be_serialized_should_be_refused_at_the_start(Type machine)
    {
        var refused = Assert.Throws<ConsensusConfigurationException>(() => Register(machine));

        Assert.Matches("'till' cannot be used.*Lossy.Sum is lost", refused.Message);
    }

    [Theory]
    [InlineData(typeof(Machine<Dictionary<Serialization.DrawnValues.OrderId, object>, int, int>))]
    [InlineData(typeof(SelfSaving))]
    public void A_state_machine_that_may_work_should_start(Type machine) => Assert.Single(Register(machine));

    [Theory(DisplayName = "An invalid registration should be rejected when the voter starts")]
    [InlineData("Shop.Counter, Shop", "'Shop.Counter, Shop'")]
    [InlineData("System.Object", "cannot be created")]
    public void A_registration_that_cannot_be_used_should_be_refused(string type, string why)
    {
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(
            $"akka.consensus.state-machines.counter = \"{type}\""));

        var refused = Assert.Throws<ConsensusConfigurationException>(() => Consensus.Get(system));

        Assert.Contains("akka.consensus.state-machines.counter ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(why, refused.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<object> Register(Type machine) => StateMachineSetup.RegisteredBy(
        ConfigurationFactory.ParseString($"akka.consensus.state-machines.till = \"{machine.AssemblyQualifiedName}\"")
            .WithFallback(Consensus.DefaultConfig()), setup: null, openMark: (_, _) => null);

    public sealed class Lossy
    {
        public long Sum { get; internal set; }
    }

    public class Machine<TState, TCommand, TAnswer>() : ReplicatedStateMachine<TState, TCommand, TAnswer>(default!), IReplicatedStateMachine
    {
        public string Kind => "till";

        protected override (TState, TAnswer) Apply(TState state, TCommand command) => (state, default!);
    }

    public sealed class SelfSaving : Machine<Lossy, int, int>, IReplicatedStateMachine
    {
        public ReadOnlyMemory<byte> Save() => default;
    }
}
