using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Keeps a rollout from costing the quorum of embedded voters.</summary>
public static class SafeStopExtensions
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    /// <summary>
    /// Delays the host's shutdown until the other voters form a quorum without this one. Voters that are stopped at the same time take
    /// turns. Call it on every voter, and let the supervisor wait that much longer before it kills the process. A group with
    /// learners needs it less, because a voter hands its vote to one anyway. SIGINT ends the delay.
    /// </summary>
    /// <param name="services">The application's services.</param>
    /// <param name="timeout">The longest delay, at most one day. <c>HostOptions.ShutdownTimeout</c> is raised by as much. Workers get that
    /// time too, unless this member is downed or its voter has failed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than a day.</exception>
    public static IServiceCollection AddConsensusSafeStop(this IServiceCollection services, TimeSpan timeout)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, Longest);
        services.TryAddSingleton<RaisedTimeout>();
        services.AddOptions<HostOptions>().PostConfigure<RaisedTimeout>((host, raised) =>
        {
            // A longer one suffices, and may be the longest that a timer accepts.
            if (host.ShutdownTimeout >= TimeSpan.Zero && host.ShutdownTimeout < 2 * Longest)
                raised.Raise(host, timeout);
        });
        return services.AddHostedService(provider => new SafeStopService(provider.GetRequiredService<ActorSystem>, timeout));
    }
}
