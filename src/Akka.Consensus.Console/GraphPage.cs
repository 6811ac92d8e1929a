using System.Globalization;
using Akka.Consensus.Inspection;
using static Akka.Consensus.WebConsole.Html;

namespace Akka.Consensus.WebConsole;

/// <summary>The wait-for graph: a tree for each root blocker. An arrow leads from a lock to the one for which its holder waits.</summary>
internal static class GraphPage
{
    private const int Width = 290, Height = 68, Column = Width + 56, Row = Height + 14, MaxCharacters = 36;

    public static Html Draw(Reading<Contention> reading)
    {
        var contention = reading.Value;
        var behind = contention.Locks.SelectMany(l => l.BlockedBy.Select(b => (b.WaitsFor, Lock: l)))
            .ToLookup(e => e.WaitsFor, e => e.Lock);
        var (placed, arrows, rows) = (new Dictionary<string, (ContendedLock Lock, int X, int Y)>(), new List<Html>(), 0);
        foreach (var root in contention.Blockers.Select(b => contention.Locks.First(l => l.Name == b.Name)).Concat(contention.Locks))
            Place(root, depth: 0);
        if (placed.Count == 0)
            return $"""<p class="empty">No requests are waiting for a lock.</p>""";

        // Long names may differ only in the part that is cut out.
        var titles = placed.Keys.GroupBy(name => Cut(Words.Name(name), MaxCharacters - 8))
            .SelectMany(alike => alike.Select((name, i) => KeyValuePair.Create(name, i == 0 ? alike.Key : $"{alike.Key} ({i + 1})")))
            .ToDictionary();
        return $"""
            <p class="quiet">Root blockers are on the left. An arrow leads from a lock to the one for which its holder waits.
            {contention.Locks.Count} of {Words.Count(contention.Count, "lock")} with waiters are shown.</p>
            <div class="scroll" role="region" aria-label="Wait-for graph" tabindex="0">
            <svg class="graph" width="{placed.Values.Max(p => p.X) + Width + 14}" height="{rows * Row + 12}">
            <defs><marker id="tip" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto">
            <path d="M0 0L8 4L0 8z"/></marker></defs>
            {Join(arrows, arrow => arrow)}{Join(placed.Values, p => Box(p.Lock, titles[p.Lock.Name], p.X, p.Y))}</svg></div>
            """;

        void Place(ContendedLock named, int depth)
        {
            var (x, y) = (12 + depth * Column, 12 + rows * Row);
            if (!placed.TryAdd(named.Name, (named, x, y)))
                return;
            var first = rows;
            foreach (var waiting in behind[named.Name].Distinct())
            {
                Place(waiting, depth + 1);
                var (_, fromX, fromY) = placed[waiting.Name];
                Html line = $"M{fromX} {fromY + Height / 2}h-24V{y + Height / 2}H{x + Width}";
                if (fromX > x)
                    arrows.Add($"""<path class="arrow" marker-end="url(#tip)" d="{line}"/>""");
            }

            rows = Math.Max(rows, first + 1);
        }
    }

    private static Html Box(ContendedLock named, string title, int x, int y)
    {
        var first = named.BlockedBy.Count > 0 ? named.BlockedBy[0] : null;
        var holder = first is null ? "lock delay in effect"
            : (first.Claim.Token is null ? "next: " : named.Holding > 1 ? $"{named.Holding} holders: " : "held by ")
            + Words.Who(first.Claim);
        var waiters = $"{named.Waiting} waiting: {Words.Who(named.FirstWaiter)}";
        return $"""
            <a href="{Parts.Url("lock", ("name", named.Name))}"><title>{named.Name}; {holder}; {waiters}</title>
            <rect class="{(x < Column ? "root" : "box")}" x="{x}" y="{y}" width="{Width}" height="{Height}" rx="6"/>
            <text class="name" x="{x + 12}" y="{y + 21}">{title}</text>
            <text x="{x + 12}" y="{y + 39}">{Cut(holder, MaxCharacters)}</text>
            <text class="quiet" x="{x + 12}" y="{y + 57}">{Cut(waiters, MaxCharacters)}</text></a>
            """;
    }

    /// <summary>Cuts out the middle, because names often differ only at their ends.</summary>
    private static string Cut(string text, int columns)
    {
        List<string> letters = [];
        for (var each = StringInfo.GetTextElementEnumerator(text); each.MoveNext();)
            letters.Add(each.GetTextElement());
        if (letters.Sum(WidthOf) <= columns)
            return text;
        var half = (columns - 1) / 2;
        var (first, last) = (Fitting(letters, half), Fitting(Enumerable.Reverse(letters), half));
        return $"{string.Concat(letters.Take(first))}…{string.Concat(letters.TakeLast(last))}";
    }

    private static int Fitting(IEnumerable<string> letters, int columns) => letters.TakeWhile(l => (columns -= WidthOf(l)) >= 0).Count();

    // The scripts of East Asia and the emoji, which take two columns, all come after this character.
    private static int WidthOf(string letter) => letter[0] >= '\u1100' ? 2 : 1;
}
