using System.CommandLine;
using System.Net;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;

namespace Akka.Consensus.Cli;

/// <summary>A node's <c>/healthz</c>, <c>/readyz</c> and <c>/metrics</c>. They show nothing of any lock, and change nothing.</summary>
internal sealed class NodeHttp : IAsyncDisposable
{
    private readonly WebApplication _web;

    private NodeHttp(WebApplication web) => _web = web;

    /// <summary>The node; null while it starts.</summary>
    public ActorSystem? Node { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public static Option<IPEndPoint?> Option() => new("--http")
    {
        Description = "Serve /healthz, /readyz and /metrics there, such as 0.0.0.0:8080; a port alone is on loopback.",
        HelpName = "IP:PORT",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (!IPEndPoint.TryParse(text.Contains(':', StringComparison.Ordinal) ? text : $"127.0.0.1:{text}", out var at) || at.Port == 0)
                result.AddError($"--http {text} is invalid. Give a port or an address, such as 8080 or 0.0.0.0:8080.");
            return at is null ? null : new IPEndPoint(IPAddress.Parse(Ports.Bindable(at.Address.ToString())), at.Port);
        },
    };

    public static async Task<NodeHttp> StartAsync(IPEndPoint at)
    {
        var builder = WebServer.Create(at);
        builder.Services.AddSingleton(_ => OpenTelemetry.Sdk.CreateMeterProviderBuilder()
            .AddMeter(ConsensusTelemetry.Name, "System.Runtime").AddPrometheusExporter().Build());
        var http = new NodeHttp(builder.Build());
        http._web.UseOpenTelemetryPrometheusScrapingEndpoint();
        http._web.MapMethods("/healthz", [HttpMethods.Get, HttpMethods.Head], http.AnswerLivenessAsync);
        http._web.MapMethods("/readyz", [HttpMethods.Get, HttpMethods.Head], http.AnswerReadinessAsync);
        await WebServer.StartAsync(http._web, at);
        return http;
    }

    public ValueTask DisposeAsync() => _web.DisposeAsync();

    private static Task AnswerAsync(HttpContext context, bool isGood, string text)
    {
        context.Response.StatusCode = isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(text + "\n", context.RequestAborted);
    }

    /// <summary>It must not depend on a quorum: restarting the nodes that are left would not bring one back.</summary>
    private Task AnswerLivenessAsync(HttpContext context) => Node is { } node && Consensus.Get(node).Failed is { IsCompleted: true } failed
        ? AnswerAsync(context, isGood: false, failed.Result)
        : AnswerAsync(context, isGood: true, Node is null ? "The node is starting." : "The node is running.");

    private async Task AnswerReadinessAsync(HttpContext context)
    {
        if (Node is not ExtendedActorSystem node)
        {
            await AnswerAsync(context, isGood: false, "The node is starting.");
            return;
        }

        var (consensus, own) = (Consensus.Get(node), node.Provider.DefaultAddress);
        var gateway = new NodeGateway(node, own);
        if (!consensus.Peers.Identity.Membership.IsKnown && consensus.View.Waits is { } reason)
        {
            var serves = consensus.Peers.StandByFor is not null && await NodeHealth.ReachesQuorumAsync(node, context.RequestAborted);
            await AnswerAsync(context, serves, serves ? reason : $"This node is in no group yet. {reason}");
            return;
        }

        if (Remoting.TcpTransport.TlsOf(node)?.Expired is { } expired)
        {
            await AnswerAsync(context, isGood: false, expired);
            return;
        }

        var health = await NodeHealth.LookAsync(gateway, own, context.RequestAborted);
        await AnswerAsync(context, health is { IsHealthy: true } or { IsDegraded: true }, health?.Says ??
            "The node's voter does not respond. See its log.");
    }
}
