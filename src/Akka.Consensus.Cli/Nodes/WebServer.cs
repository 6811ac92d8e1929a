using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Cli;

/// <summary>A web server inside a command. It reads no settings, logs nothing, and leaves the signals to the command.</summary>
internal static class WebServer
{
    public static WebApplicationBuilder Create(IPEndPoint at)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(at));
        builder.Services.AddRouting().AddSingleton<IHostLifetime, WithoutSignals>();
        return builder;
    }

    /// <exception cref="CliException">The port cannot be used.</exception>
    public static async Task StartAsync(WebApplication web, IPEndPoint at)
    {
        try
        {
            await web.StartAsync();
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            await web.DisposeAsync();
            throw new CliException(
                $"HTTP cannot be served on {at}: {failure.GetBaseException().Message.TrimEnd('.')}. Free the port, or choose another.");
        }
    }

    private sealed class WithoutSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
