using System.Runtime.CompilerServices;
using Akka.Consensus.Remoting;
using Xunit;

namespace Akka.Consensus.Tests.Remoting;

/// <summary>A connection's reader runs the application's deserializers, and a stack overflow ends the process.</summary>
public sealed class ReaderStackSpec
{
    [Fact]
    public async Task A_thread_of_a_connection_should_have_at_least_the_default_stack()
    {
        var ofReader = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);

        TcpConnection.Start("reader", () => ofReader.SetResult(FreeBlocks()));

        // One block of tolerance, because the threads begin with different frames.
        Assert.InRange(await ofReader.Task.WaitAsync(Patience), FreeBlocksByDefault(threads: 16) - 1, int.MaxValue);
    }

    /// <summary>The least among threads that run together, because glibc may reuse the larger stack of a thread that has ended.</summary>
    private static int FreeBlocksByDefault(int threads)
    {
        var least = 0;
        var thread = new Thread(() => least = threads == 1 ? FreeBlocks() : Math.Min(FreeBlocks(), FreeBlocksByDefault(threads - 1)));
        thread.Start();
        thread.Join();
        return least;
    }

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private static int FreeBlocks()
    {
        Span<byte> block = stackalloc byte[16 * 1024];
        return RuntimeHelpers.TryEnsureSufficientExecutionStack() ? FreeBlocks() + 1 + block[0] : 0;
    }
}
