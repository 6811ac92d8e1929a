using Akka.Consensus.Locks;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>
/// The check <c>akka.consensus.session</c>. Healthy while the process's session is held, or if there is none, because then no lock is held.
/// Degraded while the session is suspended, because the cluster has not responded for half its time to live. Sends no request.
/// </summary>
public sealed class SessionHealthCheck : IAkkaHealthCheck
{
    /// <summary>Its name.</summary>
    public const string Name = "akka.consensus.session";

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        return Task.FromResult(Of(ReplicatedLocks.Get(context.ActorSystem).Session));
    }

    internal static HealthCheckResult Of(SessionState state)
    {
        var data = new Dictionary<string, object> { ["session"] = state.ToString() };
        return state switch
        {
            SessionState.Held => HealthCheckResult.Healthy("The session is active.", data),
            SessionState.None => HealthCheckResult.Healthy("There is no session, and no lock is held.", data),
            _ =>
                HealthCheckResult.Degraded("The session is suspended, because the cluster does not respond. "
                    + "Its locks will be lost unless it is renewed in time.", data: data),
        };
    }
}
