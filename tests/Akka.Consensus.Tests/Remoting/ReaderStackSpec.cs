using System.Runtime.CompilerServices;
using Akka.Consensus.Remoting;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>A connection's reader runs the application's deserializers, and a stack overflow ends the process.</summary>
public sealed class ReaderStackSpec
{
    [Fact]
    public async Task A_thread_of_a_connection_should_have_as_much_stack_as_one_of_the_pool()
    {
        var ofReader = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);

        TcpConnection.Start("reader", () => ofReader.SetResult(FreeBlocks()));

        // One block of tolerance, because the threads begin with different frames.
        Assert.InRange(await ofReader.Task.WaitAsync(Patience), await Task.Run(FreeBlocks) - 1, int.MaxValue);
    }

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private static int FreeBlocks()
    {
        Span<byte> block = stackalloc byte[16 * 1024];
        return RuntimeHelpers.TryEnsureSufficientExecutionStack() ? FreeBlocks() + 1 + block[0] : 0;
    }
}
