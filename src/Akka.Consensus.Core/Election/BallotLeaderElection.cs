using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Election;

/// <summary>
/// Elects the leader. It shares only ballots with the log. A wrong decision can delay progress, but does not affect safety.
/// </summary>
/// <remarks>
/// Ballot leader election (Ng, Haridi, Carbone, "OmniPaxos", EuroSys 2023, §5.2). A node is content if its leader works. It takes over only
/// if it is not content, hears from a phase-1 quorum, and no node that it hears from is content. So a node that has lost only its
/// connection to the leader does not disturb the others. In a partial partition, a single node that is connected to a quorum can take over.
/// The paper has a request and a reply in each direction. Here two nodes that hear each other send only the replies, which halves the
/// messages of an idle group.
/// </remarks>
internal class BallotLeaderElection(NodeId self, Quorum quorum, TimeSpan timeout)
{
    private readonly SortedDictionary<NodeId, (TimeSpan Until, HeartbeatReply Reply, bool IsSuspected)> _heard = [];
    private Ballot _highest = Ballot.Zero;
    private long _usedRound;
    private bool _hasResigned;

    // The last tick found that a suspected leader, but not the quorum, is silent. The answers to its heartbeats decide at once.
    private bool _hasJustLostLeader;

    /// <summary>The ballot that this node leads, or led last.</summary>
    public Ballot Ballot { get; private set; } = Ballot.Zero;

    /// <summary>The highest ballot that is known to have a leader, unless that leader is gone and an earlier one still works.</summary>
    public Ballot Leader { get; private set; } = Ballot.Zero;

    /// <summary>Whether this node is content: its leader works, as far as it knows.</summary>
    public bool IsContent { get; private set; }

    /// <summary>Whether <see cref="Ballot"/> is known to be on this node's disk. <see cref="Lead"/> resets it.</summary>
    public bool IsBallotStored { private get; set; }

    /// <summary>
    /// Whether this node may still be storing its ballot. Other candidates send nothing while they store theirs. If this node gave up
    /// its ballot for that, its heartbeats would say so when the disk releases them, and the ballot would be outbid.
    /// </summary>
    public bool IsStartingBallot { private get; set; }

    /// <summary>Whether this node tells the others that it is drained.</summary>
    public bool IsDrained { get; set; }

    /// <summary>What this node tells the others about health.</summary>
    public HealthReport? Health { get; set; }

    /// <summary>What another node last told about health; null if it has told nothing.</summary>
    public HealthReport? HealthReportOf(NodeId node) => _heard.GetValueOrDefault(node).Reply?.Health;

    /// <summary>Whether another node is heard, and is not drained.</summary>
    public bool IsAliveAndUndrained(TimeSpan now, NodeId node) => node != self && Hears(now, node) && !_heard[node].Reply.IsDrained;

    /// <summary>Whether another node was drained or shutting down when it last responded.</summary>
    public bool WasDrained(NodeId node) => _heard.GetValueOrDefault(node).Reply?.IsDrained == true;

    /// <summary>Restores the highest round that this node had reserved before it restarted.</summary>
    public void Recover(long reservedRound) => (_highest, _usedRound) = (new Ballot(reservedRound, self), reservedRound);

    /// <summary>Begins the election of another configuration. Nothing that was heard in the previous one counts.</summary>
    public void Reconfigure(Quorum next)
    {
        quorum = next;
        _heard.Clear();
        _highest = Ballot = Leader = Ballot.Zero;
        IsContent = _hasJustLostLeader = false;
    }

    /// <summary>The version that a voter last reported; null if it has not answered in this configuration.</summary>
    public virtual int? VersionOf(NodeId node) => node == self ? Versions.Current : _heard.GetValueOrDefault(node).Reply?.Version;

    /// <summary>Whether another voter has replied to a heartbeat in this configuration.</summary>
    public bool HasReplied(NodeId node) => _heard.ContainsKey(node);

