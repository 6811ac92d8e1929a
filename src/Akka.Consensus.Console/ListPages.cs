using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>The pages that are one list.</summary>
internal static class ListPages
{
    public static Html Search(string prefix) => $"""
        <form class="search" method="get"><label for="prefix">Names that begin with</label>
        <input id="prefix" name="prefix" type="search" value="{Exact(prefix)}" maxlength="512"><button>Search</button></form>
        """;

    public static Html Locks(LockListing page, string prefix) => $"""
        {(page is { Items: [], Unheld: [_, ..] } ? None : Table("Locks", "Lock|Holder|Mode|Holders#|Waiting#|Token", page.Items,
            l => [LockLink(l.Name), Who(Words.Who(l)), Words.Of(l.Mode, l.Permits), l.Holders, l.Waiting, l.Token],
            prefix.Length > 0 ? "No such lock is held." : "The application holds no lock."))}
        {(page.Unheld.Count == 0 ? None : Table("Locks without a holder", "Lock without a holder|Not granted because of|Waiting#",
            page.Unheld, l => [LockLink(l.Name), Prose(Words.Of(l)), l.Waiting], ""))}
        {(prefix.Length > 0 && page is { Items: [], Unheld: [] } ? Of($"<p>See the history of {LockLink(prefix)}.</p>") : None)}
        {More(page.Next, "locks", ("prefix", prefix))}
        {(prefix.Length > 0 ? None : Of($"""
            <p class="quiet">Leases, elections, partitions, scheduled jobs and cluster members have
            <a href="{Url("locks", ("prefix", LockSearch.OwnPrefix))}">locks of their own</a>.</p>
            """))}
        """;

    public static Html Sessions(Page<SessionStatus> page, bool mayAct) => $"""
        {Table("Sessions", WithActions("Session#|Node|Client|Time to live#|Requests#|Locks", mayAct), page.Items, s =>
        [
            s.Session, Who(s.Node), Of($"<code>{s.Client}</code>"), Words.Of(s.TimeToLive), s.Requests, Prose(Words.RequestsOf(s)),
            Button("End", Url("end-session", ("session", s.Session), ("client", s.Client))),
        ], "No session is open.")}
        {More(page.Next, "sessions")}
        """;

    public static Html Elections(LockListing page) => $"""
        {Table("Elections", "Election|Leader|Value|Term|Other candidates#", page.Items, l =>
        [
            LockLink(l.Name, l.Name[ElectionName.Prefix.Length..]), Who(Words.Who(l)), Prose(l.Value),
            l.Token, l.Waiting,
        ], "No election has a leader.")}
        {More(page.Next, "elections")}
        <p class="quiet">Singletons and shards hold <a href="{Url("locks", ("prefix", LeaseName.Prefix))}">leases</a>.</p>
        """;

    public static Html Partitions(List<PartitionedWork> all) => all.Count == 0
        ? Of($"""<p class="empty">{PartitionedWork.NoneKnown}</p>""")
        : Join(all, work => $"""
            <h2><span class="name">{work.Name}</span></h2>
            {(work.Unowned.Count == 0
                ? Of($"""<p class="quiet">{Words.Count(work.Count, "partition")}, all owned.</p>""")
                : Notice("warn", $"Unowned: {work.Unowned.Count} of {work.Count} partitions ({PartitionedWork.Ranges(work.Unowned)})."))}
            {Table($"Owners of {work.Name}", "Owner|Session#|State|Count#|Share|Partitions", work.Owners, owner =>
            [
                Who(owner.Node), owner.Session, Badge(owner.IsLeaving ? "warn" : "good", PartitionedWork.StateOf(owner)),
                owner.Partitions.Count, Bar(owner.Partitions.Count, work.Count, "hold"), Prose(PartitionedWork.Ranges(owner.Partitions)),
            ], "It has no replica.")}
            """);

    public static Html StateMachines(IReadOnlyList<StateMachineStatus> all) =>
        Table("State machines", "State machine or map|Node|Condition|Size#|Limit#|Used|Version#|Problem", all, m =>
        [
            Of($"""<span class="name">{m.Name}</span>"""), m.Node,
            Badge(m.Problem is not null ? "bad" : m.Condition == StateMachineCondition.Running ? "good" : "plain", Words.Of(m.Condition)),
            Size(m.Bytes), m.Limit > 0 ? Size(m.Limit) : Words.None,
            m.Limit > 0 ? Bar(m.Bytes, m.Limit, m.Bytes >= 0.8 * m.Limit ? "loss" : "hold") : None, m.Version,
            Prose(m.Problem ?? Words.None),
        ], "The group has no state machine or Paxos map.");

    private static Html Size(long bytes) =>
        bytes < 1024 ? Of($"{bytes} B") : bytes < 1 << 20 ? Of($"{bytes / 1024.0:0.#} KiB") : Of($"{bytes / 1048576.0:0.#} MiB");
}
