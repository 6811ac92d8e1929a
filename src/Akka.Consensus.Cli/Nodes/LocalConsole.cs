using System.Net;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.WebConsole;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Cli;

/// <summary>The console on loopback. Other users of the machine and other web pages can reach that too, so it asks for a token.</summary>
internal sealed class LocalConsole(WebApplication web, string token) : IAsyncDisposable
{
    /// <summary>The address to open, with the token.</summary>
    public string Address => $"{web.Urls.First()}/?token={token}";

    public static async Task<LocalConsole> StartAsync(ActorSystem system, int port)
    {
        var (at, token) = (new IPEndPoint(IPAddress.Loopback, port), RandomNumberGenerator.GetHexString(32, lowercase: true));
        var builder = WebServer.Create(at);
        builder.Services.AddSingleton(system);
        var web = builder.Build();
        web.Use((context, next) => AdmitAsync(context, next, token));
        var user = $"{Environment.UserName}@{Environment.MachineName}";
        ConsoleRoutes.Map(web, "", _ => Task.FromResult<string?>(user));
        await WebServer.StartAsync(web, at);
        return new LocalConsole(web, token);
    }

    public async ValueTask DisposeAsync()
    {
        await web.StopAsync();
        await web.DisposeAsync();
    }

    private static Task AdmitAsync(HttpContext context, RequestDelegate next, string token)
    {
        // Browsers share cookies among the ports of a host.
        var (request, cookie) = (context.Request, $"akka-consensus-{context.Connection.LocalPort}");
        if (IsToken(request.Query["token"]))
        {
            context.Response.Cookies.Append(cookie, token, new CookieOptions { HttpOnly = true, SameSite = SameSiteMode.Lax });
            context.Response.Redirect("/");
            return Task.CompletedTask;
        }

        if (IsToken(request.Cookies[cookie])
            || (request.Headers.Authorization.ToString().Split(' ') is ["Bearer", var shown] && IsToken(shown)))
            return next(context);
        context.Response.StatusCode = StatusCodes.Status401Unauthorized;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync("Open the address that akka-consensus has printed, with its token.\n");

        bool IsToken(string? text) => ClientSecret.Of(token).Matches(ClientSecret.Of(text ?? ""));
    }
}
