using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>When a client's commands wait for others.</summary>
public sealed class CommandBatchingSpec
{
    private readonly CommandBatching _batching = new(ClientRuntime.Real);

    [Fact(DisplayName = "A single caller should never wait")]
    public void A_single_caller_should_never_wait()
    {
        _batching.OnSent();
        Assert.False(_batching.ShouldWait);

        _batching.OnAnswered();
        _batching.OnCompleted(callers: 1, _ => { });
        Assert.False(_batching.ShouldWait);
    }

    [Fact(DisplayName = "With two messages unanswered, commands should wait for the next answer")]
    public void Commands_should_wait_for_an_answer()
    {
        _batching.OnSent();
        _batching.OnSent();
        Assert.True(_batching.ShouldWait);

        _batching.OnAnswered();
        Assert.False(_batching.ShouldWait);
    }

    [Fact(DisplayName = "After an answer for several callers, commands should wait until those have resumed")]
    public void Commands_should_wait_for_callers_that_resume()
    {
        _batching.OnCompleted(callers: 2, _ => { });
        Assert.True(_batching.ShouldWait);

        _batching.OnResumed();
        Assert.False(_batching.ShouldWait);
    }

    [Fact(DisplayName = "An exhausted thread pool should delay commands for one tick, and not again until it has caught up")]
    public void An_exhausted_pool_should_delay_commands_only_once()
    {
        _batching.OnCompleted(callers: 2, _ => { });
        _batching.OnTick();
        _batching.OnCompleted(callers: 2, _ => { });
        Assert.False(_batching.ShouldWait);

        _batching.OnResumed();
        _batching.OnCompleted(callers: 2, _ => { });
        Assert.True(_batching.ShouldWait);
    }
}
