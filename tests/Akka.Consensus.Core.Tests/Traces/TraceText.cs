using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>Formats messages, events and log entries for a trace, as one short line each.</summary>
internal static class TraceText
{
    /// <summary>Formats a message, starting with its type name.</summary>
    /// <exception cref="TraceException">The type has no format yet.</exception>
    public static string Of(IMessage message) => $"{message.GetType().Name} {Content(message)}".TrimEnd();

    /// <summary>Formats a stored event.</summary>
    /// <exception cref="TraceException">The type has no format yet.</exception>
    public static string Of(IEvent stored) => stored switch
    {
        Genesis genesis => $"whose journal it is: {genesis.Node} of {string.Join(" ", genesis.Members)}, number {genesis.Incarnation}",
        Admitted => "admitted",
        Promised promised => $"promised {promised.Ballot}",
        Appended appended => $"accepted {Of(appended.Ballot)} prev={appended.Previous} {Of(appended.Entries)}",
        AcceptorCheckpoint trimmed => $"all anew: promised {Of(trimmed.Promised)}, accepted {Of(trimmed.Accepted)}, start={trimmed.Start} "
            + $"{Of(trimmed.Entries)} committed={trimmed.Committed}",
        ProposerCheckpoint { Round: 0 } noted =>
            $"journals {string.Join(" ", noted.Journals.Select(j => $"{j.Node}={j.Mark.Incarnation}"))}",
        ProposerCheckpoint reserved => $"reserved round {reserved.Round}",
        Snapshot snapshot => $"snapshot at {snapshot.Index}, {snapshot.State.Length} bytes",
        _ => RegisterTraceFormat.Of(stored) ?? throw Unknown(stored),
    };

    /// <summary>Formats a log entry.</summary>
    /// <exception cref="TraceException">The type has no format yet.</exception>
    public static string Of(Command entry) => entry switch
    {
        OpenSession { Nonce: > 1 } open => $"open {open.Client} (attempt {open.Nonce})",
        OpenSession open => $"open {open.Client}",
        CloseSession close => $"close s{close.Session}{(close.IsLost ? " (lost)" : "")}",
        ExpireSession expire => $"expire s{expire.Session}",
        ReportSessionIdle { Length.Ticks: 0 } note => $"s{note.Session} was heard again",
        ReportSessionIdle note => $"s{note.Session} is silent",
        SessionRequest request => $"{Of(request.Body)} (s{request.Session}.{request.Sequence})",
        _ => throw Unknown(entry),
    };

    /// <summary>Formats a ballot; the zero ballot is "none".</summary>
    public static string Of(Ballot ballot) => ballot == Ballot.Zero ? "none" : ballot.ToString();

    /// <summary>Formats a list of entries.</summary>
    public static string Of(IReadOnlyList<Command> entries) => $"[{string.Join(", ", entries.Select(Of))}]";

    /// <summary>The journal mark of a promise or vote; empty for other messages.</summary>
    public static string Journal(IMessage message) => message switch
    {
        Promise m => $" journal={Of(m.Journal)}",
        Accepted m => $" journal={Of(m.Journal)}",
        _ => "",
    };

