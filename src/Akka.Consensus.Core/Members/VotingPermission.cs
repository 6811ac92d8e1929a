namespace Akka.Consensus.Core.Members;

/// <summary>
/// Decides whether an acceptor may vote. An empty journal may mean that the old one was lost, with promises on which other nodes rely. So
/// the acceptor first registers its new journal at every node. A node refuses if it knows another journal of this acceptor. A new group can
/// vote as soon as all of its voters have been started. A voter that has lost its journal can never vote again. A node that joins
/// later is admitted by the log, which names its journal. Not thread-safe.
/// </summary>
internal sealed class VotingPermission(NodeId self, Quorum quorum)
{
    private readonly SortedSet<NodeId> _registeredAt = [];
    private Genesis? _genesis;

    /// <summary>The identity of the journal; null before its first event.</summary>
    public Genesis? Genesis => _genesis;

    /// <summary>Whether the acceptor may vote.</summary>
    public bool IsAdmitted { get; private set; }

    /// <summary>The node that knows another journal of this node; null if none has said so.</summary>
    public NodeId? MismatchReportedBy { get; private set; }

    /// <summary>The nodes that have not registered this journal yet.</summary>
    public IEnumerable<NodeId> Missing => IsAdmitted ? [] : Founders.Where(m => !_registeredAt.Contains(m));

    private IReadOnlyList<NodeId> Founders => _genesis?.Members ?? quorum.Members;

    /// <summary>Restores the first event.</summary>
    public void Recover(Genesis genesis)
    {
        if (genesis.Node != self)
            throw new ForeignJournalException(
                $"The journal belongs to node '{genesis.Node}', but this node is '{self}'. Correct the node id or the data directory.");
        _genesis = genesis;
    }

    /// <summary>Checks the configured founders against the journal's. They matter only until the voters change.</summary>
    public void RequireSameFounders()
    {
        if (Founders.Count > 0 && !quorum.Members.IsEmpty && !Founders.Order().SequenceEqual(quorum.Members))
        {
            throw new ForeignJournalException($"The journal belongs to a group that was bootstrapped by {string.Join(", ", Founders)}, but "
                + $"the configured members are {string.Join(", ", quorum.Members)}. Correct akka.consensus.members or the data directory.");
        }
    }

    /// <summary>The acceptor may vote, either as restored from the journal or from now on.</summary>
    public void Admit() => IsAdmitted = true;

    /// <summary>Creates the first event of a new journal.</summary>
    public Genesis Begin(long incarnation) => _genesis = new Genesis(self, quorum.Members, incarnation);

    /// <summary>Asks every node that has not answered yet to register the journal.</summary>
    public void Ask(Effects effects)
    {
        foreach (var missing in Missing)
            effects.SendWhenDurable(RoleAddress.Proposer(missing), new RegisterJournal(_genesis!.Incarnation));
    }

    /// <summary>A node has registered this journal.</summary>
    /// <returns>Whether this was the last missing node, so that the acceptor may vote from now on.</returns>
    public bool Register(NodeId from, JournalRegistered introduced)
    {
        if (IsAdmitted || introduced.Incarnation != _genesis?.Incarnation || !Founders.Contains(from))
            return false;
        _registeredAt.Add(from);
        if (_registeredAt.Count < Founders.Count)
            return false;
        MismatchReportedBy = null;
        return IsAdmitted = true;
    }

    /// <summary>A node knows another journal of this acceptor, or more events in this one.</summary>
    /// <exception cref="AmnesiaException">This acceptor may have voted before, and must not vote again.</exception>
    public void ReportMismatch(NodeId from, JournalMark known, long position)
    {
        // The report is compared with the present journal, because a late report about an earlier time proves nothing.
        if (known.Incarnation == _genesis?.Incarnation && known.Position <= position)
            return;
        MismatchReportedBy ??= from;
        if (!IsAdmitted)
            return;
        throw new AmnesiaException(known.Incarnation == _genesis?.Incarnation
            ? $"The journal of '{self}' was rolled back, because it has {position} events, and '{from}' counted its votes when it had "
              + $"{known.Position}. Stop this voter and restore its latest journal. "
              + "If that journal is lost, replace the voter (see `akka-consensus members replace --help`)."
            : $"The journal of '{self}' is not the one that '{from}' has on record for this voter. Stop this voter and restore its own "
              + "journal. If that journal is lost, replace the voter (see `akka-consensus members replace --help`).");
    }
}
