using Akka.Consensus.Inspection;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>What the first page shows.</summary>
/// <param name="Summary">Health and contention.</param>
/// <param name="Members">The members with their lag; null without a quorum.</param>
/// <param name="Incidents">The latest incidents.</param>
internal sealed record Overview(GroupSummary Summary, IReadOnlyList<GroupMember>? Members, IReadOnlyList<Incident> Incidents);

/// <summary>The pages that say why requests wait.</summary>
internal static class ContentionPages
{
    private const int Blockers = 10;
    private const int LatestIncidents = 6;

    public static Html First(Reading<Overview> reading, bool mayAct)
    {
        var (summary, contention) = (reading.Value.Summary, reading.Value.Summary.Contention);
        var blockers = contention?.Blockers.Take(Blockers).ToList() ?? [];
        var more = (contention?.Blockers.Count ?? 0) - blockers.Count;
        return $"""
            <div class="notice {(summary.IsHealthy ? "good" : reading.IsConfirmed ? "warn" : "bad")}"><strong>{summary.Health}</strong>
            {Join(summary.Problems.Concat(summary.Notices).Concat(summary.Downed.Select(Diagnosis.Of)), line => $"<br>{line}")}</div>
            <h2>Root blockers</h2>
            {Table("Root blockers", WithActions("Lock|Holder|Held for#|Waiting#|Time waited#|Share", mayAct), blockers,
                blocker => Cells(blocker, blockers[0].Waited), Diagnosis.Of(contention))}
            {(more > 0 ? Of($"""<p class="quiet">And {more} more: see the <a href="graph">graph</a>.</p>""") : None)}
            <h2>Members</h2>
            {Members(reading.Value, mayAct)}
            <h2>Latest incidents</h2>
            {Incidents([.. reading.Value.Incidents.Take(LatestIncidents)], reading)}
            """;
    }

    public static Html Prefixes(Reading<LockActivity> reading)
    {
        var prefixes = reading.Value.Prefixes;
        return $"""
            <p class="quiet">The last {Words.Of(reading.Value.Window)}. Waits and holds are counted when they complete.</p>
            {Table("Prefixes", "Prefix|Acquires#|Waits#|Mean wait#|Time waited#|Share|Time held#|Losses#", prefixes, p =>
            [
                p.Prefix.Length > 0 ? Of($"""<a class="name" href="{Url("locks", ("prefix", p.Prefix))}">{p.Prefix}</a>""") : "all others",
                p.Acquires, p.Waits, Words.Mean(p.Waited, p.Waits), Words.Short(p.Waited), Bar(p.Waited.Ticks, prefixes[0].Waited.Ticks),
                Words.Short(p.Held), p.Losses,
            ], "No lock was used in that time.")}
            <h2>Incidents</h2>
            {Incidents(reading.Value.Incidents, reading)}
            """;
    }

    private static object?[] Cells(RootBlocker blocker, TimeSpan worst)
    {
        var behind = blocker.Locks.Count(name => name != blocker.Name);
        return
        [
            Of($"{LockLink(blocker.Name)}{(behind > 0 ? Of($"<small>and {Words.Count(behind, "lock")} behind it</small>") : None)}"),
            blocker.Holder is { } holder ? Of($"{(blocker.IsInCycle ? Badge("bad", "deadlock") : None)} {Caller(holder)}") : "a lock delay",
            Words.AgeOf(blocker.Holder), blocker.Waiting, Words.AtLeast(blocker.Waited, blocker.IsWaitedPartial),
            Bar(blocker.Waited.Ticks, worst.Ticks),
            blocker.Holder is null ? Button("See the delay", Url("lock", ("name", blocker.Name))) : TakeAway(blocker.Name, blocker.Holder),
        ];
    }

    private static Html Members(Overview overview, bool mayAct)
    {
        var status = overview.Summary.Status;
        var rows = status.Members.Select(m => (m.Id, m.Address, m.Role, State: HealthWords.Of(m), IsVoter: true))
            .Concat((overview.Members ?? []).Where(m => status.Members.All(voter => voter.Id != m.Id))
                .Select(m => (m.Id, Address: default(string), Role: m.Role.ToString().ToLowerInvariant(), State: HealthWords.Of(m),
                IsVoter: false)));
        return Table("Members", WithActions("Node|Role|State|Entries behind#|Address", mayAct), rows.ToList(), m =>
        [
            Of($"<b>{m.Id}</b>"), m.Role,
            Badge(m.State switch { "up" => "good", "joining" => "plain", HealthWords.Drained => "warn", _ => "bad" }, m.State),
            overview.Members?.FirstOrDefault(known => known.Id == m.Id && known.Answers)?.Behind ?? (object)Words.None,
            Who(m.Address),
            status.Ballot is not { } ballot || m.State != "up" ? None : Of($"""
                {Button("Drain", Url("drain", ("node", m.Id), ("ballot", ballot)))}
                {(m.IsVoter && m.Id != status.Leader ? Button("Make leader", Url("transfer", ("node", m.Id), ("ballot", ballot))) : None)}
                """),
        ], "This node is in no group yet.");
    }
}