    /// <summary>Reports a ballot seen in the log's messages. The next ballot of this node will be higher.</summary>
    public void ObserveBallot(Ballot ballot)
    {
        if (ballot > _highest)
            _highest = ballot;
    }

    /// <summary>This node stops leading its ballot, although no node has refused it.</summary>
    public void Resign() => _hasResigned = true;

    /// <summary>
    /// An external failure detector reports that a node has failed. This only shortens the wait: the node is asked at once, and counts as
    /// silent unless it answers within <see cref="Grace"/>. So a false suspicion changes nothing.
    /// </summary>
    public void Suspect(TimeSpan now, NodeId node, Effects effects)
    {
        if (!_heard.TryGetValue(node, out var last) || last.Until <= now + Grace)
            return;
        _heard[node] = (now + Grace, last.Reply, IsSuspected: true);
        effects.Send(RoleAddress.Proposer(node), new Heartbeat(quorum.Configuration));
    }

    /// <summary>Whether the leader is suspected, and has not answered since.</summary>
    public bool SuspectsLeader => _heard.TryGetValue(Leader.Node, out var last) && last.IsSuspected;

    /// <summary>Whether the node was heard from within the election timeout. Always true for this node itself.</summary>
    public bool Hears(TimeSpan now, NodeId node) => node == self || (_heard.TryGetValue(node, out var last) && now < last.Until);

