using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using static Akka.Consensus.WebConsole.Html;

namespace Akka.Consensus.WebConsole;

/// <summary>Shows what an action will do, and carries it out when its form comes back. Thread-safe.</summary>
/// <param name="services">The host's services.</param>
/// <param name="operatorOf">The name of a request's user; null if that user may not act.</param>
internal sealed class ActionForms(IServiceProvider services, Func<HttpContext, Task<string?>> operatorOf)
{
    private readonly Lazy<IAntiforgery> _antiforgery = new(() => services.GetService<IAntiforgery>() ?? OwnAntiforgery());

    public async Task AnswerAsync(HttpContext context, Func<ActorSystem, IQueryCollection, Task<Plan>> plan)
    {
        try
        {
            await LiveViews.SendAsync(context, await ShowOrRunAsync(context, plan).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (Exception failure) when (LiveViews.StatusOf(failure) is { } status)
        {
            var title = failure is ConsensusUnavailableException ? "No answer" : "Refused";
            await LiveViews.SendAsync(context, Outcome(title, "bad", LiveViews.Sentence(failure)), status).ConfigureAwait(false);
        }
    }

    /// <summary>Its keys live in this process only. A host without antiforgery must not get a key ring on its disk from us.</summary>
    private static IAntiforgery OwnAntiforgery() => new ServiceCollection().AddLogging()
        .AddAntiforgery(options => options.Cookie.Name = "akka-consensus-antiforgery")
        .AddSingleton<IDataProtectionProvider>(new EphemeralDataProtectionProvider())
        .BuildServiceProvider().GetRequiredService<IAntiforgery>();

    private static Html Outcome(string title, string kind, string text) =>
        Parts.Document(title, $"""{Parts.Notice(kind, text)}<p>{Parts.Button("Back to the overview", "./")}</p>""", isLive: false);

    private async Task<Html> ShowOrRunAsync(HttpContext context, Func<ActorSystem, IQueryCollection, Task<Plan>> makePlan)
    {
        var user = await operatorOf(context).ConfigureAwait(false) ?? throw new UnauthorizedAccessException(
            "You have read-only access. Actions require the actionPolicy that the application passes to MapConsensusConsole.");
        var system = services.GetRequiredService<ActorSystem>();
        var secret = Consensus.Get(system).Settings.Client.OperatorSecret;
        if (!HttpMethods.IsPost(context.Request.Method))
            return Form(await makePlan(system, context.Request.Query).ConfigureAwait(false), _antiforgery.Value.GetAndStoreTokens(context),
                secret);
        var form = await ReadValidFormAsync(context).ConfigureAwait(false) ?? throw new BadHttpRequestException(
            "The form has expired, or came from another site. Open it again. "
            + "Behind a load balancer, the application must call AddAntiforgery and share its data protection keys.");
        if (!Consensus.Get(system).Settings.Limits.OperatorSecret.Permits(ClientSecret.Of(form["secret"].ToString())))
            throw new UnauthorizedAccessException("The operator secret is wrong. Nothing was changed.");
        var plan = await makePlan(system, context.Request.Query).ConfigureAwait(false);
        var by = PlainText.Shorten($"{user} in the console", Request.MaxTextLength);
        return Outcome("Done", "good", await plan.RunAsync(by).ConfigureAwait(false));
    }

    private async Task<IFormCollection?> ReadValidFormAsync(HttpContext context)
    {
        try
        {
            return context.Request.HasFormContentType && await _antiforgery.Value.IsRequestValidAsync(context).ConfigureAwait(false)
                ? await context.Request.ReadFormAsync(context.RequestAborted).ConfigureAwait(false)
                : null;
        }
        catch (Exception malformed) when (malformed is AntiforgeryValidationException or InvalidDataException or IOException
            or NotSupportedException or InvalidOperationException)
        {
            return null;
        }
    }

    private static Html Form(Plan plan, AntiforgeryTokenSet tokens, ClientSecret secret) => Parts.Document(plan.Title, $"""
        <form method="post" class="confirm"><h2>What will happen</h2>
        <ul>{Join(plan.Effects, effect => $"<li>{effect}</li>")}</ul>
        <input type="hidden" name="{tokens.FormFieldName}" value="{tokens.RequestToken}">
        {(secret.IsNone ? None : Of($"""<p><label>Operator secret <input name="secret" type="password" required></label></p>"""))}
        <p><button class="danger">{plan.Title}</button> {Parts.Button("Cancel", "./")}</p></form>
        """, isLive: false);
}
