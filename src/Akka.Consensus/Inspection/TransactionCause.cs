using System.Text.RegularExpressions;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Inspection;

/// <summary>Why a transaction has not ended.</summary>
/// <param name="State">The state of the whole transaction.</param>
/// <param name="Text">The cause, for people.</param>
/// <param name="At">The host and port of the first participant in the text; null if unknown.</param>
internal sealed partial record TransactionCause(string State, string Text, string? At = null)
{
    private const int MaxNamed = 3;
    private const string Acceptor = "acceptor ";
    private const string Coordinator = "coordinator ";
    private const string Majority = "a majority of ";

    // An entity reports a transaction at its next tick. Until then, a missing or outdated report says nothing about the cause.
    private static readonly TimeSpan ReportDelay = 2 * new CommitSettings().DecisionWait;

    /// <summary>The transactions that it waits for.</summary>
    public IReadOnlyList<TransactionId> Blockers { get; private init; } = [];

    /// <summary>The id that the caller gave. <c>ExecuteAsync</c> appends a random number to it for each attempt.</summary>
    public static string RequestOf(TransactionId id) => AttemptSuffix().Replace(id.Value, "");

    /// <summary>
    /// Most reports name a symptom: each participant that has voted waits for the voters, and each voter for the others. So the causes are
    /// tried in a fixed order, and the voters are named only if they did not respond, or if no participant explains the wait.
    /// </summary>
    /// <param name="reports">All reports of one transaction.</param>
    /// <param name="responders">The ids of the nodes that responded; null if unknown.</param>
    /// <param name="faults">Why participants do not vote.</param>
    public static TransactionCause Of(IReadOnlyList<TransactionStatus> reports, IReadOnlySet<string>? responders, KnownFaults faults)
    {
        var call = reports.FirstOrDefault(report => report.IsCall);
        reports = [.. reports.Where(report => !report.IsCall)];

        // A first attempt may have the id of its call, and its abort is still being delivered when the call waits again.
        if (call is not null && (reports.Count == 0 || call.State == TransactionStatus.Waiting))
            return FindFaulty(call, call.State, faults) ?? DescribeCall(call);
        return FindUnconfirmed(reports, faults) ?? FindUnreachableDeciders(reports, responders) ?? FindPreparing(reports, faults)
            ?? FindSilent(reports, faults) ?? FindFaulty(call, UndecidedState(reports), faults)
            ?? (IsYoung(reports) ? new(UndecidedState(reports), "in progress") : DescribeUndecided(reports));
    }

    private static TransactionCause? FindFaulty(TransactionStatus? call, string state, KnownFaults faults)
    {
        var names = call is null ? [] : ParticipantNames.AwaitedBy(call);
        var faulty = names.FindAll(name => faults.Find(name) is not null) is [_, ..] known ? known
            : names.Where(name => faults.FindRelated(name) is not null).Take(1);
        return Join(state, [.. faulty.Select(name => (faults.Describe(name, "is needed"), faults.PlaceOf(name)))]);
    }

    private static TransactionCause DescribeCall(TransactionStatus call)
    {
        var names = ParticipantNames.AwaitedBy(call).ConvertAll(ParticipantNames.Short);
        return new(call.State, call.State == TransactionStatus.Attempting ? "waits for the response of a coordinator"
            : $"waits until {string.Join(", ", names.Take(MaxNamed))}{(names.Count > MaxNamed ? ", ..." : "")} can take the request",
            ParticipantNames.HostOf(call.Place));
    }

    private static TransactionCause? FindUnconfirmed(IReadOnlyList<TransactionStatus> reports, KnownFaults faults)
    {
        // Of several coordinators, the one with the shortest list has heard the most.
        var decided = reports.Where(r => r.State is "committed" or "aborted").MinBy(r => r.Awaited.Length);
        var finishing = reports.Where(r => r.State == "finishing").ToList();
        if (decided is null && finishing.Count == 0)
            return null;
        var (state, decision) = (decided?.State ?? "decided", decided?.State switch
        {
            "committed" => "the commit",
            "aborted" => "the abort",
            _ => "the decision",
        });
        var names = decided is null ? [] : ParticipantNames.AwaitedBy(decided);
        return Join(state,
        [
            .. finishing.Select(r => (faults.Describe(FullNameOf(r), $"is still applying {decision}"), r.Place)),
            .. names.Where(name => !finishing.Exists(r => ParticipantNames.IsFrom(r, name)))
                .Select(name => (faults.Describe(name, $"has not confirmed {decision}"), faults.PlaceOf(name))),
        ]) ?? new(state, $"a participant has not confirmed {decision}");
    }

    private static TransactionCause? FindUnreachableDeciders(IReadOnlyList<TransactionStatus> reports, IReadOnlySet<string>? responders)
    {
        if (responders is null)
            return null;
        if (CoordinatorOf(reports) is { } coordinator && !responders.Contains(coordinator))
            return new(UndecidedState(reports), $"waits for the decision of coordinator {coordinator}, which did not respond");
        var acceptors = AcceptorsOf(reports);
        var silent = acceptors.Where(acceptor => !responders.Contains(acceptor)).ToList();
        return silent.Count > 0 && 2 * silent.Count >= acceptors.Count
            ? new(UndecidedState(reports), $"has no quorum, because its acceptors {string.Join(", ", silent)} did not respond")
            : null;
    }

