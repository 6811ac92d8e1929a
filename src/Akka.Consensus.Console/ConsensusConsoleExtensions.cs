using Akka.Consensus.WebConsole;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Consensus.Hosting;

/// <summary>Adds the console to an ASP.NET Core application that has an ActorSystem among its services.</summary>
public static partial class ConsensusConsoleExtensions
{
    /// <summary>
    /// Serves the console. Say who may look by <c>RequireAuthorization</c> on the result, or by the application's fallback policy. Outside
    /// Development the application does not start without that, unless you call <c>AllowAnonymous</c>.
    /// </summary>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="prefix">The path of the first page.</param>
    /// <param name="actionPolicy">The authorization policy of those who may also take locks away, end sessions, transfer the leadership
    /// and drain nodes. Without it, nobody may outside Development.</param>
    /// <returns>The console's routes.</returns>
    public static RouteGroupBuilder MapConsensusConsole(this IEndpointRouteBuilder endpoints, string prefix = "/consensus",
        string? actionPolicy = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var isDevelopment = services.GetRequiredService<IHostEnvironment>().IsDevelopment();
        if (actionPolicy is not null
            && services.GetService<IAuthorizationPolicyProvider>()?.GetPolicyAsync(actionPolicy).GetAwaiter().GetResult() is null)
            throw new ArgumentException($"there is no policy '{actionPolicy}': add it with AddAuthorization", nameof(actionPolicy));
        var routes = ConsoleRoutes.Map(endpoints, prefix, async context =>
            (actionPolicy is null ? isDevelopment : await SatisfiesAsync(context, actionPolicy).ConfigureAwait(false))
                ? context.User.Identity?.Name ?? "somebody"
                : null);
        if (!isDevelopment && services.GetService<IOptions<AuthorizationOptions>>()?.Value.FallbackPolicy is null)
            RequireDecision(endpoints, routes);
        return routes;
    }

    private static async Task<bool> SatisfiesAsync(HttpContext context, string policy) =>
        (await context.RequestServices.GetRequiredService<IAuthorizationService>().AuthorizeAsync(context.User, context, policy)
            .ConfigureAwait(false)).Succeeded;

    /// <summary>
    /// ASP.NET Core builds endpoints at the first request. The refusal must come earlier, so they are built at the start.
    /// </summary>
    private static void RequireDecision(IEndpointRouteBuilder endpoints, IEndpointConventionBuilder routes)
    {
        routes.Finally(endpoint =>
        {
            if (!endpoint.Metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous))
            {
                throw new ConsensusConfigurationException("the console would show the names and values of locks to everybody: call "
                    + "MapConsensusConsole().RequireAuthorization(\"policy\"), or AllowAnonymous() if something else guards it");
            }
        });
        if (endpoints is IApplicationBuilder application)
        {
            var source = endpoints.DataSources.Last();
            application.Use(next =>
            {
                _ = source.Endpoints;
                return next;
            });
            return;
        }

        // The policy may be on an outer group, which only the started application can apply.
        var (services, lifetime) = (endpoints.ServiceProvider, endpoints.ServiceProvider.GetRequiredService<IHostApplicationLifetime>());
        lifetime.ApplicationStarted.Register(() =>
        {
            try
            {
                _ = services.GetRequiredService<EndpointDataSource>().Endpoints;
            }
            catch (ConsensusConfigurationException refused)
            {
                LogRefusal(services.GetRequiredService<ILoggerFactory>().CreateLogger("Akka.Consensus.Console"), refused.Message);
                lifetime.StopApplication();
            }
        });
    }

    [LoggerMessage(LogLevel.Critical, "The application stops: {Reason}")]
    private static partial void LogRefusal(ILogger log, string reason);
}
