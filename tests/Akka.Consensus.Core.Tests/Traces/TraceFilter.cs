using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>The delivery state of a message.</summary>
internal enum DeliveryResult
{
    /// <summary>It reached its target.</summary>
    Arrived,

    /// <summary>It is in flight.</summary>
    Sent,

    /// <summary>It waits at its sender for a disk write.</summary>
    Held,

    /// <summary>It will not arrive.</summary>
    Lost,
}

/// <summary>Selects the messages that a trace shows. Routine traffic is hidden unless the trace asks for it.</summary>
internal sealed class TraceFilter
{
    /// <summary>Heartbeats and their replies.</summary>
    public const string Heartbeats = "heartbeats";

    /// <summary>Commits and their answers that carry nothing new: a leader's check that it still leads.</summary>
    public const string Rounds = "rounds";

    /// <summary>Keep-alives of sessions and their answers.</summary>
    public const string KeepAlives = "keep-alives";

    /// <summary>Messages between the roles of one node.</summary>
    public const string Local = "local";

    /// <summary>Polls from learners to other nodes' acceptors that return nothing.</summary>
    public const string Polls = "polls";

    /// <summary>The journal marks in promises and votes.</summary>
    public const string Journals = "journals";

    private static readonly string[] Categories = [Heartbeats, Rounds, KeepAlives, Local, Polls, Journals];

    private readonly HashSet<string> _shown = [];
    private readonly Dictionary<(string From, string To, Type), string> _arrived = [];
    private readonly HashSet<(string From, string To, string Text)> _lost = [];

    /// <summary>Shows or hides a category that is hidden by default.</summary>
    /// <exception cref="TraceException">The category does not exist.</exception>
    public void Set(string category, bool isShown)
    {
        if (!Categories.Contains(category))
            throw new TraceException($"nothing is called '{category}': {string.Join(", ", Categories)}");
        if (isShown)
            _shown.Add(category);
        else
            _shown.Remove(category);
    }

    /// <summary>Starts a new command, so that repeated losses are shown once more.</summary>
    public void Begin() => _lost.Clear();

    /// <summary>Whether a category is shown.</summary>
    public bool Shows(string category) => _shown.Contains(category);

    /// <summary>Whether a message is shown. Call it once per message and delivery result.</summary>
    public bool Shows(string from, string to, IMessage message, string text, DeliveryResult result) => message switch
    {
        _ when from == to && (!_shown.Contains(Local) || IsRoutine(message)) => false,
        Fetch { UpTo.Value: 0 } => _shown.Contains(Polls),
        RegisterJournal or JournalRegistered or JournalMismatch or Snapshotted => SaysSomethingNew(from, to, message, text, result),
        Heartbeat or HeartbeatReply => _shown.Contains(Heartbeats),
        KeepAlive or KeepAliveAnswer => _shown.Contains(KeepAlives),
        Commit or Accepted => SaysSomethingNew(from, to, message, text, result) || _shown.Contains(Rounds),
        _ => IsToBeTold(from, to, text, result),
    };

    /// <summary>Routine messages between the roles of one node.</summary>
    private static bool IsRoutine(IMessage message) =>
        message is Subscribe or LearnerStarted or LearnerDone or Applied or Chosen or VotingStatus or SnapshotSaved
            or Fetch { UpTo.Value: 0 };

    private bool SaysSomethingNew(string from, string to, IMessage message, string text, DeliveryResult result)
    {
        var link = (from, to, message.GetType());
        if (_arrived.GetValueOrDefault(link) == text)
            return false;
        if (result == DeliveryResult.Arrived)
            _arrived[link] = text;
        return IsToBeTold(from, to, text, result);
    }

    /// <summary>A lost message is resent repeatedly, so it is shown only once.</summary>
    private bool IsToBeTold(string from, string to, string text, DeliveryResult result) =>
        result != DeliveryResult.Lost || _lost.Add((from, to, text));
}
