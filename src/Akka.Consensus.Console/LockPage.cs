using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>One request in a timeline. It has not waited, not held, or not ended if the respective time is null.</summary>
internal sealed record Turn(string Who, DateTimeOffset? Queued, DateTimeOffset? Granted, DateTimeOffset? Ended, string State);

/// <summary>What the page of a lock shows.</summary>
internal sealed record LockView(LockDetails Details, IReadOnlyList<Turn> Timeline, IReadOnlyList<Incident> LeaderChanges);

/// <summary>One lock: its holders, its queue, and a timeline.</summary>
internal static class LockPage
{
    private const int Events = 60;
    private const int PresentTurns = 12;

    public static async Task<LockView> ReadAsync(ConsensusInspector.Source source, string name)
    {
        var details = await source.DescribeAsync(name).ConfigureAwait(false);
        var now = source.Now;
        var past = await new EventReader(source.Locks, name) { Only = source.Only }.LastAsync(Events, source.Cancellation)
            .ConfigureAwait(false);
        var open = (await source.ListSessionsAsync(after: 0).ConfigureAwait(false)).Items.ToDictionary(s => s.Session);
        var turns = new Dictionary<RequestId, Turn>();
        foreach (var request in past.Events.Where(e => e.Owner.Sequence > 0 && past.TimeOf(e) is not null).GroupBy(e => e.Owner))
        {
            var (session, last) = (request.Key.Session.Value, request.Last());
            var who = open.TryGetValue(session, out var known) ? $"session {session} on {known.Node ?? Words.Process(known.Client)}"
                : $"session {session}";
            if (last.Kind is not (LockEventKind.Queued or LockEventKind.Granted))
                turns[request.Key] =
                    new Turn(who, At(LockEventKind.Queued), At(LockEventKind.Granted), past.TimeOf(last), Words.Of(last.Kind));
            else if (details.Holders.FirstOrDefault(h => h.Request == request.Key) is { } holder)
                turns[request.Key] = new Turn(Words.Who(holder), At(LockEventKind.Queued), now - holder.Age, null, "holds");

            DateTimeOffset? At(LockEventKind kind) => request.Where(e => e.Kind == kind).Select(past.TimeOf).FirstOrDefault();
        }

        foreach (var claim in details.Holders.Take(PresentTurns))
            turns.TryAdd(claim.Request, new Turn(Words.Who(claim), null, now - claim.Age, null, "holds"));
        foreach (var claim in details.Waiters.Take(PresentTurns))
            turns.TryAdd(claim.Request, new Turn(Words.Who(claim), now - claim.Age, null, null, "waits"));
        var activity = await ConsensusInspector.FindActivityAsync(source).ConfigureAwait(false);
        return new LockView(details, [.. turns.Values.Where(t => (t.Queued ?? t.Granted) is not null || IsLost(t)).OrderBy(Begin)],
            [.. activity.Incidents.Where(i => i.Kind == IncidentKind.LeaderChange)]);
    }

    public static Html Draw(Reading<LockView> reading, bool mayAct)
    {
        var details = reading.Value.Details;
        var (name, permits) = (details.Name, details.Permits);
        return $"""
            <p class="subject name">{Words.Name(name)}</p>
            <h2>Holders ({details.Holding})</h2>
            {Table("Holders", WithActions("Holder|Mode|Token|Held for#|Value", mayAct), details.Holders,
                c => [Caller(c), Words.ModeOf(c, permits), c.Token, Words.AgeOf(c), Prose(c.Value), TakeAway(name, c)],
                "The lock is not held.")}
            {Omitted(details.Holders.Count, details.Holding)}
            {Join(details.KeptBack, kept => Delay(name, kept, mayAct))}
            <h2>Queue ({details.Waiting})</h2>
            {Table("Queue", "Place#|Waiter|Mode|Waits for#|Value", details.Waiters.Index().ToList(),
                c => [c.Index + 1, Caller(c.Item), Words.ModeOf(c.Item, permits), Words.AgeOf(c.Item), Prose(c.Item.Value)],
                "No requests are waiting.")}
            {Omitted(details.Waiters.Count, details.Waiting)}
            <h2>Timeline</h2>
            {Timeline(reading.Value, reading.ReadAt)}
            """;
    }

    private static Html Delay(string name, KeptBackStatus kept, bool mayAct) => $"""
        <div class="notice warn">A lock delay of {Words.Of(kept.Delay)} is in effect, because {Words.Process(kept.Client)} lost token
        {kept.Token}.{(kept.Remaining is null ? "" : $" It {Words.EndOf(kept)}.")}
        {(mayAct ? Button("End the delay", Url("end-delay", ("name", name), ("token", kept.Token))) : None)}</div>
        """;

    private static bool IsLost(Turn turn) => turn.State is "lost" or "revoked" or "deadlocked";

    private static DateTimeOffset? Begin(Turn turn) => turn.Queued ?? turn.Granted ?? turn.Ended;

    private static Html Timeline(LockView view, DateTimeOffset now)
    {
        if (view.Timeline.Count == 0)
            return $"""<p class="empty">The responding node has no timed history of this lock.</p>""";
        var start = Begin(view.Timeline[0])!.Value;
        var changes = view.LeaderChanges.Where(change => change.Time >= start).ToList();
        return $"""
            <p class="quiet">The last {Words.Of(now - start)}, up to now:
            <span class="key wait">waits</span> <span class="key hold">holds</span>
            <span class="key loss">lost</span> <span class="key change">new leader</span></p>
            <div class="timeline">{Table("Timeline", "Who|Time|Waited#|Held#|State", view.Timeline, turn =>
            [
                turn.Who, Track(turn), Length(turn.Queued, turn.Granted ?? turn.Ended), Length(turn.Granted, turn.Ended),
                Badge(IsLost(turn) ? "bad" : "plain", turn.State),
            ], "")}</div>
            """;

        double X(DateTimeOffset? time) => Math.Clamp(((time ?? now) - start).Ticks * 99.0 / Math.Max(1, (now - start).Ticks), 0, 99);

        // A node that lagged has applied both events at once, and does not know how much time lay between them.
        string Length(DateTimeOffset? from, DateTimeOffset? to) =>
            from is null || from == to ? Words.None : Words.Short((to ?? now) - from.Value);

        Html Span(string kind, DateTimeOffset? from, DateTimeOffset? to) => from is null
            ? None
            : $"""<rect class="{kind}" x="{X(from):0.##}%" width="{Math.Max(0.3, X(to) - X(from)):0.##}%" y="7" height="12"/>""";

        Html Track(Turn turn) => $"""
            <svg aria-hidden="true">{Span("wait", turn.Queued, turn.Granted ?? turn.Ended)}{Span("hold", turn.Granted, turn.Ended)}
            {(IsLost(turn) ? Of($"""<circle class="loss" cx="{X(turn.Ended):0.##}%" cy="13" r="6"/>""") : None)}
            {Join(changes, change => $"""<line class="change" x1="{X(change.Time):0.##}%" x2="{X(change.Time):0.##}%" y2="100%"/>""")}</svg>
            """;
    }
}