    private static TransactionCause? FindPreparing(IReadOnlyList<TransactionStatus> reports, KnownFaults faults)
    {
        var unvoted = reports.Where(r => r.State is "preparing" or TransactionStatus.StoringVote)
            .OrderBy(r => r.Wait is null).ToList();
        List<TransactionId> blockers = [.. unvoted.Select(r => r.Wait).OfType<QueueWait>().Select(o => o.Blocker).Distinct()];
        var cause = Join(blockers.Count > 0 ? "waiting" : "preparing", [.. unvoted.Select(r => (CauseOf(r), r.Place))]);
        return cause is null ? null : cause with { Blockers = blockers };

        string CauseOf(TransactionStatus report) => report switch
        {
            { Wait: { } wait } => Describe(wait, NameOf(report)) + (faults.Find(FullNameOf(report)) is { } fault ? $", and {fault}" : ""),
            { State: TransactionStatus.StoringVote } => $"{NameOf(report)} waits for its journal to store its vote",
            _ => faults.Describe(FullNameOf(report), "has not voted"),
        };
    }

    /// <summary>A coordinator of Paxos Commit sees no vote until all are cast, so it also awaits the participants in doubt.</summary>
    private static TransactionCause? FindSilent(IReadOnlyList<TransactionStatus> reports, KnownFaults faults)
    {
        // Other voters only ask for the outcome, and await every participant.
        var own = CoordinatorOf(reports) is { } node ? Coordinator + node : null;
        var silent = reports.Where(r => r.State == "undecided" && (own is null || r.Place == own)).SelectMany(ParticipantNames.AwaitedBy)
            .Distinct().Where(name => After(Acceptor, name) is null && !reports.Any(r => ParticipantNames.IsFrom(r, name)))
            .Where(name => (faults.Find(name) ?? faults.FindRelated(name)) is not null || !IsYoung(reports));
        return Join("preparing",
            [.. silent.Select(name => (faults.Describe(name, "has not voted, or cannot be reached"), faults.PlaceOf(name)))]);
    }

    private static TransactionCause DescribeUndecided(IReadOnlyList<TransactionStatus> reports)
    {
        var deciders = (CoordinatorOf(reports), AcceptorsOf(reports)) switch
        {
            ({ } coordinator, _) => Coordinator + coordinator,
            (_, [_, ..] acceptors) => Majority + string.Join(", ", acceptors),
            _ => "its participants",
        };
        var isListCut = reports.Any(r => r.State == "undecided" && r.Awaited.Length >= TransactionStatus.MaxAwaitedLength - 1);
        return new(UndecidedState(reports), $"waits for {(isListCut ? "further votes, or for " : "")}the decision of {deciders}");
    }

    private static string Describe(QueueWait wait, string participant)
    {
        var blocker = RequestOf(wait.Blocker) + (wait.Others > 0 ? $" and {wait.Others} more" : "");
        return wait switch
        {
            { Kind: QueueWaitKind.SameRequest } => $"waits at {participant} for another attempt of its request, {wait.Blocker}",
            { Kind: QueueWaitKind.Holder, Key: { } key } => $"waits for key '{key}' of {participant}, held by {blocker}",
            { Kind: QueueWaitKind.Holder } => $"waits for exclusive use of {participant}, in use by {blocker}",
            { Key: { } key } => $"waits for key '{key}' of {participant}, queued behind {blocker}",
            _ => $"waits for {participant}, queued behind {blocker}",
        };
    }

    private static TransactionCause? Join(string state, List<(string Text, string Place)> parts) => parts.Count == 0 ? null : new(state,
        parts.Take(MaxNamed).Select(part => part.Text).Aggregate((before, next) => $"{before.TrimEnd('.')}; {next}")
        + (parts.Count > MaxNamed ? $"; and {Words.Count(parts.Count - MaxNamed, "more participant")}" : ""),
        ParticipantNames.HostOf(parts[0].Place));

    private static string FullNameOf(TransactionStatus report) => report.Participant ?? report.Place;

    private static string NameOf(TransactionStatus report) => ParticipantNames.Short(FullNameOf(report));

    private static bool IsYoung(IReadOnlyList<TransactionStatus> reports) => reports.All(report => report.Age < ReportDelay);

    private static bool IsInDoubt(TransactionStatus report) => report.State is "in doubt" or "pre-committed";

    private static string UndecidedState(IReadOnlyList<TransactionStatus> reports) => reports.Any(IsInDoubt) ? "in doubt" : "undecided";

    /// <summary>The node that decides a two-phase or three-phase commit, if a participant in doubt names it.</summary>
    private static string? CoordinatorOf(IReadOnlyList<TransactionStatus> reports) =>
        reports.Where(IsInDoubt).Select(r => After(Coordinator, r.Awaited)).OfType<string>().FirstOrDefault();

    private static List<string> AcceptorsOf(IReadOnlyList<TransactionStatus> reports) =>
        reports.Select(r => After(Majority, r.Awaited)?.Split(", ") ?? After(Acceptor, r.Awaited)?.Split($", {Acceptor}"))
            .OfType<string[]>().FirstOrDefault()?.ToList() ?? [];

    private static string? After(string prefix, string text) =>
        text.StartsWith(prefix, StringComparison.Ordinal) ? text[prefix.Length..] : null;

    [GeneratedRegex(@"(?<=.)\.[0-9a-f]{16}\z", RegexOptions.Singleline)]
    private static partial Regex AttemptSuffix();
}
