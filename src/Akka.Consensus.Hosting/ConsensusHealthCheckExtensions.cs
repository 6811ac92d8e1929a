using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>Adds health checks to the host.</summary>
public static class ConsensusHealthCheckExtensions
{
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(2);
    private static readonly string[] UsualTags = ["akka", "ready", "akka.consensus"];

    /// <summary>Adds <see cref="QuorumHealthCheck"/> and <see cref="SessionHealthCheck"/>.</summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="quorumTimeout">How long a quorum may take to answer; null for two seconds, which is enough for a change of
    /// leader.</param>
    /// <param name="failureStatus">The status without a quorum; null for unhealthy.</param>
    /// <param name="tags">The tags by which the host selects checks; null for <c>akka</c>, <c>ready</c> and <c>akka.consensus</c>.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative.</exception>
    public static AkkaConfigurationBuilder WithConsensusHealthChecks(this AkkaConfigurationBuilder builder, TimeSpan? quorumTimeout = null,
        HealthStatus? failureStatus = null, IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var given = tags?.ToArray() ?? UsualTags;
        var quorum = new QuorumHealthCheck(quorumTimeout ?? UsualTimeout);
        return builder
            .WithHealthCheck(Register(QuorumHealthCheck.Name, quorum, failureStatus, given))
            .WithHealthCheck(Register(SessionHealthCheck.Name, new SessionHealthCheck(), failureStatus, given));
    }

    /// <summary>
    /// Adds the checks for a readiness probe, instead of <see cref="WithConsensusHealthChecks"/>. <c>akka.consensus.ready</c> is unhealthy
    /// after a start until the node does its part, so a rollout waits for it. Later it is at worst degraded, so a lost quorum takes no
    /// replica out of service. The other check is <see cref="SessionHealthCheck"/>. Both have the tags <c>akka</c>, <c>ready</c> and
    /// <c>akka.consensus</c>.
    /// </summary>
    public static AkkaConfigurationBuilder WithConsensusReadinessCheck(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder
            .WithHealthCheck(Register(ReadinessHealthCheck.Name, new ReadinessHealthCheck(), null, UsualTags))
            .WithHealthCheck(Register(SessionHealthCheck.Name, new SessionHealthCheck(), null, UsualTags));
    }

    private static AkkaHealthCheckRegistration Register(string name, IAkkaHealthCheck check, HealthStatus? failureStatus, string[] tags) =>
        new(name, new RewordedHealthCheck(check), failureStatus, tags);
}
