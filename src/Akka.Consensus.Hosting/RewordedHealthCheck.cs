using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Consensus.Hosting;

/// <summary>Passes the description of a check through the application's <see cref="SettingNames"/>.</summary>
internal sealed class RewordedHealthCheck(IAkkaHealthCheck check) : IAkkaHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var result = await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        return new(result.Status, SettingNames.Of(context.ActorSystem).In(result.Description ?? ""), result.Exception, result.Data);
    }
}