    /// <summary>Handles a message from another member.</summary>
    public void Receive(TimeSpan now, NodeId from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Heartbeat:
                Reply(from, effects);
                break;
            case HeartbeatReply reply when reply.Configuration == quorum.Configuration:
                _heard[from] = (now + timeout, reply, IsSuspected: false);
                Follow(reply);
                break;
        }
    }

    /// <summary>Sends heartbeats.</summary>
    public void Ask(Effects effects)
    {
        foreach (var member in quorum.Members)
        {
            if (member != self)
                effects.Send(RoleAddress.Proposer(member), new Heartbeat(quorum.Configuration));
        }
    }

    /// <summary>Tells the others that this node leads now, so that they send clients here without waiting for a heartbeat.</summary>
    public void Announce(TimeSpan now, Effects effects)
    {
        foreach (var member in quorum.Members.Where(m => m != self && WasJustHeard(now, m)))
            Reply(member, effects);
    }

    /// <summary>Sends heartbeats, and decides from the latest answers whether this node takes over.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="isStalled">Whether this node should not lead, because its journal or its phase 1 hangs, or because it is about to
    /// stop.</param>
    /// <param name="effects">Takes the messages.</param>
    /// <param name="votes">Whether this node may vote. If not, it only asks: the others must not count it towards a quorum.</param>
    /// <returns>The ballot with which this node takes over; null if it does not.</returns>
    public Ballot? Tick(TimeSpan now, bool isStalled, Effects effects, bool votes = true)
    {
        var wasContent = IsContent;
        var ballot = Decide(now, isStalled);
        foreach (var member in quorum.Members)
        {
            if (member == self)
                continue;

            // A new ballot is not reserved yet, so nobody may hear of it.
            var tells = votes && ballot is null && WasJustHeard(now, member);
            if (tells)
                Reply(member, effects);
            if (!tells || !IsContent)
                effects.Send(RoleAddress.Proposer(member), new Heartbeat(quorum.Configuration));
        }

        _hasJustLostLeader = wasContent && !IsContent && !isStalled && SuspectsLeader && Heard(now).Count + 1 >= quorum.Phase1;
        return ballot;
    }

    /// <summary>Call this after an answer to a heartbeat. A suspicion that has come true does not wait for the next tick.</summary>
    /// <returns>The ballot with which this node takes over; null if it does not.</returns>
    public Ballot? Reconsider(TimeSpan now) => _hasJustLostLeader && SuspectsLeader ? Decide(now, isStalled: false) : null;

    /// <summary>The leader of a ballot hands over to this node, which takes over even if other nodes are content.</summary>
    /// <returns>The ballot with which this node takes over; null if it does not, because it knows a later leader or hears from no
    /// quorum.</returns>
    public Ballot? TakeOver(TimeSpan now, Ballot from)
    {
        if (from.Configuration != quorum.Configuration || !IsLatest(now, from) || Heard(now).Count + 1 < quorum.Phase1)
            return null;
        ObserveBallot(from);
        return Lead();
    }

    /// <summary>This node takes over, whatever the others think.</summary>
    /// <returns>Its ballot.</returns>
    public Ballot Lead()
    {
        _usedRound = Math.Max(_usedRound, _highest.Round) + 1;
        _highest = Ballot = Leader = new Ballot(_usedRound, self, quorum.Configuration);
        IsContent = true;
        _hasResigned = IsBallotStored = false;
        return Ballot;
    }

    /// <summary>Whether no later leader is known, not even from the nodes that are heard.</summary>
    protected virtual bool IsLatest(TimeSpan now, Ballot ballot) => Leader <= ballot && Heard(now).TrueForAll(r => r.Leader <= ballot);

    /// <summary>How long a suspected node has to answer.</summary>
    protected virtual TimeSpan Grace => timeout / 8;

    private Ballot? Decide(TimeSpan now, bool isStalled)
    {
        var heard = Heard(now);
        ObserveBallot(Leader);
        ReturnToWorkingLeader(heard);
        IsContent = HasWorkingLeader(heard, isStalled);
        if (IsContent || isStalled || heard.Any(r => r.IsContent) || heard.Count + 1 < quorum.Phase1)
            return null;
        return Lead();
    }

    /// <summary>
    /// Stops following a ballot that no node claims any more, if the leader of an earlier ballot still works. A node can stop after it has
    /// announced its ballot, but before its phase 1. Without this, those that heard of the ballot would have no leader until the next one.
    /// </summary>
    private void ReturnToWorkingLeader(List<HeartbeatReply> heard)
    {
        if (heard.MaxBy(r => r.Ballot) is { IsContent: true } highest && highest.Ballot == highest.Leader && highest.Ballot > Ballot)
            Leader = highest.Ballot;
    }

    private void Follow(HeartbeatReply reply)
    {
        if (reply.Ballot > Leader)
            Leader = reply.Ballot;
    }

    /// <summary>After a new ballot the reply waits for the disk: a ballot is stored before other nodes hear of it.</summary>
    private void Reply(NodeId to, Effects effects)
    {
        var reply = new HeartbeatReply(Ballot, Leader, IsContent)
        {
            Configuration = quorum.Configuration,
            IsDrained = IsDrained,
            Health = Health,
        };
        if (IsBallotStored)
            effects.Send(RoleAddress.Proposer(to), reply);
        else
            effects.SendWhenDurable(RoleAddress.Proposer(to), reply);
    }

    /// <summary>
    /// Whether a node was heard within a calm tick and a half. Only then may it get a reply that it has not asked for: it takes a reply as
    /// proof that its own messages arrive.
    /// </summary>
    private bool WasJustHeard(TimeSpan now, NodeId node) =>
        _heard.TryGetValue(node, out var last) && !last.IsSuspected && last.Until - now > timeout * 5 / 8;

    private List<HeartbeatReply> Heard(TimeSpan now) =>
        [.. quorum.Members.Where(m => m != self && Hears(now, m)).Select(m => _heard[m].Reply)];

    private bool HasWorkingLeader(List<HeartbeatReply> heard, bool isStalled)
    {
        if (Leader == Ballot.Zero)
            return false;
        if (Leader.Node != self || Leader != Ballot)
            return heard.Any(r => r.Ballot == Leader && r.Leader == Leader && r.IsContent);
        var hasQuorum = heard.Count(r => r.Leader <= Leader) + 1 >= quorum.Phase2;
        return !isStalled && !_hasResigned && _highest == Leader && (hasQuorum || IsStartingBallot);
    }
}
