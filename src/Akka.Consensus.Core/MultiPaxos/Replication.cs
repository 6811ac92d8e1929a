namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Phase 2 of a ballot: sends the ballot's log to each acceptor, from the last index at which both logs agree, and as far as the window
/// allows. Not thread-safe.
/// </summary>
/// <remarks>
/// A batch that follows a pause goes to all acceptors at once, and shows which quorum is the fastest. While batches follow closely, only
/// that quorum gets each at once. The other acceptors get many in one message, a moment later, which saves them and the leader most of
/// their messages and writes. If one of the quorum is slow or gone, their votes choose the entries, and so they take its place.
/// </remarks>
internal sealed class Replication(Ballot ballot, BallotLog log, QuorumRounds rounds, GroupSettings settings)
{
    // Whether an acceptor waits for the SendHeldBack.
    private bool _hasHeldBack;

    /// <summary>Whether a <see cref="MultiPaxos.SendHeldBack"/> is due within the send delay.</summary>
    public bool IsHoldingBack { get; private set; }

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

    /// <summary>Offers the newest entries to all. What follows within the send delay is held back from the slower acceptors.</summary>
    public void OfferToAll(IEnumerable<Progress> acceptors, Effects effects)
    {
        var isAnySlower = false;
        foreach (var progress in acceptors)
        {
            Offer(progress, effects);
            isAnySlower |= progress.IsSlower;
        }

        if (IsHoldingBack || !isAnySlower)
            return;
        IsHoldingBack = true;
        effects.Remind(settings.MaxSendDelay, new SendHeldBack());
    }

    /// <summary>Sends more entries, now or a moment later. A stop-sign ends the ballot, so it cannot wait.</summary>
    public void Offer(Progress progress, Effects effects)
    {
        if (IsHoldingBack && progress.IsSlower && !log.EndsWithStopSign)
            _hasHeldBack |= progress.Stream?.Sent < log.Last;
        else
            SendMore(progress, effects);
    }

    /// <summary>Sends what <see cref="Offer"/> has held back. If there is nothing, the next batch follows a pause.</summary>
    public void SendHeldBack(IEnumerable<Progress> acceptors, Effects effects)
    {
        var isAnyWaiting = _hasHeldBack;
        IsHoldingBack = _hasHeldBack = false;
        if (isAnyWaiting)
            OfferToAll(acceptors, effects);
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
