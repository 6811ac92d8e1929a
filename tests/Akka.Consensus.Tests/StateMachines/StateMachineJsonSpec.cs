using System.Collections.Immutable;
using System.Text;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>How the default serializer handles an application's types.</summary>
public sealed class StateMachineJsonSpec
{
    [Fact(DisplayName = "A tuple state should be saved in a snapshot with all its items")]
    public void A_state_that_is_a_tuple_should_be_saved()
    {
        IReplicatedStateMachine machine = new Balances();
        IReplicatedStateMachine restored = new Balances();
        machine.Apply("40"u8.ToArray());

        restored.Restore(machine.Save());

        Assert.Equal("60", Encoding.UTF8.GetString(restored.Query("0"u8.ToArray()).Span));
    }

    [Fact(DisplayName = "A state that JSON would read back differently should not be saved")]
    public void A_state_that_json_changes_should_not_be_saved()
    {
        IReplicatedStateMachine machine = new Pile();
        machine.Apply("1"u8.ToArray());
        machine.Apply("2"u8.ToArray());

        Assert.Throws<InvalidOperationException>(() => machine.Save());
    }

    [Fact]
    public void A_state_that_json_changes_should_not_be_saved_when_it_is_large()
    {
        IReplicatedStateMachine machine = new LargePile();

        Assert.Throws<InvalidOperationException>(() => machine.Save());
        Assert.Throws<InvalidOperationException>(() => machine.Save());
    }

    [Fact]
    public void A_state_without_public_members_should_not_be_saved()
    {
        IReplicatedStateMachine machine = new Hoarder();
        machine.Apply("1"u8.ToArray());

        Assert.Contains("Hidden.Sum is lost", Assert.Throws<InvalidOperationException>(() => machine.Save()).Message,
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A command whose answer is too long should change nothing")]
    public void A_command_whose_answer_is_too_long_should_change_nothing()
    {
        IReplicatedStateMachine machine = new Pile();

        Assert.Throws<InvalidOperationException>(() => machine.Apply("40000"u8.ToArray()));

        Assert.Equal("\"\"", Encoding.UTF8.GetString(machine.Query("0"u8.ToArray()).Span));
    }

    private sealed record Hidden
    {
        internal long Sum { get; init; }
    }

    private sealed class Hoarder() : ReplicatedStateMachine<Hidden, long, long>(new Hidden())
    {
        protected override (Hidden State, long Answer) Apply(Hidden state, long command) => (new Hidden { Sum = state.Sum + command }, 0);
    }

    private sealed class LargePile() : ReplicatedStateMachine<ImmutableStack<string>, int, int>(["small", new string('x', 5 << 20)])
    {
        protected override (ImmutableStack<string> State, int Answer) Apply(ImmutableStack<string> state, int command) => (state, 0);
    }

    private sealed class Pile() : ReplicatedStateMachine<ImmutableStack<int>, int, string>([])
    {
        protected override (ImmutableStack<int> State, string Answer) Apply(ImmutableStack<int> state, int command) =>
            (state.Push(command), new string('x', command + state.Count()));
    }

    private sealed class Balances() : ReplicatedStateMachine<(long Ada, long Bob), long, long>((100, 0))
    {
        protected override ((long Ada, long Bob) State, long Answer) Apply((long Ada, long Bob) state, long command) =>
            ((state.Ada - command, state.Bob + command), state.Ada - command);
    }
}
