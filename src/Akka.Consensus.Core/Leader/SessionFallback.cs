using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// Lets the last leader acknowledge keep-alives while the log makes no progress, as when the voters' disks hang or the voters change.
/// It writes nothing, and works even after other nodes have begun their own ballots. Not thread-safe.
/// </summary>
/// <remarks>
/// A later leader counts a session's time from the moment at which a quorum has accepted its ballot. So if a quorum reports, after a
/// keep-alive has arrived, that it has accepted no later ballot, then every later leader counts from after that keep-alive. Only two kinds
/// of entries could end the session sooner, and this ballot's log has all that can still be chosen. One is a recorded silence or expiry,
/// for which the <see cref="SessionMonitor"/> acknowledges nothing. The other is a stop-sign, whose voters could elect a leader without
/// the present ones. So a quorum of those voters must give the same report. No further configuration can begin before they have a leader.
/// Unlike Paxos itself, this needs any two quorums of phase 2 to intersect, as majorities do.
/// </remarks>
internal class SessionFallback(GroupSettings settings)
{
    // In election timeouts. A former leader may never learn of its successor, so it stops asking.
    private const int TimeoutsToAsk = 10;

    // In election timeouts. A client that gets its answers here sends a keep-alive more often than this.
    private const int TimeoutsInUse = 3;

    private readonly Queue<(long Round, TimeSpan At, KeepAlive Message)> _waiting = new();
    private Term? _term;
    private Ballot _lastBallot = Ballot.Zero;

    // The first quorum round of the log that began after _progressAt. Votes for earlier ones are no progress: they may all be late.
    private long _awaitedRound;
    private TimeSpan _progressAt;
    private LogIndex _committed;
    private TimeSpan? _confirmedAt;

    /// <summary>Whether sessions depend on this node: it has just confirmed a keep-alive, and knows of no successor.</summary>
    public bool IsInUse(TimeSpan now) => _term is not null && now - _confirmedAt < TimeoutsInUse * settings.ElectionTimeout;

    /// <summary>Call this after each step in which the node serves as the leader.</summary>
    public void Serving(TimeSpan now, Proposer proposer, Quorum quorum)
    {
        if (_term is null && MayBeginTerm(proposer.Ballot))
            (_term, _lastBallot, _awaitedRound) = (new Term(proposer.Ballot, quorum, new QuorumRounds(quorum)), proposer.Ballot, 0);
        _committed = proposer.Committed;
        if (proposer.Rounds.Confirmed < _awaitedRound)
            return;
        (_awaitedRound, _progressAt) = (proposer.Rounds.Begun + 1, now);
        _waiting.Clear();
    }

    /// <summary>A later ballot has been accepted.</summary>
    public void End()
    {
        (_term, _confirmedAt) = (null, null);
        _waiting.Clear();
    }

    /// <returns>Whether the keep-alive waits here too, because the log has stalled.</returns>
    public virtual bool TryAdd(TimeSpan now, KeepAlive message)
    {
        if (_term is null || now - _progressAt < settings.ElectionTimeout)
            return false;
        if (_waiting.Count == settings.MaxQuestions)
            _waiting.Dequeue();
        _waiting.Enqueue((_term.Rounds.Begun + 1, now, message));
        return true;
    }

    /// <summary>Begins a round for the waiting keep-alives.</summary>
    public void Tick(TimeSpan now, Proposer proposer, Effects effects)
    {
        while (_waiting.TryPeek(out var oldest) && now - oldest.At >= TimeoutsToAsk * settings.ElectionTimeout)
            _waiting.Dequeue();
        if (_term is null || _waiting.Count == 0)
            return;
        var request = new GetAcceptedBallot(_term.Ballot, _term.Rounds.Begin());
        foreach (var voter in _term.Quorum.Members.Union(NextVoters(_term.Ballot, proposer)?.Members ?? []))
            effects.Send(RoleAddress.Acceptor(voter), request);
    }

    /// <returns>The keep-alives that may be answered now.</returns>
    public List<KeepAlive> Receive(TimeSpan now, NodeId from, AcceptedBallot report, Proposer proposer, LogIndex applied)
    {
        var confirmed = new List<KeepAlive>();
        if (_term is not { } term || report.Ballot != term.Ballot || report.Round > term.Rounds.Begun)
            return confirmed;
        if (report.Accepted > term.Ballot)
            End();
        else if (proposer.Journals.IsIntact(from, report.Journal))
            term.Rounds.Answer(from, report.Round);
        var byNext = NextVoters(term.Ballot, proposer) is { } voters ? term.Rounds.ConfirmedBy(voters) : long.MaxValue;
        while (applied >= _committed && _waiting.TryPeek(out var next) && next.Round <= byNext && IsConfirmed(term.Rounds, next.Round))
        {
            confirmed.Add(_waiting.Dequeue().Message);
            _confirmedAt = now;
        }

        // A session's id is the index that opened it. One that was opened just before a stop-sign may be unknown here, but has not ended.
        return confirmed.FindAll(message => message.Session.Value <= applied.Value);
    }

    /// <summary>A report names only a ballot and a round. In a second term of that ballot, a late one would confirm a new round.</summary>
    protected virtual bool MayBeginTerm(Ballot ballot) => ballot > _lastBallot;

    /// <summary>The voters after the ballot's stop-sign; null if it has proposed none.</summary>
    protected virtual Quorum? NextVoters(Ballot ballot, Proposer proposer) =>
        proposer.LastStopSign is { } stopSign && stopSign.Ballot == ballot ? stopSign.Next : null;

    protected virtual bool IsConfirmed(QuorumRounds rounds, long round) => round <= rounds.Confirmed;

    private sealed record Term(Ballot Ballot, Quorum Quorum, QuorumRounds Rounds);
}
