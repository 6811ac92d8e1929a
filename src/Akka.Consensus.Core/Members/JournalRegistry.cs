namespace Akka.Consensus.Core.Members;

/// <summary>
/// What a proposer knows about the voters' journals. A vote counts only if it comes from the registered journal, and that journal has not
/// lost events. So a voter that has lost its journal, or was given an older copy, is detected by the nodes that counted its votes. Not
/// thread-safe.
/// </summary>
internal class JournalRegistry
{
    // How many events of one journal may be counted before the registry is stored again. If they are lost, nodes that have restarted since
    // cannot detect it.
    private const long StoreInterval = 10_000;

    private readonly SortedDictionary<NodeId, JournalMark> _known = [];
    private readonly SortedDictionary<NodeId, long> _stored = [];
    private IReadOnlyDictionary<NodeId, JournalMark> _ballotFloor = new SortedDictionary<NodeId, JournalMark>();
    private IReadOnlyDictionary<NodeId, JournalMark> _roundFloor = new SortedDictionary<NodeId, JournalMark>();
    private long _round;

    /// <summary>The registered journals.</summary>
    public IReadOnlyList<KnownJournal> Journals => [.. _known.Select(k => new KnownJournal(k.Key, k.Value))];

    /// <summary>Whether so many events were counted since the registry was last stored that it should be stored again.</summary>
    public bool IsDue => _known.Any(k => k.Value.Position - _stored.GetValueOrDefault(k.Key) >= StoreInterval);

    /// <summary>The registered journal of a node; null if there is none.</summary>
    public JournalMark? Find(NodeId node) => _known.TryGetValue(node, out var mark) ? mark : null;

    /// <summary>Whether a journal is the registered one, and has lost no known event. Its newest events need not be durable.</summary>
    public bool IsIntact(NodeId node, JournalMark mark) =>
        Find(node) is { } known && known.Incarnation == mark.Incarnation && known.Position <= mark.Position;

    /// <summary>Restores the stored registry.</summary>
    public void Recover(IReadOnlyList<KnownJournal> journals)
    {
        foreach (var journal in journals)
            _known[journal.Node] = journal.Mark;
        Stored();
    }

    /// <summary>The registry has been stored in its present state.</summary>
    public void Stored()
    {
        foreach (var (node, mark) in _known)
            _stored[node] = mark.Position;
    }

    /// <summary>Registers the journal of a node that has none yet.</summary>
    public void Add(NodeId node, long incarnation) => _known.Add(node, new JournalMark(incarnation, 0));

    /// <summary>Registers the journals that the log names.</summary>
    public void Add(Membership membership)
    {
        foreach (var member in membership.Members)
        {
            if (member.Journal is { } journal && Find(member.Id)?.Incarnation != journal)
                _known[member.Id] = new JournalMark(journal, 0);
        }
    }

    /// <summary>Starts a ballot. Promises and votes in it count only from journals with at least as many events as are known now.</summary>
    public void BeginBallot()
    {
        _ballotFloor = _roundFloor = Floor();
        _round = 0;
    }

    /// <summary>
    /// Starts a quorum round. Answers to it, or to a later one, count only from journals with at least as many events as are known now.
    /// </summary>
    public void BeginRound(long round)
    {
        _roundFloor = Floor();
        _round = round;
    }

    /// <summary>Checks the journal from which a promise of this ballot comes, and records its progress.</summary>
    /// <returns>Whether the promise counts.</returns>
    public bool CountPromise(NodeId node, JournalMark mark) => Count(node, mark, _ballotFloor);

    /// <summary>Checks the journal from which a vote in this ballot comes, and records its progress.</summary>
    /// <returns>Whether the vote counts.</returns>
    public bool CountVote(NodeId node, JournalMark mark, long round) => Count(node, mark, round >= _round ? _roundFloor : _ballotFloor);

    /// <summary>Checks the journal from which a vote comes, and records its progress.</summary>
    /// <param name="node">The voter.</param>
    /// <param name="mark">The state of its journal.</param>
    /// <param name="floor">The journals as they were known when the request was sent.</param>
    /// <returns>Whether the vote counts.</returns>
    protected virtual bool Count(NodeId node, JournalMark mark, IReadOnlyDictionary<NodeId, JournalMark> floor)
    {
        if (!_known.TryGetValue(node, out var known) || known.Incarnation != mark.Incarnation)
            return false;
        if (floor.TryGetValue(node, out var least) && mark.Position < least.Position)
            return false;
        if (mark.Position > known.Position)
            _known[node] = mark;
        return true;
    }

    private SortedDictionary<NodeId, JournalMark> Floor() => new(_known);
}
