using Microsoft.AspNetCore.Http;

namespace Akka.Consensus.WebConsole;

/// <summary>
/// Adds the final slash to the address of the first page. A <c>Location</c> header would have to name the folder, and behind a proxy only
/// the browser knows that name. For the same reason the script cannot be a file.
/// </summary>
internal static class FolderRedirect
{
    private const string Script =
        "const to = new URL(location); if (!to.pathname.endsWith('/')) { to.pathname += '/'; location.replace(to); }";

    private const string Page = $"""
        <!DOCTYPE html>
        <html lang="en"><head><title>Akka.Consensus</title><link rel="icon" href="data:,"><script>{Script}</script></head>
        <body><p>The console's address must end with a slash. Add one. If there is one, make the proxy pass it on.</p></body></html>
        """;

    private static readonly string Policy =
        $"default-src 'none'; img-src data:; frame-ancestors 'none'; script-src {Assets.HashOf(Script)}";

    public static Task SendAsync(HttpContext context)
    {
        context.Response.Headers.ContentSecurityPolicy = Policy;
        return Results.Content(Page, "text/html; charset=utf-8").ExecuteAsync(context);
    }
}
