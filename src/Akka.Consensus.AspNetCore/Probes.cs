using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Serves the probes before the application's pipeline, so that no redirect, login or fallback route answers them.</summary>
/// <remarks>Anybody may call them, so they run none of the application's own checks, and return only the status.</remarks>
internal sealed class Probes : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.UseHealthChecks("/consensus/live", new HealthCheckOptions { Predicate = _ => false });
        app.UseHealthChecks("/consensus/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("akka.consensus") });
        next(app);
    };
}
