// Packages: Akka.Consensus.Hosting
using Akka.Consensus.Hosting;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    internal sealed class NightlyReport(IDailyReports reports) : IScheduledWorker
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) =>
            reports.WriteAsync(run.LocalDueTime.Date, run.Token, cancellationToken);
    }
    // sample end
}