    private static string Content(IMessage message) => message switch
    {
        Prepare m => $"{m.Ballot}",
        Promise m => $"{m.Ballot} accepted={Of(m.Accepted)} log={m.Last} committed={m.Committed}",
        Accept m => $"{m.Ballot} prev={m.Previous} {Of(m.Entries)}{Adopted(m)} committed={m.Committed}",
        Accepted m => $"{m.Ballot} upTo={m.UpTo}{IfAny("snapshot", m.Snapshot)}",
        GetAcceptedBallot m => $"{m.Ballot} round={m.Round}",
        AcceptedBallot m => $"{m.Ballot} round={m.Round} accepted={m.Accepted}",
        Reject m => $"{m.Ballot} promised={m.Promised}",
        Commit m => $"{m.Ballot} committed={m.Committed}{IfAny("snapshots", m.Snapshotted)}",
        CatchUp m => $"{m.Ballot} upTo={m.UpTo} from {m.Source}",
        Fetch { UpTo.Value: 0 } m => $"prev={m.Previous}",
        Fetch m => $"{Of(m.Ballot)} prev={m.Previous} upTo={m.UpTo}",
        Fetched m => $"{m.Ballot} prev={m.Previous} {Of(m.Entries)} committed={m.Committed}",
        Chosen m => $"prev={m.Previous} {Of(m.Entries)}",
        Compacted m => $"start={m.Start}",
        NeedSnapshot m => $"atLeast={m.AtLeast} from {m.Source}",
        Snapshotted m => $"{m.Index}",
        SnapshotSaved m => $"{m.Index}",
        FetchSnapshot { Index.Value: 0 } => "from its beginning",
        FetchSnapshot m => $"{m.Index} from byte {m.Offset}",
        SnapshotChunk m => $"{m.Index} bytes {m.Offset}-{m.Offset + m.Bytes.Length} of {m.Length}",
        RegisterJournal m => $"journal={m.Incarnation}",
        JournalRegistered m => $"journal={m.Incarnation}",
        JournalMismatch m => $"known={Of(m.Known)}",
        VotingStatus m => m.IsAdmitted ? "may vote" : "may not vote",
        TakeOver m => $"from {m.Ballot}",
        TakeOverRefused m => $"from {m.Ballot}",
        Heartbeat => "",
        HeartbeatReply m => $"ballot={Of(m.Ballot)} leader={Of(m.Leader)} {(m.IsContent ? "content" : "not content")}",
        Subscribe or LearnerStarted => "",
        LearnerDone m => $"{m.Number}",
        Applied m => $"upTo={m.UpTo}",
        AnswerClient { Asked: KeepAlive alive } => $"s{alive.Session} waiting={Numbers(alive.Waiting)}",
        AnswerClient m => $"at={m.At}",
        ClientMessage m => $"{Asked(m)}{(m.IsForwarded ? " (passed on)" : "")}",
        SessionOpened m => $"s{m.Session}",
        SessionEnded m => $"s{m.Session}",
        SessionAnswers m => string.Join(", ", m.Items.Select(i => $"s{i.Session}.{i.Sequence} {Of(i.Answer)}")),
        KeepAliveAnswer m => $"s{m.Session} #{m.Number}",
        Overloaded m => $"taken={m.Taken}",
        SessionRefused m => $"#{m.Nonce} {m.Limit}",
        Unavailable m => m.Leader is { } leader ? $"leader={leader}" : "leader=unknown",
        LockQueryAnswer m => Of(m.Locks),
        _ => RegisterTraceFormat.Of(message) ?? throw Unknown(message),
    };

    private static string Asked(ClientMessage message) => message switch
    {
        ClientCommands m => Of(m.Commands),
        KeepAlive { Waiting.Count: 0 } m => $"s{m.Session} #{m.Number}",
        KeepAlive m => $"s{m.Session} #{m.Number} waiting={Numbers(m.Waiting)}",
        LockQuery m => $"{m.Name ?? "all"} {(m.IsLinearizable ? "linearizable" : "eventual")}",
        _ => throw Unknown(message),
    };

    private static string Of(Request request) => request switch
    {
        Acquire { Waits: false } acquire => $"acquire {acquire.Name} or nothing",
        Acquire acquire => $"acquire {acquire.Name}",
        Release release => $"release {release.Name} token={release.Token}",
        CancelAcquire cancel => $"cancel .{cancel.Sequence} {cancel.Name}",
        _ => throw Unknown(request),
    };

    private static string Of(Answer answer) => answer switch
    {
        Granted granted => $"granted token={granted.Token}",
        Queued queued => $"queued {queued.Position}",
        Denied denied => $"denied, {denied.Holder} has it",
        Released => "released",
        NotHeld => "not held",
        Cancelled => "cancelled",
        BadName => "bad name",
        _ => throw Unknown(answer),
    };

    /// <summary>Formats held locks.</summary>
    public static string Of(IReadOnlyList<HeldLock> held) =>
        held.Count == 0 ? "nothing held" : string.Join(", ", held.Select(h => $"{h.Name} held by {h.Holder} token={h.Token}"));

    /// <summary>The log adopted in phase 1 is accepted atomically, so its end is shown while it is being sent.</summary>
    private static string Adopted(Accept accept) =>
        accept.Entries.Count == 0 || accept.Previous < accept.Adopted ? $" adopted={accept.Adopted}" : "";

    private static string Of(JournalMark mark) => $"{mark.Incarnation}@{mark.Position}";

    private static string IfAny(string name, LogIndex index) => index > LogIndex.Zero ? $" {name}={index}" : "";

    private static string Numbers(IReadOnlyList<long> numbers) => string.Join(" ", numbers.Select(n => $".{n}"));

    private static TraceException Unknown(object thing) => new($"TraceText has no words for {thing.GetType().Name} yet");
}

/// <summary>A trace cannot be run: a command is invalid, or a message has no format.</summary>
internal sealed class TraceException(string message) : Exception(message);
