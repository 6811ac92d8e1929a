using Akka.Consensus.WebConsole;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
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
    /// Serves the console. Restrict who may view it with <c>RequireAuthorization</c> on the result, or by the application's fallback
    /// policy. Outside Development the application does not start without that, unless you call <c>AllowAnonymous</c>.
    /// </summary>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="prefix">The path of the first page.</param>
    /// <param name="actionPolicy">The authorization policy of those who may also force-release locks, close sessions, transfer the
    /// leadership and drain nodes. Without it, these actions are disabled outside Development.</param>
    /// <returns>The console's routes.</returns>
    public static RouteGroupBuilder MapConsensusConsole(this IEndpointRouteBuilder endpoints, string prefix = "/consensus",
        string? actionPolicy = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var isDevelopment = services.GetRequiredService<IHostEnvironment>().IsDevelopment();
        if (actionPolicy is not null
            && services.GetService<IAuthorizationPolicyProvider>()?.GetPolicyAsync(actionPolicy).GetAwaiter().GetResult() is null)
            throw new ArgumentException($"There is no policy '{actionPolicy}'. Add it with AddAuthorization.", nameof(actionPolicy));
        var routes = ConsoleRoutes.Map(endpoints, prefix, context => actionPolicy is null
            ? Task.FromResult(isDevelopment ? NameOfUser(context) : null)
            : FindOperatorAsync(context, actionPolicy));
        if (!isDevelopment && services.GetService<IOptions<AuthorizationOptions>>()?.Value.FallbackPolicy is null)
            RequireDecision(endpoints, routes);
        return routes;
    }

    private static string NameOfUser(HttpContext context) => context.User.Identity?.Name ?? "somebody";

    /// <summary>
    /// Evaluates a policy as the authorization middleware does. A policy that names authentication schemes applies to the user of those
    /// schemes, who need not be the one that may view the console.
    /// </summary>
    /// <returns>The name of the user who satisfies the policy; null if there is none.</returns>
    private static async Task<string?> FindOperatorAsync(HttpContext context, string policyName)
    {
        var services = context.RequestServices;
        if (await services.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(policyName).ConfigureAwait(false)
            is not { } policy)
            return null;

        // AddAuthorizationCore registers no evaluator.
        var evaluator = services.GetService<IPolicyEvaluator>()
            ?? new PolicyEvaluator(services.GetRequiredService<IAuthorizationService>());
        var viewer = context.User;
        try
        {
            var authentication = await evaluator.AuthenticateAsync(policy, context).ConfigureAwait(false);
            var result = await evaluator.AuthorizeAsync(policy, authentication, context, resource: context).ConfigureAwait(false);
            return result.Succeeded ? NameOfUser(context) : null;
        }
        finally
        {
            // The evaluator replaces the request's user, which the application's own middleware may still read.
            context.User = viewer;
        }
    }

    /// <summary>
    /// ASP.NET Core builds endpoints at the first request. The refusal must come earlier, so they are built at the start.
    /// </summary>
    private static void RequireDecision(IEndpointRouteBuilder endpoints, IEndpointConventionBuilder routes)
    {
        routes.Finally(endpoint =>
        {
            if (!endpoint.Metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAllowAnonymous))
            {
                throw new ConsensusConfigurationException("The console would show the names and values of locks to everyone. "
                    + "Call MapConsensusConsole().RequireAuthorization(\"policy\"), or AllowAnonymous() if something else protects it.");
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

    [LoggerMessage(LogLevel.Critical, "The application is stopping. {Reason}")]
    private static partial void LogRefusal(ILogger log, string reason);
}
