// Packages: Akka.Consensus.Hosting, Akka.Consensus.Replication
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    internal sealed class NightlyReport([FromKeyedServices("jobs")] IReplicatedMap map, IReports reports, TimeProvider time) : ILockedWorker
    {
        public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
        {
            var jobs = new TypedMap<DateTime>(map);
            while (true)                                      // until the lock is lost or the host stops
            {
                (DateTime lastDue, long version) = await jobs.GetAsync("nightly-report", cancellationToken: cancellationToken);
                DateTime now = time.GetUtcNow().UtcDateTime;
                if (lastDue < now.Date)
                {
                    await reports.WriteAsync(held.Token, cancellationToken);
                    await jobs.CompareAndSetAsync("nightly-report", now.Date, version, cancellationToken: cancellationToken);
                }
                else
                {
                    await Task.Delay(now.Date.AddDays(1) - now, time, cancellationToken);
                }
            }
        }
    }
    // sample end
}
