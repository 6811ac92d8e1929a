// Packages: Akka.Consensus.Hosting
using Akka.Consensus.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Schedule(IServiceCollection services)
    {
        // sample begin
        services.AddScheduledWorker<NightlyReport>("nightly-report", "0 2 * * *", "Europe/Berlin");
        // sample end
    }
}
