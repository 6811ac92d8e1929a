using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Hosting;

/// <summary>Keeps a rollout from costing the quorum of embedded voters.</summary>
public static class SafeStopExtensions
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <summary>
    /// Delays the host's shutdown until the other voters form a quorum without this one. Voters that are stopped at the same time take
    /// turns. Call it on every voter, and let the supervisor wait that much longer before it kills the process.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="timeout">The longest delay, at most one day. Raise <c>HostOptions.ShutdownTimeout</c> by as much, because that
    /// ends the delay too.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than a day.</exception>
    public static IServiceCollection AddConsensusSafeStop(this IServiceCollection services, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, Longest);
        return services.AddHostedService(provider => new SafeStopService(provider.GetRequiredService<ActorSystem>, timeout));
    }
}
