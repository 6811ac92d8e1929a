namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The log that phase 1 has decided to continue, and the acceptor that has it. Its entries after the commit index must be fetched from
/// there. Not thread-safe.
/// </summary>
/// <param name="ballot">The ballot that adopts the log.</param>
/// <param name="source">The acceptor that is ahead.</param>
/// <param name="ahead">Its promise.</param>
/// <param name="settings">The limits of the group.</param>
internal sealed class AdoptedLog(Ballot ballot, NodeId source, Promise ahead, GroupSettings settings)
{
    /// <summary>The acceptor whose log is adopted.</summary>
    public NodeId Source => source;

    /// <summary>The log of the ballot, which begins with what was adopted.</summary>
    /// <remarks>
    /// Other acceptors may know a higher commit index, but perhaps from a higher ballot that chose something else. So the commit index and
    /// the log come from the same acceptor.
    /// </remarks>
    public BallotLog Log { get; } = new(ahead.Committed, ahead.Log, ahead.Last, settings);

    /// <summary>Whether every entry has been fetched.</summary>
    public bool IsWhole => Log.Last >= Log.Adopted;

    /// <summary>Asks for the next piece.</summary>
    public void Fetch(Effects effects) => effects.Send(RoleAddress.Acceptor(source), new Fetch(ballot, Log.Last, Log.Adopted));

    /// <summary>The last index at which an acceptor's log is known, from its promise, to agree with the ballot's log.</summary>
    public LogIndex MatchIndexOf(Promise promise)
    {
        if (promise.Accepted == ballot)
            return promise.Last;
        return promise.Accepted == ahead.Accepted
            ? LogIndex.Max(promise.Committed, LogIndex.Min(promise.Last, ahead.Last))
            : promise.Committed;
    }
}
