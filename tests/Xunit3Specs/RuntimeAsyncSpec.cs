using System.Reflection;
using Akka.Consensus.TestKit;
using Xunit;

namespace Xunit3Specs;

/// <summary>This project is compiled with runtime async, as an application may be. The other tests cover the compiler's async.</summary>
public sealed class RuntimeAsyncSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pause_should_delay_a_continuation_and_a_crash_should_drop_it(bool crashes) => ConsensusSimulation.Run(async sim =>
    {
        var (process, signal, hasContinued) = (sim.Process("a"), new TaskCompletionSource(), false);
        Func<SimulatedProcess, Task> program = async _ =>
        {
            await signal.Task.ConfigureAwait(false);
            hasContinued = true;
        };
        Assert.Equal(MethodImplAttributes.Async, program.Method.MethodImplementationFlags);
        process.Run(program);
        await sim.AdvanceAsync(Second);

        process.Pause();
        signal.SetResult();
        await sim.AdvanceAsync(Second);
        Assert.False(hasContinued);
        if (crashes)
            process.Crash();
        process.Resume();
        await sim.AdvanceAsync(Second);

        Assert.Equal(!crashes, hasContinued);
    });
}
