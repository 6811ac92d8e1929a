using System.Diagnostics;
using System.Text.Json;
using Akka.Consensus.Inspection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.WebConsole;

/// <summary>What a page depends on besides its reading, which all users share.</summary>
/// <param name="Query">The request's query.</param>
/// <param name="MayAct">Whether the user may act. Other users see no action buttons.</param>
internal sealed record Visit(IQueryCollection Query, bool MayAct);

/// <summary>A page that is kept up to date.</summary>
internal sealed record View<T>(string Route, string Title, Func<IQueryCollection, Task<Reading<T>>> Read,
    Func<Reading<T>, Visit, Html> Draw, Func<IQueryCollection, Html>? Form);

/// <summary>Serves a view as a page, as JSON, or as server-sent events. Thread-safe.</summary>
/// <param name="services">The host's services.</param>
/// <param name="operatorOf">The name of a request's user; null if that user may not act.</param>
internal sealed class LiveViews(IServiceProvider services, Func<HttpContext, Task<string?>> operatorOf)
{
    private const int MaxShared = 64;

    // A stream is authorized when it begins, so it ends now and then. The browser begins the next.
    private const int UpdatesOfStream = 80;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(750);

    // However many browsers show a view, the group is asked at most this often for it.
    private static readonly TimeSpan Sharing = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, (long At, Task Reading)> _shared = [];

    /// <summary>The status of an answer that reports this failure; null if it is no fault of the request or the group.</summary>
    public static int? StatusOf(Exception failure) => failure switch
    {
        BadHttpRequestException bad => bad.StatusCode,
        UnauthorizedAccessException => StatusCodes.Status403Forbidden,
        OperationRefusedException => StatusCodes.Status409Conflict,
        ConsensusUnavailableException or ConsensusOverloadedException or ObjectDisposedException => StatusCodes.Status503ServiceUnavailable,
        _ => null,
    };

    /// <summary>A message that begins with a node's id keeps its spelling.</summary>
    public static string Sentence(Exception failure) => failure.Message.TrimEnd('.') is var text && text.Split(' ')[0].All(char.IsLetter)
        ? $"{char.ToUpperInvariant(text[0])}{text[1..]}."
        : $"{text}.";

    public static Task SendAsync(HttpContext context, Html document, int status = StatusCodes.Status200OK) =>
        Results.Content(document.ToString(), "text/html; charset=utf-8", statusCode: status).ExecuteAsync(context);

    public Task AnswerAsync<T>(HttpContext context, View<T> view)
    {
        var (request, accept) = (context.Request, context.Request.Headers.Accept.ToString());
        if (accept.Contains("text/event-stream", StringComparison.Ordinal))
            return StreamAsync(context, view);
        var isJson = request.Query["format"] == "json" || accept.StartsWith("application/json", StringComparison.Ordinal);

        // The links are relative to the folder.
        var path = (request.PathBase + request.Path).ToUriComponent();
        if (isJson || path.Length == 0 || path.EndsWith('/') == (view.Route == "/"))
            return AnswerOnceAsync(context, view, isJson);
        if (view.Route != "/")
            return Results.Redirect($"../{view.Route}{request.QueryString}").ExecuteAsync(context);

        // Only a browser follows the links.
        return accept.Contains("text/html", StringComparison.Ordinal)
            ? FolderRedirect.SendAsync(context)
            : AnswerOnceAsync(context, view, isJson);
    }

    private static Html Content<T>(View<T> view, Reading<T> reading, Visit visit) => $"""
        {(Diagnosis.Caveat(reading) is { } caveat ? Parts.Notice("warn", caveat) : Html.None)}{view.Draw(reading, visit)}
        <p class="quiet source" data-state="{StateOf(reading)}">Read from {reading.AnsweredBy} at {reading.ReadAt.UtcDateTime:HH:mm:ss} UTC.
        {(visit.MayAct ? "" : Actions.ReadOnly)}</p>
        """;

    /// <summary>For the corner of the page.</summary>
    private static string StateOf<T>(Reading<T> reading) =>
        reading.IsConfirmed ? "live" : reading.MinimumAge is { } age ? $"unconfirmed, at least {Words.Of(age)} old" : "unconfirmed";

    private async Task<Visit> VisitOfAsync(HttpContext context) =>
        new(context.Request.Query, MayAct: await operatorOf(context).ConfigureAwait(false) is not null);

    private async Task AnswerOnceAsync<T>(HttpContext context, View<T> view, bool isJson)
    {
        var (visit, form) = (await VisitOfAsync(context).ConfigureAwait(false), view.Form?.Invoke(context.Request.Query));
        try
        {
            var reading = await ReadAsync(context.Request, view).ConfigureAwait(false);
            await (isJson
                ? Results.Content(ReadingJson.Of(reading), "application/json").ExecuteAsync(context)
                : SendAsync(context, Parts.Document(view.Title, Content(view, reading, visit), isLive: true, form))).ConfigureAwait(false);
        }
        catch (Exception failure) when (StatusOf(failure) is { } status)
        {
            var page = Parts.Document(view.Title, Parts.Notice("bad", Sentence(failure)), failure is not BadHttpRequestException, form);
            await (isJson ? Results.Problem(failure.Message, statusCode: status).ExecuteAsync(context) : SendAsync(context, page, status))
                .ConfigureAwait(false);
        }
    }

    private async Task StreamAsync<T>(HttpContext context, View<T> view)
    {
        var visit = await VisitOfAsync(context).ConfigureAwait(false);

        // An open stream must not keep the host from stopping.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted,
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        (context.Response.ContentType, context.Response.Headers["X-Accel-Buffering"]) = ("text/event-stream", "no");
        try
        {
            await context.Response.WriteAsync("retry: 500\n\n", end.Token).ConfigureAwait(false);
            for (var update = 0; update < UpdatesOfStream; update++)
            {
                await Task.Delay(Interval, end.Token).ConfigureAwait(false);
                var (kind, text) = await UpdateAsync(context.Request, view, visit).WaitAsync(end.Token).ConfigureAwait(false);
                await context.Response.WriteAsync($"event: {kind}\ndata: {JsonSerializer.Serialize(text)}\n\n", end.Token)
                    .ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The browser has left, or the host stops.
        }
    }

    private async Task<(string Kind, string Text)> UpdateAsync<T>(HttpRequest request, View<T> view, Visit visit)
    {
        try
        {
            return ("view", Content(view, await ReadAsync(request, view).ConfigureAwait(false), visit).ToString());
        }
        catch (Exception failure) when (StatusOf(failure) is not null)
        {
            return ("failed", Sentence(failure));
        }
    }

    private Task<Reading<T>> ReadAsync<T>(HttpRequest request, View<T> view)
    {
        var (key, query) = (view.Route + request.QueryString, new QueryCollection(request.Query.ToDictionary()));
        lock (_shared)
        {
            if (_shared.TryGetValue(key, out var known) && (!known.Reading.IsCompleted || Stopwatch.GetElapsedTime(known.At) < Sharing))
                return (Task<Reading<T>>)known.Reading;
            if (_shared.Count >= MaxShared)
                _shared.Clear();
            var reading = Task.Run(() => view.Read(query));
            _shared[key] = (Stopwatch.GetTimestamp(), reading);
            return reading;
        }
    }
}
