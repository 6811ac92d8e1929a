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

    private sealed class Balances() : ReplicatedStateMachine<(long Ada, long Bob), long, long>((100, 0))
    {
        protected override ((long Ada, long Bob) State, long Answer) Apply((long Ada, long Bob) state, long command) =>
            ((state.Ada - command, state.Bob + command), state.Ada - command);
    }
}
