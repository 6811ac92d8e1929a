using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Core.Members;

/// <summary>Decides whether a node stops permanently, because a restored group has replaced its own. Not thread-safe.</summary>
/// <remarks>
/// The host of a stopped learner is where an operator would try out a backup. So a learner's place counts only after an outage of the
/// quorum that is longer than an election or a restart.
/// <para>Restores of one lineage are ordered by their epoch, and then by their time. Only the node on which the operator restored counts,
/// not one that it has added, and only while the replaced member does not respond elsewhere. The shell records the decision in the data
/// directory, because the old nodes would otherwise be a majority again after a restart.</para>
/// </remarks>
internal sealed class Supersession(VoterTimes times)
{
    private TimeSpan? _outageSince;
    private bool _isQuorumLost;

    /// <summary>Takes whether this node can reach a leader or a majority of the voters.</summary>
    public void Observe(TimeSpan now, bool hasQuorum)
    {
        _outageSince = hasQuorum ? null : _outageSince ?? now;
        _isQuorumLost = _outageSince is { } since && now - since >= times.Swap;
    }

    /// <param name="own">This node's stamp.</param>
    /// <param name="theirs">The stamp of a node of another group.</param>
    /// <param name="replaced">The roles of the members whose address or name that node has taken.</param>
    public bool MustStop(Stamp own, Stamp theirs, IEnumerable<MemberRole> replaced) =>
        theirs.Succeeds(own) && !theirs.IsAdopted && replaced.Any(role => role == MemberRole.Voter || _isQuorumLost);
}
