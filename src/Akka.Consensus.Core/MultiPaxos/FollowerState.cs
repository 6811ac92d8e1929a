namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>How far a ballot has got with one acceptor: asked for a promise, promised, or being sent the log.</summary>
internal abstract class FollowerState
{
    private FollowerState()
    {
    }

    /// <summary>The acceptor's newest promise of the ballot; null if there is none.</summary>
    public virtual Promise? Promise => null;

    /// <summary>It was asked for a promise.</summary>
    public sealed class Asked : FollowerState
    {
        /// <summary>The only instance.</summary>
        public static readonly Asked Instance = new();
    }

    /// <summary>It has promised. The log is not sent: phase 1 is not over, or the acceptor must first catch up.</summary>
    public sealed class Promised(Promise promise) : FollowerState
    {
        public override Promise Promise => promise;
    }

    /// <summary>The log is being sent to it.</summary>
    /// <param name="promise">Its promise.</param>
    /// <param name="agreed">The last index at which its log is known, from its promise, to agree with this ballot's log.</param>
    public sealed class Replicating(Promise promise, LogIndex agreed) : FollowerState
    {
        public override Promise Promise => promise;

        /// <summary>The last index at which its log is known, from its promise, to agree with this ballot's log.</summary>
        public LogIndex Agreed { get; } = agreed;

        /// <summary>The last index that was sent to it. Never below the last one for which it voted.</summary>
        public LogIndex Sent { get; set; } = agreed;
    }
}
