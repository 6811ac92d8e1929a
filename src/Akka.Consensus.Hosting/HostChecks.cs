using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Setups;
using Akka.Consensus.Seats;
using Akka.DependencyInjection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Compares a node's settings with its host's environment and configuration, before the node grants a lock.</summary>
internal static class HostChecks
{
    private const string OneReplica = "For one replica in production, call WithRemoting, WithClustering, WithConsensusClustering, and "
        + "WithConsensus with Name = \"a\", Voters = 1, BootstrapNodes = [\"a\"], its own address in Peers, and a DataDirectory.";

    // Without one of these, a node would run with less protection, or outside its group.
    private static readonly string[] Guarded =
        ["groupkey", "operatorsecret", "tlscertificate", "tlscheckname", "tlsallowednames", "join", "group", "environment"];

    // Emptying one of these is also the way to choose another set-up. It is a mistake only if none is left.
    private static readonly string[] Identities = ["name", "nodeid", "indatabase"];

    /// <param name="system">The host's ActorSystem.</param>
    /// <param name="setup">What the application's calls have asked for.</param>
    public static void Require(ActorSystem system, HostSetup setup)
    {
        var (config, services) = (system.Settings.Config, DependencyResolver.For(system).Resolver);
        var environment = services.GetService<IHostEnvironment>()?.EnvironmentName;
        if (Protections.IsForDevelopment(config))
        {
            if (environment is not null)
                DevelopmentEnvironments.Require(environment, "WithConsensusForDevelopment", OneReplica);
            return;
        }

        if (NodeSetup.Of(config) is SeatSetup seated && !setup.Seat.IsBuild)
            seated.RequireSharedDatabase(system.Settings.Setup, environment ?? DevelopmentEnvironments.OfProcess);
        if (services.GetService<IConfiguration>() is not { } configuration)
            return;
        if (configuration is IConfigurationRoot root)
            RefuseHiddenValues(root, setup.Sections, HasSetup(config) ? Guarded : [.. Guarded, .. Identities]);
        if (Protections.IsVoter(config))
            Protections.RefuseIgnored(config, "configuration entry", configuration.AsEnumerable().Where(e => e.Value is [_, ..]));
    }

    private static bool HasSetup(Config config) =>
        Protections.IsVoter(config) || config.GetSwitch("akka.consensus.client-only")
        || config.GetStringList("akka.consensus.client.contact-points").Count > 0;

    /// <summary>Compose and similar tools turn a variable that is not set into an empty one, which hides the value of a file.</summary>
    private static void RefuseHiddenValues(IConfigurationRoot root, IEnumerable<string> sections, string[] keys)
    {
        var guarded = sections.Append("akka:consensus").SelectMany(section => keys.Select(key => Secrets.Letters(section) + key));
        var empty = root.AsEnumerable().Where(entry => string.IsNullOrEmpty(entry.Value)).Select(entry => entry.Key);
        foreach (var key in empty.Where(key => guarded.Contains(Secrets.Letters(key)) && !root.GetSection(key).GetChildren().Any()))
        {
            if (root.Providers.FirstOrDefault(source => source.TryGet(key, out var value) && value is [_, ..]) is { } hidden)
            {
                throw new ConsensusConfigurationException($"{key} is empty, which hides the value of {hidden}. Remove the empty entry, "
                    + $"such as the environment variable {key.Replace(":", "__", StringComparison.Ordinal)}, or give it a value.");
            }
        }
    }
}
