namespace Akka.Consensus.Core.Election;

/// <summary>
/// Keeps a voter from competing with the first leader of a new configuration. Only availability depends on this. Not thread-safe.
/// </summary>
/// <remarks>
/// The first leader replies to no heartbeat of the new configuration until it has stored the stop-sign and its ballot. On a slow disk, or
/// with little processor time, the others would start ballots of their own meanwhile. But it still sends heartbeats, which show that it
/// runs. The wait has a limit, because its disk may hang.
/// </remarks>
/// <param name="first">The first leader.</param>
/// <param name="begunAt">When this node learned of the configuration.</param>
/// <param name="isNewVoter">
/// Whether this node has just got its vote. Its process may have just started and still be slow, so it lets the other voters go first.
/// </param>
/// <param name="timeout">The election timeout.</param>
internal sealed class FirstLeaderPrecedence(NodeId first, TimeSpan begunAt, bool isNewVoter, TimeSpan timeout)
{
    private const int LongestTimeouts = 5;

    private readonly TimeSpan _end = begunAt + LongestTimeouts * timeout;
    private readonly TimeSpan _patience = isNewVoter ? 2 * timeout : timeout;
    private TimeSpan _heardAt = begunAt;

    /// <summary>Call this for each heartbeat and each reply, whatever its configuration.</summary>
    public void Hear(TimeSpan now, NodeId from)
    {
        if (from == first)
            _heardAt = now;
    }

    /// <summary>Whether this node should start no ballot. Once the first leader has replied, the usual rules decide.</summary>
    public bool Applies(TimeSpan now, BallotLeaderElection election) =>
        now < _end && now - _heardAt < _patience && !election.HasReplied(first);
}
