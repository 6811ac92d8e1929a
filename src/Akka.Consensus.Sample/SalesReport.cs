using Akka.Consensus;
using Akka.Consensus.Hosting;

namespace Shop;

/// <summary>Runs on one replica at a time, and moves to another when that one stops or is cut off.</summary>
internal sealed partial class SalesReport(Stock stock, TimeProvider time, ILogger<SalesReport> log) : ILockedWorker
{
    public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMinutes(1), time);
        do
        {
            long total = await stock.TotalAsync(cancellationToken);
            LogTotal(total);
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    [LoggerMessage(LogLevel.Information, "{Total} articles are sold")]
    private partial void LogTotal(long total);
}
