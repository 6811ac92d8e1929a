namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Phase 2 of a ballot: sends the ballot's log to each acceptor, from the last index at which both logs agree, and as far as the window
/// allows. Not thread-safe.
/// </summary>
/// <remarks>
/// The quorum that has voted first gets each batch at once. The other acceptors get many batches in one message, a moment later, which
/// saves them and the leader most of their messages and writes. If one of the quorum is slow or gone, their votes choose the entries, and
/// so they are the fastest quorum from then on.
/// </remarks>
internal sealed class Replication(Ballot ballot, BallotLog log, QuorumRounds rounds, GroupSettings settings)
{
    // Whether a SendHeldBack is due.
    private bool _isHoldingBack;

    /// <summary>Starts to send the log to an acceptor.</summary>
    /// <param name="progress">What is known about the acceptor.</param>
    /// <param name="agreed">The last index at which its log is known to agree.</param>
    /// <param name="effects">Takes the messages.</param>
    /// <returns>False if the next entries are no longer kept here: the acceptor must catch up first.</returns>
    public bool TryBegin(Progress progress, LogIndex agreed, Effects effects)
    {
        if (agreed < log.Start)
        {
            progress.Stop();
            return false;
        }

        progress.Replicate(agreed);
        SendFrom(agreed, progress, effects);
        return true;
    }

    /// <summary>Sends entries again that may have been lost.</summary>
    public void SendAgain(Progress progress, Effects effects)
    {
        if (progress.Stream is { } stream)
            SendFrom(LogIndex.Max(progress.Matched, stream.Agreed), progress, effects);
    }

    /// <summary>The commit index has risen. Notes whose votes it did not need.</summary>
    public void Rank(IEnumerable<Progress> acceptors)
    {
        foreach (var progress in acceptors)
            progress.IsSlower = settings.MaxSendDelay > TimeSpan.Zero && progress.Matched < log.Committed && progress.Member != ballot.Node;
    }

    /// <summary>Sends more entries, now or a moment later. A stop-sign ends the ballot, so it cannot wait.</summary>
    public void Offer(Progress progress, Effects effects)
    {
        if (!progress.IsSlower || log.EndsWithStopSign)
        {
            SendMore(progress, effects);
        }
        else if (!_isHoldingBack && progress.Stream?.Sent < log.Last)
        {
            _isHoldingBack = true;
            effects.Remind(settings.MaxSendDelay, new SendHeldBack());
        }
    }

    /// <summary>Sends what <see cref="Offer"/> has held back.</summary>
    public void SendHeldBack(IEnumerable<Progress> acceptors, Effects effects)
    {
        _isHoldingBack = false;
        foreach (var progress in acceptors)
            SendMore(progress, effects);
    }

    /// <summary>
    /// Sends more entries, as far as the window allows. The window does not limit the log that phase 1 adopted, because an acceptor votes
    /// only when it has all of that.
    /// </summary>
    private void SendMore(Progress progress, Effects effects)
    {
        if (progress.Stream is not { } stream)
            return;
        if (stream.Sent < log.Start)
        {
            progress.Stop();
            return;
        }

        var from = LogIndex.Max(progress.Matched, stream.Agreed);
        while (stream.Sent < log.Last && (stream.Sent < log.Adopted || stream.Sent - from < settings.MaxInFlightEntries))
            Send(progress.Member, stream, log.Slice(stream.Sent), effects);
    }

    /// <summary>Sends at least one message, because an acceptor that has the whole log may still have to accept the ballot.</summary>
    private void SendFrom(LogIndex previous, Progress progress, Effects effects)
    {
        var stream = progress.Stream!;
        stream.Sent = previous;
        if (previous == log.Last)
            Send(progress.Member, stream, [], effects);
        else
            SendMore(progress, effects);
    }

    private void Send(NodeId acceptor, FollowerState.Replicating stream, IReadOnlyList<Command> entries, Effects effects)
    {
        var previous = stream.Sent;
        stream.Sent = previous + entries.Count;
        effects.Send(RoleAddress.Acceptor(acceptor),
            new Accept(ballot, previous, log.FingerprintAt(previous), entries, stream.Agreed, log.Adopted, log.Committed, rounds.Begun));
    }
}
