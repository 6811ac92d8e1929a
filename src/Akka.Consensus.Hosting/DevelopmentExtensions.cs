using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Starts a group of one voter, for development and tests.</summary>
public static class DevelopmentExtensions
{
    private const string Loopback = "127.0.0.1";

    /// <summary>
    /// Makes this ActorSystem a cluster of one voter, on a free port of 127.0.0.1. Call it instead of <c>WithConsensus</c>. The host
    /// fails to start unless its environment is Development or Testing. The journal is in a temporary directory that is deleted when the
    /// ActorSystem terminates. Locks outlast a breakpoint of up to an hour. Each start closes the sessions of earlier runs, and its fencing
    /// tokens are higher than theirs.
    /// </summary>
    public static AkkaConfigurationBuilder WithConsensusForDevelopment(this AkkaConfigurationBuilder builder) =>
        builder.WithConsensusForDevelopment(_ => { });

    /// <inheritdoc cref="WithConsensusForDevelopment(AkkaConfigurationBuilder)"/>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="configure">Changes the options. A <see cref="ConsensusOptions.DataDirectory"/> that it sets is never deleted.</param>
    public static AkkaConfigurationBuilder WithConsensusForDevelopment(this AkkaConfigurationBuilder builder,
        Action<ConsensusOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var setup = HostSetup.Of(builder);
        var temporary = Path.Combine(Path.GetTempPath(), $"akka-consensus-{Guid.NewGuid():N}");
        var options = new ConsensusOptions { NodeId = "development", DataDirectory = temporary };
        configure(options);
        options.Members ??= [options.NodeId ?? ""];
        setup.Development = $$"""
            akka.remote.dot-netty.tcp { hostname = "{{Loopback}}", public-hostname = "{{Loopback}}", port = 0, public-port = 0 }
            akka.cluster { seed-nodes = [], min-nr-of-members = 1 }
            akka.consensus.client-only = off
            akka.consensus { seed-nodes = [], development = on, name = "", in-database = off, join = off, client.contact-points = [] }
            """;
        setup.AddDefaults("akka.consensus.client.session-ttl = 1h");
        return builder
            .WithActorRefProvider(ProviderSelection.Cluster.Instance)

            // These callbacks run in reverse order, so this one runs after the journal's.
            .StartActors((system, _) => system.RegisterOnTermination(() => Delete(temporary)))
            .WithConsensus(options)
            .StartActors((system, _) =>
            {
                var cluster = Cluster.Cluster.Get(system);
                cluster.Join(cluster.SelfAddress);
            })
            .AddStartup((system, _) => WarnOfMissingRoles(system));
    }

    private static void WarnOfMissingRoles(ActorSystem system)
    {
        foreach (var role in LeaseCheck.Of(system).NeededRoles.Except(Cluster.Cluster.Get(system).SelfRoles))
        {
            system.ConsensusLog().Warning("A singleton or a shard region needs the cluster role '{0}', which this node lacks, so its "
                + "requests will time out. Set the roles with WithClustering.", role);
        }
    }

    private static void Delete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder was never made, or a file is still open. Neither should fail the shutdown.
        }
    }
}
