using Akka.Actor;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;

namespace Akka.Consensus.Hosting;

/// <summary>The host's configuration, such as <c>appsettings.json</c>, counts only if its section is passed to WithConsensus.</summary>
internal static class UnreadSecrets
{
    /// <summary>Warns of each secret there that this voter does not have.</summary>
    public static void Check(ActorSystem system)
    {
        if (DependencyResolver.For(system).Resolver.GetService<IConfiguration>() is not { } configuration)
            return;

        // The library itself reports environment variables.
        var entries = configuration.AsEnumerable()
            .Where(entry => Environment.GetEnvironmentVariable(entry.Key.Replace(":", "__", StringComparison.Ordinal)) is null);
        foreach (var warning in Secrets.Ignored(system.Settings.Config, "configuration entry", entries))
            system.ConsensusLog().Warning("{0} To use the entry, pass its section to WithConsensus.", warning);
    }
}
