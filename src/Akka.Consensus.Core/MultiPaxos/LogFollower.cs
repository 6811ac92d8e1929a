using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Fetches chosen entries for an acceptor to which no leader sends them: its node does not vote, or has missed the end of its
/// configuration. Not thread-safe.
/// </summary>
internal sealed class LogFollower(NodeId self, AcceptorState state, GroupSettings settings)
{
    private readonly HashSet<NodeId> _contradicting = [];
    private long _newest;
    private long _votesIn;
    private NodeId? _source;
    private bool _hasProgressed;
    private int _turn;
    private TimeSpan _nextRowAt = TimeSpan.MinValue;

    /// <summary>Whether the acceptor needs entries from others.</summary>
    public bool IsActive => Membership.Find(self) switch
    {
        null => !Membership.IsKnown && _source is not null,
        { Role: MemberRole.Voter } => _newest > Membership.Configuration,
        _ => true,
    };

    /// <summary>Whether a stop-sign that this node still lacks has made it a voter.</summary>
    public bool IsAwaited => _votesIn > Membership.Configuration;

    /// <summary>Whether a member has said that this node was removed.</summary>
    public bool IsRetired { get; private set; }

    /// <summary>What the learner on this node has applied. A node that cannot apply the log must not count as caught up.</summary>
    public LogIndex Applied { get; set; }

    private Membership Membership => state.Membership;

    /// <summary>
    /// Seats share one database, so a learner's row adds load there, and no durability. It has one use: if the database loses commits
    /// while all voters crash, the learner notices that by missing the row. A single voter crashes too easily to do without any of them.
    /// On its own disk, a learner's rows show that the disk works, and a recovery may have to start from them.
    /// </summary>
    private bool SavesRows => settings.HasSeats && Membership.Voters.Length > 1 && Membership.Find(self)?.Role == MemberRole.Learner;

    /// <summary>Another node has more of the log. A node that joins follows only a group that has added it.</summary>
    /// <exception cref="AmnesiaException">The log names another journal for this node, and this one has voted.</exception>
    public void Receive(RoleAddress from, MembershipNotice notice, bool isFull, Effects effects)
    {
        IsRetired |= notice.IsRetired;
        if (notice.Journal is { } journal && !state.IsOwn(journal))
        {
            if (IsOutvoted(from.Node))
                state.ReportMismatch(from.Node, new JournalMark(journal, 0));
        }
        else if (Membership.IsKnown || notice.Journal is not null)
        {
            (_newest, _source) = (Math.Max(_newest, notice.Configuration), from.Node);
            if (notice.IsVoter)
                _votesIn = Math.Max(_votesIn, notice.Configuration);
            Ask(effects);
        }

        // A node fetches only after a group has added it. So one with entries is not new, even if none of them names it yet.
        var isMember = Membership.IsKnown || state.Committed > LogIndex.Zero;
        var report = new MemberReport(state.Mark.Incarnation, LogIndex.Min(state.Committed, Applied), isMember);
        if (from.Role == Role.Proposer)
            effects.SendWhenDurable(from, report with { Version = Versions.Current, Release = settings.Release, IsFull = isFull });
    }

    /// <summary>Takes entries that continue this log, and asks for more.</summary>
    /// <exception cref="AmnesiaException">Most voters have chosen other entries than those in this log.</exception>
    public void Receive(TimeSpan now, NodeId from, Chosen chosen, Effects effects)
    {
        if (!IsActive || chosen.Previous < state.Log.Start || chosen.Previous > state.Committed)
            return;
        if (state.Log.FingerprintAt(chosen.Previous) != chosen.Log)
        {
            OnOtherHistory(from, chosen.Previous);
            return;
        }

        if (!state.KeepChosen(chosen.Previous, chosen.Entries))
            return;
        StoreIfDue(now, effects);
        (_source, _hasProgressed) = (from, true);
        if (chosen.HasMore)
            Ask(effects);
    }

    /// <summary>Asks again. After a tick without news it asks the next voter, because only that one may know of a stop-sign.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        StoreIfDue(now, effects);
        if (IsActive && !_hasProgressed && Membership.Voters.Remove(self) is { IsEmpty: false } others)
            _source = others[_turn = (_turn + 1) % others.Length];
        _hasProgressed = false;
        Ask(effects);
    }

    /// <summary>
    /// Another node's log names another journal for this node. If the log here names this one, the logs are of two groups with the same
    /// ids: one of the nodes was started on a wrong folder. That is this node only if most voters say so.
    /// </summary>
    private bool IsOutvoted(NodeId by) => !state.IsOwn(Membership.Find(self)?.Journal) || DoMostVotersContradict(by);

    /// <summary>
    /// Chosen entries differ only if the voters' storage has lost acknowledged writes, which this node had already fetched. It could
    /// never continue its log, and would answer weak reads from a state that the group has given up.
    /// </summary>
    private void OnOtherHistory(NodeId from, LogIndex index)
    {
        if (DoMostVotersContradict(from))
        {
            throw new AmnesiaException($"The log of '{self}' differs from that of most voters before entry {index.Next}, so their storage "
                + "has lost acknowledged writes. Replace this node (see `akka-consensus members replace --help`).");
        }
    }

    private bool DoMostVotersContradict(NodeId by)
    {
        if (Membership.IsVoter(by))
            _contradicting.Add(by);
        return _contradicting.Count > Membership.Voters.Length / 2;
    }

    /// <summary>The first entry after a quiet time is stored immediately, so any loss of over one interval includes a row.</summary>
    private void StoreIfDue(TimeSpan now, Effects effects)
    {
        var isDue = !SavesRows || now >= _nextRowAt || state.HasUnstoredBatch(settings);
        if (isDue && state.StoreKept(effects))
            _nextRowAt = now + settings.ElectionTimeout;
    }

    private void Ask(Effects effects)
    {
        if (IsActive && _source is { } source)
            effects.SendWhenDurable(RoleAddress.Acceptor(source), new Fetch(Ballot.Zero, state.Committed, LogIndex.Zero));
    }
}
