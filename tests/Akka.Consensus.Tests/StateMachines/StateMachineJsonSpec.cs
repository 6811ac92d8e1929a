using System.Collections.Immutable;
using System.Text;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>What the usual serializer keeps of an application's types.</summary>
public sealed class StateMachineJsonSpec
{
    [Fact(DisplayName = "A state that is a tuple should be in a snapshot with all its parts")]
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

    [Fact(DisplayName = "A command whose answer is too long should change nothing")]
    public void A_command_whose_answer_is_too_long_should_change_nothing()
    {
        IReplicatedStateMachine machine = new Pile();

        Assert.Throws<InvalidOperationException>(() => machine.Apply("40000"u8.ToArray()));

        Assert.Equal("[]", Encoding.UTF8.GetString(machine.Save().Span));
    }

    private sealed class Pile() : ReplicatedStateMachine<ImmutableStack<int>, int, string>([])
    {
        protected override (ImmutableStack<int> State, string Answer) Apply(ImmutableStack<int> state, int command) =>
            (state.Push(command), new string('x', command));
    }

    private sealed class Balances() : ReplicatedStateMachine<(long Ada, long Bob), long, long>((100, 0))
    {
        protected override ((long Ada, long Bob) State, long Answer) Apply((long Ada, long Bob) state, long command) =>
            ((state.Ada - command, state.Bob + command), state.Ada - command);
    }
}
