using System.Diagnostics;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>Async code and actors run in a simulation, and a seed determines all that they do.</summary>
public sealed class FormsSpec
{
    public static TheoryData<string> Names { get; } = [.. Forms.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_form_should_run_and_replay(string name) => Assert.Equal(Forms.Trace(name, seed: 2), Forms.Trace(name, seed: 2));

    [Fact]
    public async Task Each_form_should_have_the_same_trace_in_another_process_and_beside_other_work()
    {
        var program = ExecutableOf(typeof(Forms).Assembly.Location);
        using var other = Process.Start(new ProcessStartInfo(program, [Forms.Command]) { RedirectStandardOutput = true })!;
        var traces = Task.WhenAll(Task.Run(Forms.TraceAll), Task.Run(Forms.TraceAll));
        var busy = Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(async () =>
        {
            while (!traces.IsCompleted)
            {
                Thread.SpinWait(1000);
                await Task.Yield();
            }
        })));

        var expected = await other.StandardOutput.ReadToEndAsync();

        Assert.All(await traces, trace => Assert.Equal(expected, trace));
        await busy;
    }
}
