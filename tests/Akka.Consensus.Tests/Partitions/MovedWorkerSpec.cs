using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>A locked worker that reports its cancellation with an exception of its own.</summary>
public sealed class MovedWorkerSpec
{
    [Fact]
    public void It_should_not_be_interrupted_again_and_again_for_a_replica_that_cannot_run_it() => ConsensusSimulation.Run(async sim =>
    {
        var interrupted = new List<string>();
        foreach (var replica in (string[])["healthy", "broken"])
        {
            sim.Process(replica).RunHost(services => services.AddScoped(_ => new Worker(replica == "broken", interrupted))
                .AddLockedWorker<Worker>("one").AddLockedWorker<Worker>("two"));
        }

        // That is within the first pause after a move.
        await sim.AdvanceAsync(TimeSpan.FromSeconds(55));

        Assert.NotEmpty(interrupted);
        Assert.Equal(interrupted.Distinct(), interrupted);
    });

    private sealed class Worker(bool isBroken, List<string> interrupted) : ILockedWorker
    {
        public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
        {
            if (!isBroken)
            {
                await Task.WhenAny(Task.Delay(Timeout.Infinite, cancellationToken));
                interrupted.Add(held.Name);
            }

            throw new IOException("The connection was closed.");
        }
    }
}
