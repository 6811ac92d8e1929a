using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using static Akka.Consensus.WebConsole.Html;

namespace Akka.Consensus.WebConsole;

/// <summary>The parts that several pages have. All pages are in one folder, so relative links work behind any proxy.</summary>
internal static class Parts
{
    private static readonly (string Route, string Title)[] Menu =
    [
        ("./", "Overview"), ("cluster", "Akka cluster"), ("locks", "Locks"), ("graph", "Wait-for graph"), ("prefixes", "Prefixes"),
        ("sessions", "Sessions"), ("elections", "Elections"), ("partitions", "Partitions"), ("schedules", "Schedules"),
        ("transactions", "Transactions"), ("state-machines", "State machines"),
    ];

    /// <summary>A whole page. The form is outside the part that is replaced, so that typing is not disturbed.</summary>
    public static Html Document(string title, Html content, bool isLive, Html? form = null, Html? assets = null) => $"""
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
        <title>{title} · Akka.Consensus</title><link rel="icon" href="data:,">{assets ?? Assets.Linked}</head>
        <body><header><b>Akka.Consensus</b><nav aria-label="Pages">{Join(Menu, item =>
            $"""<a href="{item.Route}" aria-current="{(item.Title == title ? "page" : "false")}">{item.Title}</a>""")}</nav></header>
        <main><div class="title"><h1>{title}</h1><span id="age" class="quiet"></span></div>
        <p id="stale" class="notice bad" role="alert" hidden></p>{form}
        <div id="{(isLive ? "live" : "still")}" tabindex="-1">{content}</div></main>
        </body></html>
        """;

    public static Html Notice(string kind, string text) => $"""<p class="notice {kind}">{text}</p>""";

    /// <param name="name">For screen readers.</param>
    /// <param name="head">The columns, with bars between them. A column that ends with # holds numbers.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="cells">The cells of a row. Those beyond the last column are left out.</param>
    /// <param name="empty">The text in place of a table without rows.</param>
    public static Html Table<T>(string name, string head, IReadOnlyCollection<T> rows, Func<T, object?[]> cells, string empty)
    {
        if (rows.Count == 0)
            return $"""<p class="empty">{empty}</p>""";
        var columns = head.Split('|').Select(column => (Text: column.TrimEnd('#'), Kind: column.EndsWith('#') ? "number" : "text"))
            .ToList();
        return $"""
            <div class="scroll" role="region" aria-label="{name}" tabindex="0"><table>
            <thead><tr>{Join(columns, c => $"""<th scope="col" class="{c.Kind}">{c.Text}</th>""")}</tr></thead>
            <tbody>{Join(rows, row => $"<tr>{Join(cells(row).Zip(columns), c =>
                $"""<td class="{c.Second.Kind}" data-column="{c.Second.Text}">{c.First}</td>""")}</tr>")}
            </tbody></table></div>
            """;
    }

    /// <summary>Adds the last column of a table, which has the action buttons, for a user who may act.</summary>
    public static string WithActions(string head, bool mayAct) => mayAct ? $"{head}|Actions" : head;

    public static string Url(string route, params (string Key, object? Value)[] query) =>
        $"{route}?{string.Join('&', query.Select(pair => $"{pair.Key}={Uri.EscapeDataString($"{pair.Value}")}"))}";

    public static Html LockLink(string name, string? text = null) =>
        $"""<a class="name" href="{Url("lock", ("name", name))}">{Words.Name(text ?? name)}</a>""";

    public static Html Button(string text, string url) => $"""<a class="button" href="{url}">{text}</a>""";

    public static Html Badge(string kind, string text) => $"""<span class="badge {kind}">{text}</span>""";

    public static Html Bar(double part, double whole, string kind = "wait") => $"""
        <svg class="bar" aria-hidden="true">
        <rect class="{kind}" height="100%" width="{Math.Min(1, part / Math.Max(whole, 1)) * 100:0.#}%"/></svg>
        """;

    /// <summary>A text that may be long, and so may be wrapped.</summary>
    public static Html Prose(string? text) => $"""<span class="prose">{text ?? Words.None}</span>""";

    /// <summary>The name or the address of a caller or a node, which may be wrapped.</summary>
    public static Html Who(string? text) => $"""<span class="who">{text ?? Words.None}</span>""";

    public static Html Caller(ClaimStatus claim) => $"""
        {Who(Words.Who(claim))}<small>{Words.Process(claim.Client)} · session {claim.Request.Session.Value}{(
            claim.TraceId is { } trace ? Of($" · trace <code>{trace}</code>") : None)}</small>
        """;

    public static Html TakeAway(string name, ClaimStatus? holder) =>
        holder?.Token is { } token ? Button("Force-release", Url("take-away", ("name", name), ("token", token))) : None;

    /// <summary>A note below a table that has only the first rows.</summary>
    public static Html Omitted(int shown, int all) =>
        shown < all ? Of($"""<p class="quiet">Only the first {shown} of {all} are shown.</p>""") : None;

    public static Html More(string? next, string route, params (string, object?)[] query) =>
        next is null ? None : $"<p>{Button("Next page", Url(route, [.. query, ("after", next)]))}</p>";

    public static Html Incidents<T>(IReadOnlyCollection<Incident> incidents, Reading<T> reading)
    {
        const string Unrecorded = "Without a quorum, holders lose their locks when their sessions expire. Those losses are recorded "
            + "only after the quorum returns. Until then, see the holders' logs.";
        var table = Table("Incidents", "Ago#|Event", incidents, i => [Words.Of(reading.ReadAt - i.Time), Prose(Words.Of(i))],
            reading.IsConfirmed ? "The leader has recorded no deadlock, loss or change of leader since its start." : Unrecorded);
        return reading.IsConfirmed || incidents.Count == 0 ? table : Of($"""{table}<p class="quiet">{Unrecorded}</p>""");
    }
}
