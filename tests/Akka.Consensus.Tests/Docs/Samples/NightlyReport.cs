// Packages: Akka.Consensus, Microsoft.Extensions.Hosting
using Akka.Consensus;
using Microsoft.Extensions.Hosting;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    internal sealed class NightlyReport(IReplicatedLocks locks, IReports reports) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await using LockHandle held = await locks.Get("nightly-report").AcquireAsync(cancellationToken: stoppingToken);

            await reports.WriteAsync(held.Token, held.Lost);
        }
    }
    // sample end
}
