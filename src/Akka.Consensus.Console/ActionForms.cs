using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using static Akka.Consensus.WebConsole.Html;

namespace Akka.Consensus.WebConsole;

/// <summary>Shows what an action will do, and carries it out when its form comes back. Thread-safe.</summary>
/// <param name="services">The host's services.</param>
/// <param name="operatorOf">The name of a request's user; null if that user may not act.</param>
internal sealed class ActionForms(IServiceProvider services, Func<HttpContext, Task<string?>> operatorOf)
{
    public const string ResultRoute = "done";

    private const string SharedKeys =
        "Behind a load balancer, the application must call AddAntiforgery and share its data protection keys.";

    private readonly Lazy<IServiceProvider> _security =
        new(() => services.GetService<IAntiforgery>() is null ? OwnSecurity(services) : services);
    private readonly RecentActions _recent = new();

    private IAntiforgery Antiforgery => _security.Value.GetRequiredService<IAntiforgery>();

    // A result travels in its address, so that any replica can show it. Nobody else may put words there.
    private IDataProtector Results => _security.Value.GetDataProtector(typeof(ActionForms).FullName!);

    public async Task AnswerAsync(HttpContext context, string route, Func<ActorSystem, IQueryCollection, Task<Plan>> plan)
    {
        try
        {
            await ShowOrRunAsync(context, route, plan).ConfigureAwait(false);
        }
        catch (Exception failure) when (LiveViews.StatusOf(failure) is { } status)
        {
            var title = failure is ConsensusUnavailableException ? "No answer" : "Refused";
            await LiveViews.SendAsync(context, Outcome(title, "bad", LiveViews.Sentence(failure), OriginOf(context, route)), status)
                .ConfigureAwait(false);
        }
    }

    /// <summary>The page to which an action redirects. Reloading it repeats nothing.</summary>
    public Task ShowResultAsync(HttpContext context)
    {
        var query = context.Request.Query;
        var origin = OriginOf(context, query["action"].ToString());
        try
        {
            return LiveViews.SendAsync(context, Outcome("Done", "good", Results.Unprotect(query["result"].ToString()), origin));
        }
        catch (CryptographicException)
        {
            return LiveViews.SendAsync(context, Outcome("Unknown result", "warn",
                $"This process cannot read that result. See {origin.Title} for the present state. {SharedKeys}", origin),
                StatusCodes.Status404NotFound);
        }
    }

    /// <summary>Its keys live in this process only. A host without antiforgery must not get a key ring on its disk from us.</summary>
    private static ServiceProvider OwnSecurity(IServiceProvider services) => new ServiceCollection().AddLogging()
        .AddAntiforgery(options => options.Cookie.Name = CookieOf(services.GetService<IServer>()))
        .AddSingleton<IDataProtectionProvider>(new EphemeralDataProtectionProvider())
        .BuildServiceProvider();

    /// <summary>
    /// Browsers share cookies among the ports of a host, and each process replaces a cookie that its keys cannot read. So each has its own
    /// name. A random one would leave another cookie behind at each restart.
    /// </summary>
    private static string CookieOf(IServer? server)
    {
        var place = $"{Environment.MachineName} {string.Join(' ', server?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [])}";
        return $"akka-consensus-antiforgery-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place)), 0, 4)}";
    }

    private static Origin OriginOf(HttpContext context, string route) => Actions.OriginOf(route, context.Request.Query["name"].ToString());

    // The action may have stopped this process, which then cannot serve the style sheet.
    private static Html Outcome(string title, string kind, string text, Origin origin) =>
        Parts.Document(title, $"{Parts.Notice(kind, text)}<p>{origin.Button}</p>", isLive: false, assets: Assets.Inline);

    private async Task ShowOrRunAsync(HttpContext context, string route, Func<ActorSystem, IQueryCollection, Task<Plan>> makePlan)
    {
        var user = await operatorOf(context).ConfigureAwait(false) ?? throw new UnauthorizedAccessException(Actions.ReadOnly);
        var (system, request, origin) = (services.GetRequiredService<ActorSystem>(), context.Request, OriginOf(context, route));
        var settings = Consensus.Get(system).Settings;
        if (!HttpMethods.IsPost(request.Method))
        {
            var plan = await makePlan(system, request.Query).ConfigureAwait(false);
            await LiveViews.SendAsync(context, Form(plan, origin, Antiforgery.GetAndStoreTokens(context), settings.Client.OperatorSecret))
                .ConfigureAwait(false);
            return;
        }

        var form = await ReadValidFormAsync(context).ConfigureAwait(false)
            ?? throw new BadHttpRequestException($"The form has expired, or came from another site. Open it again. {SharedKeys}");
        if (!settings.Limits.OperatorSecret.Permits(ClientSecret.Of(form["secret"].ToString())))
            throw new UnauthorizedAccessException("The operator secret is wrong. Nothing was changed.");

        // Each form has its own antiforgery token.
        var (query, endsConsole) = (new QueryCollection(request.Query.ToDictionary()), false);
        var token = form[Antiforgery.GetTokens(context).FormFieldName];
        var result = await _recent.RunAsync($"{token} {request.Path}{request.QueryString}", async () =>
        {
            var plan = await makePlan(system, query).ConfigureAwait(false);
            endsConsole = plan.EndsConsole;
            var done = await plan.RunAsync(PlainText.Shorten($"{user} in the console", Request.MaxTextLength)).ConfigureAwait(false);
            return string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow:yyyy-MM-dd HH:mm:ss} UTC: {done}");
        }).ConfigureAwait(false);
        if (endsConsole)
        {
            await LiveViews.SendAsync(context, Outcome("Done", "good", result, origin)).ConfigureAwait(false);
            return;
        }

        context.Response.StatusCode = StatusCodes.Status303SeeOther;
        context.Response.Headers.Location =
            Parts.Url(ResultRoute, ("action", route), ("name", query["name"]), ("result", Results.Protect(result)));
    }

    private async Task<IFormCollection?> ReadValidFormAsync(HttpContext context)
    {
        try
        {
            return context.Request.HasFormContentType && await Antiforgery.IsRequestValidAsync(context).ConfigureAwait(false)
                ? await context.Request.ReadFormAsync(context.RequestAborted).ConfigureAwait(false)
                : null;
        }
        catch (Exception malformed) when (malformed is AntiforgeryValidationException or InvalidDataException or IOException
            or NotSupportedException or InvalidOperationException)
        {
            return null;
        }
    }

    private static Html Form(Plan plan, Origin origin, AntiforgeryTokenSet tokens, ClientSecret secret) => Parts.Document(plan.Title, $"""
        <form method="post" class="confirm"><h2>What will happen</h2>
        <ul>{Join(plan.Effects, effect => $"<li>{effect}</li>")}</ul>
        <input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}">
        {(secret.IsNone ? None : Of($"""<p><label>Operator secret <input name="secret" type="password" required></label></p>"""))}
        <p><button class="danger">{plan.Title}</button> {Parts.Button("Cancel", origin.Url)}</p></form>
        """, isLive: false);
}
