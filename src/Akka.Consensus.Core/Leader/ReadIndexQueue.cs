using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// The messages of clients that only a leader may answer. Each waits for a quorum round that began after it arrived, and then until this
/// node has applied everything that was chosen by then. Not thread-safe.
/// </summary>
internal class ReadIndexQueue(GroupSettings settings)
{
    private readonly Queue<(long Round, ClientMessage Message)> _unconfirmed = new();
    private readonly Queue<(LogIndex At, ClientMessage Message)> _confirmed = new();

    /// <summary>The requests to the learner on this node.</summary>
    public LearnerRequests Learner { get; } = new();

    /// <summary>The number of waiting messages.</summary>
    public int Count => _unconfirmed.Count + _confirmed.Count;

    /// <summary>
    /// Whether the learner may get another request. Requests that any node can answer use at most half of the room, so that they do not
    /// block those that only a leader can answer. Keep-alives are acknowledged even if there is no room.
    /// </summary>
    public virtual bool HasRoomAtLearner(bool isForLeader) => Learner.Count < (isForLeader ? 2 : 1) * settings.MaxQuestions;

    /// <summary>
    /// Whether the learner has work to do for this leader: chosen entries to apply, on which answers depend, or requests.
    /// </summary>
    /// <param name="committed">The commit index.</param>
    /// <param name="applied">The last index that the learner has applied.</param>
    public virtual bool HasWorkForLearner(LogIndex committed, LogIndex applied) => applied < committed || Learner.Count > 0;

    /// <summary>
    /// Adds a message, or tells the client that the queue is full. If no quorum round is in progress, one starts at once.
    /// </summary>
    public void Add(ClientMessage message, Proposer proposer, Effects effects)
    {
        if (Count >= settings.MaxQuestions)
        {
            effects.Send(RoleAddress.Client(message.Client), new Overloaded(Taken: 0));
            return;
        }

        _unconfirmed.Enqueue((proposer.Rounds.Begun + 1, message));
        if (!proposer.Rounds.IsOpen)
            proposer.BeginRound(effects);
    }

    /// <summary>Passes on the messages that may be answered now.</summary>
    public void AnswerConfirmed(Proposer proposer, LogIndex applied, Action<LogIndex, ClientMessage> answer, Effects effects)
    {
        if (!proposer.IsEstablished)
            return;
        while (_unconfirmed.TryPeek(out var next) && proposer.IsConfirmed(next.Round))
        {
            Invariant.Require(proposer.Committed >= proposer.Adopted, "A read index includes every entry of earlier ballots.");
            _confirmed.Enqueue((proposer.Committed, _unconfirmed.Dequeue().Message));
        }

        if (_unconfirmed.Count > 0 && !proposer.Rounds.IsOpen)
            proposer.BeginRound(effects);
        while (_confirmed.TryPeek(out var next) && next.At <= applied)
        {
            _confirmed.Dequeue();
            answer(next.At, next.Message);
        }
    }

    /// <summary>Removes all messages, because this node no longer leads.</summary>
    public void Clear()
    {
        _unconfirmed.Clear();
        _confirmed.Clear();
    }
}
