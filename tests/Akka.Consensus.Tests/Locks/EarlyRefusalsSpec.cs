using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>Under overload, most hopeless acquires do not reach the client's actor.</summary>
public sealed class EarlyRefusalsSpec
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(6);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Refused_calls_should_pause_until_a_tick_or_the_end_of_the_overload(bool endsOverload)
    {
        var refusals = new EarlyRefusals(TaskCreationOptions.None);
        Assert.Null(refusals.TryRefuse(TimeSpan.Zero));
        refusals.Update(Shortest);

        var pauses = Enumerable.Range(0, 32).Select(_ => refusals.TryRefuse(Shortest / 2)).OfType<Task>().ToList();

        Assert.Equal(30, pauses.Count(pause => !pause.IsCompleted));
        Assert.Null(refusals.TryRefuse(Shortest));
        if (endsOverload)
            refusals.Update(TimeSpan.Zero);
        else
            refusals.Tick();
        Assert.All(pauses, pause => Assert.True(pause.IsCompletedSuccessfully));
    }
}
