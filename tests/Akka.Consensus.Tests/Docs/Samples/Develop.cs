// Packages: Akka.Consensus.Hosting
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Develop(IServiceCollection services)
    {
        // sample begin
        services.AddReplicatedLocks();
        services.AddAkka("shop", akka => akka.WithConsensusForDevelopment());
        // sample end
    }
}
