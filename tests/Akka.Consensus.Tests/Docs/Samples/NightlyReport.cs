// Packages: Akka.Consensus.Hosting
using Akka.Consensus;
using Akka.Consensus.Hosting;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    internal sealed class NightlyReport(IReports reports) : ILockedWorker
    {
        public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
        {
            while (true)                                      // until the lock is lost or the host stops
            {
                await reports.WriteAsync(held.Token, cancellationToken);
                await Task.Delay(TimeSpan.FromDays(1), cancellationToken);
            }
        }
    }
    // sample end
}
