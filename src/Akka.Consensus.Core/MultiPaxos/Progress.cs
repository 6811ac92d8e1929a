namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>What a proposer knows about one acceptor in its present ballot.</summary>
internal sealed class Progress(NodeId member)
{
    /// <summary>No part of this ballot's log is known to be stored.</summary>
    public static readonly LogIndex Nothing = new(-1);

    // The value that WasHeard had just before the last tick. Only Tick changes it.
    private bool _wasHeardBefore;

    /// <summary>The node of the acceptor.</summary>
    public NodeId Member { get; } = member;

    /// <summary>How far this ballot has got with it. Replicating is entered only with a promise, and keeps that promise.</summary>
    public FollowerState State { get; private set; } = FollowerState.Asked.Instance;

    /// <summary>Its newest promise of this ballot; null exactly while the state is Asked.</summary>
    public Promise? Promise => State.Promise;

    /// <summary>The log that is being sent to it; null unless the state is Replicating.</summary>
    public FollowerState.Replicating? Stream => State as FollowerState.Replicating;

    /// <summary>
    /// The last index for which it voted: up to here, this ballot's log is durable there. <see cref="Nothing"/> before its first vote.
    /// Never decreases, and survives changes of <see cref="State"/>. A vote that raises it raises the stream's Sent at least as far.
    /// </summary>
    public LogIndex Matched { get; private set; } = Nothing;

    /// <summary>Whether the newest chosen entries were chosen without its vote. The other acceptors are then a quorum.</summary>
    public bool IsSlower { get; set; }

    /// <summary>The index of the last durable snapshot on its node.</summary>
    public LogIndex Snapshot { get; set; }

    /// <summary>Whether a message has arrived from it since the last tick. Nothing is sent again to a silent acceptor.</summary>
    public bool WasHeard { get; set; }

    /// <summary>Whether it has made progress since the last tick. Set whenever <see cref="Matched"/> rises; each tick clears it.</summary>
    public bool HasProgressed { get; set; }

    /// <summary>
    /// Whether a message has arrived from it since the last tick or the one before. Only such an acceptor can help others.
    /// </summary>
    public bool IsAlive => WasHeard || _wasHeardBefore;

    /// <summary>A tick has passed.</summary>
    public void Tick()
    {
        _wasHeardBefore = WasHeard;
        WasHeard = HasProgressed = false;
    }

    /// <summary>Records a promise. Nothing is sent to it until its log is compared again.</summary>
    public void Promised(Promise promise) => State = new FollowerState.Promised(promise);

    /// <summary>Its promise is no longer valid. It must be asked again.</summary>
    public void AskAgain() => State = FollowerState.Asked.Instance;

    /// <summary>Starts to send it the log after an index.</summary>
    /// <param name="agreed">The last index at which its log is known to agree with this ballot's log.</param>
    public FollowerState.Replicating Replicate(LogIndex agreed)
    {
        var stream = new FollowerState.Replicating(Promise!, agreed);
        State = stream;
        return stream;
    }

    /// <summary>Its next entries are no longer kept here. It must catch up before more is sent.</summary>
    public void Stop() => Promised(Promise!);

    /// <summary>Records a vote.</summary>
    public void Vote(LogIndex upTo)
    {
        if (upTo <= Matched)
            return;
        Matched = upTo;
        if (Stream is { } stream)
            stream.Sent = LogIndex.Max(stream.Sent, upTo);
        HasProgressed = true;
    }
}
