namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>The phases of a proposer, each with what exists only in it.</summary>
internal abstract class Phase
{
    private Phase()
    {
    }

    /// <summary>The log that this ballot continues; null if none is adopted yet.</summary>
    public virtual AdoptedLog? Adopted => null;

    /// <summary>Another node leads, or there is no leader.</summary>
    public sealed class Idle : Phase;

    /// <summary>Phase 1: waiting for a quorum of promises.</summary>
    public sealed class Preparing : Phase;

    /// <summary>Phase 1: fetching the end of the log from the acceptor that is ahead.</summary>
    public sealed class Adopting(AdoptedLog adopted) : Phase
    {
        public override AdoptedLog Adopted => adopted;
    }

    /// <summary>Phase 2: leading the log.</summary>
    public sealed class Leading(AdoptedLog adopted, Replication replication) : Phase
    {
        public override AdoptedLog Adopted => adopted;

        /// <summary>Sends the log to the acceptors.</summary>
        public Replication Replication => replication;

        /// <summary>Whether a quorum has accepted, in this ballot, everything that phase 1 adopted.</summary>
        public bool IsEstablished { get; set; }

        /// <summary>Whether a stop-sign is pending, or in the ballot's log. Nothing may follow it.</summary>
        public bool IsSealed { get; set; } = adopted.Log.EndsWithStopSign;

        /// <summary>The last commit index for which a quorum round was begun.</summary>
        public LogIndex AnnouncedCommit { get; set; }
    }
}
