using Akka.Consensus.Clustering.Joining;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Adds the Akka.Coordination lease for Cluster Singleton, Cluster Sharding and the downing strategy <c>lease-majority</c>.
/// </summary>
public static class ConsensusLeaseExtensions
{
    private static readonly TimeSpan UsualQuorumTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Adds <c>akka.coordination.lease.consensus</c> with the settings in HOCON.</summary>
    public static AkkaConfigurationBuilder WithConsensusLease(this AkkaConfigurationBuilder builder) =>
        builder.WithConsensusLease(new ConsensusLeaseOption());

    /// <inheritdoc cref="WithConsensusLease(AkkaConfigurationBuilder, ConsensusLeaseOption)"/>
    public static AkkaConfigurationBuilder WithConsensusLease(this AkkaConfigurationBuilder builder, Action<ConsensusLeaseOption> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var option = new ConsensusLeaseOption();
        configure(option);
        return builder.WithConsensusLease(option);
    }

    /// <summary>
    /// Adds <c>akka.coordination.lease.consensus</c>. After the host has started, it checks for a quorum of the voters, and logs an error
    /// if there is none: without a quorum no lease is granted, so no singleton and no shard starts. The start of the host does not wait for
    /// the quorum, because then the first node of a new cluster could never start.
    /// </summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="option">Settings that take precedence over HOCON.</param>
    /// <exception cref="ArgumentOutOfRangeException">The quorum timeout is negative.</exception>
    public static AkkaConfigurationBuilder WithConsensusLease(this AkkaConfigurationBuilder builder, ConsensusLeaseOption option)
    {
        ArgumentNullException.ThrowIfNull(option);
        var limit = Durations.Wait(option.QuorumTimeout ?? UsualQuorumTimeout, nameof(option.QuorumTimeout));
        option.Apply(builder);
        return builder.StartActors((system, _) => JoinCheck.Of(system).Start())
            .AddStartup((system, _) => QuorumWatch.Start(system, limit));
    }

    /// <summary>
    /// Makes Akka's split brain resolver keep the side of a partition that reaches a majority of the voters, even if it has fewer members.
    /// Akka's default keeps the larger side, where no lock may be granted. Call it on every member. It selects
    /// the strategy <c>lease-majority</c> with our lease.
    /// </summary>
    /// <remarks>Prefer <c>WithConsensusClustering</c>, which fails over sooner and never shuts down a whole cluster.</remarks>
    public static AkkaConfigurationBuilder WithConsensusDowning(this AkkaConfigurationBuilder builder)
    {
        var lease = new ConsensusLeaseOption();
        lease.Apply(builder);
        HostSetup.Of(builder).SelectDowning(nameof(WithConsensusDowning), present =>
        {
            const string Strategy = "akka.cluster.split-brain-resolver.lease-majority";

            // With Akka's 40 s, a second fault could find the lease still held for the first, and then the majority downs itself. A short
            // time is safe, because a side without a majority of the voters cannot get the lease at all.
            var release = present.HasPath($"{Strategy}.release-after") ? (TimeSpan?)null : TimeSpan.FromSeconds(10);

            // The side with fewer nodes of this role waits before it asks for the lease.
            var role = present.GetString($"{Strategy}.role", "") is [_, ..] ? null : present.GetString("akka.consensus.role");
            return new Hocon("")
                .Add("akka.cluster.downing-provider-class", "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster")
                .Add("akka.cluster.split-brain-resolver.active-strategy", "lease-majority")
                .Add($"{Strategy}.lease-implementation", lease.ConfigPath)
                .Add($"{Strategy}.release-after", release)
                .Add($"{Strategy}.role", role)
                .ToConfig();
        });
        return builder;
    }
}
