using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus.Core.Election;

/// <summary>
/// Elects the leader. It shares only ballots with the log. A wrong decision can delay progress, but does not affect safety.
/// </summary>
/// <remarks>
/// Ballot leader election (Ng, Haridi, Carbone, "OmniPaxos", EuroSys 2023, §5.2). A node is content if its leader works. It takes over only
/// if it is not content, hears from a phase-1 quorum, and no node that it hears from is content. So a node that has lost only its
/// connection to the leader does not disturb the others. In a partial partition, a single node that is connected to a quorum can take over.
/// </remarks>
internal class BallotLeaderElection(NodeId self, Quorum quorum, TimeSpan timeout)
{
    private readonly SortedDictionary<NodeId, (TimeSpan At, HeartbeatReply Reply)> _heard = [];
    private Ballot _highest = Ballot.Zero;
    private Ballot _latest = Ballot.Zero;
    private bool _hasResigned;

    /// <summary>The ballot that this node leads, or led last.</summary>
    public Ballot Ballot { get; private set; } = Ballot.Zero;

    /// <summary>The highest ballot that is known to have a leader.</summary>
    public Ballot Leader { get; private set; } = Ballot.Zero;

    /// <summary>Whether this node is content: its leader works, as far as it knows.</summary>
    public bool IsContent { get; private set; }

    /// <summary>Restores the highest round that this node had reserved before it restarted.</summary>
    public void Recover(long reservedRound) => _highest = new Ballot(reservedRound, self);

    /// <summary>Reports a ballot seen in the log's messages. The next ballot of this node will be higher.</summary>
    public void See(Ballot ballot)
    {
        if (ballot > _highest)
            _highest = ballot;
    }

    /// <summary>This node stops leading its ballot, although no node has refused it.</summary>
    public void Resign() => _hasResigned = true;

    /// <summary>
    /// An external failure detector reports that a node has failed. It counts as silent until it is heard from again. This node takes over
    /// only after one more round of heartbeats, in which a leader that was suspected wrongly answers, or another node is still content.
    /// </summary>
    public void Suspect(NodeId node)
    {
        _heard.Remove(node);
        if (node == Leader.Node)
            IsContent = false;
    }

    /// <summary>Whether the node was heard from within the election timeout. Always true for this node itself.</summary>
    public bool Hears(TimeSpan now, NodeId node) => node == self || (_heard.TryGetValue(node, out var last) && now - last.At < timeout);

    /// <summary>Handles a message from another member.</summary>
    public void Receive(TimeSpan now, NodeId from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Heartbeat:
                // If this node has just reserved a ballot, this waits for the disk: the ballot must be stored before another node hears of
                // it.
                effects.SendWhenDurable(RoleAddress.Proposer(from), new HeartbeatReply(Ballot, Leader, IsContent));
                break;
            case HeartbeatReply reply:
                _heard[from] = (now, reply);
                _latest = Later(_latest, Later(reply.Ballot, reply.Leader));
                break;
        }
    }

    /// <summary>Sends heartbeats, and decides from the latest answers whether this node takes over.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="isStalled">Whether this node should not lead, because its journal or its phase 1 hangs, or because it is about to
    /// stop.</param>
    /// <param name="effects">Takes the messages.</param>
    /// <returns>The ballot with which this node takes over; null if it does not.</returns>
    public Ballot? Tick(TimeSpan now, bool isStalled, Effects effects)
    {
        foreach (var member in quorum.Members)
        {
            if (member != self)
                effects.Send(RoleAddress.Proposer(member), new Heartbeat());
        }

        var heard = Heard(now);
        foreach (var reply in heard)
        {
            if (reply.Ballot > Leader)
                Leader = reply.Ballot;
        }

        See(Leader);
        IsContent = Judge(heard, isStalled);
        if (IsContent || isStalled || heard.Any(r => r.IsContent) || heard.Count + 1 < quorum.Phase1)
            return null;
        return Lead();
    }

    /// <summary>The leader of a ballot hands over to this node, which takes over even if other nodes are content.</summary>
    /// <returns>The ballot with which this node takes over; null if it does not, because it knows a later leader or hears from no
    /// quorum.</returns>
    public Ballot? TakeOver(TimeSpan now, Ballot from)
    {
        if (!IsLatest(from) || Heard(now).Count + 1 < quorum.Phase1)
            return null;
        See(from);
        return Lead();
    }

    /// <summary>Whether no later leader is known, not even from the reports of other nodes.</summary>
    protected virtual bool IsLatest(Ballot ballot) => Leader <= ballot && _latest <= ballot;

    private Ballot Lead()
    {
        _highest = Ballot = Leader = new Ballot(_highest.Round + 1, self);
        IsContent = true;
        _hasResigned = false;
        return Ballot;
    }

    private List<HeartbeatReply> Heard(TimeSpan now) =>
        [.. quorum.Members.Where(m => m != self && Hears(now, m)).Select(m => _heard[m].Reply)];

    private static Ballot Later(Ballot left, Ballot right) => left >= right ? left : right;

    private bool Judge(List<HeartbeatReply> heard, bool isStalled)
    {
        if (Leader == Ballot.Zero)
            return false;
        if (Leader.Node != self || Leader != Ballot)
            return heard.Any(r => r.Ballot == Leader && r.Leader == Leader && r.IsContent);
        var followers = heard.Count(r => r.Leader <= Leader);
        return !isStalled && !_hasResigned && _highest == Leader && followers + 1 >= quorum.Phase2;
    }
}
