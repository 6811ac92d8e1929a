namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// A participant of Paxos Commit, the resource manager of the paper. Proposes its own vote at ballot 0 to every acceptor, unless the
/// coordinator does that in a batch. When in doubt it asks the coordinator, and if that is silent, one node after another to finish the
/// transaction.
/// </summary>
/// <remarks>Gray and Lamport, "Consensus on Transaction Commit" (TODS 2006), §4.</remarks>
internal class Branch(string name, Transaction transaction, Operation operation, CommitSettings settings)
    : AtomicCommit.Branch(name, transaction, operation, settings)
{
    private readonly HashSet<NodeId> _acceptorsThatForgot = [];
    private int _asked;

    public override bool MayVoteReadOnly => false;

    // A vote is proposed at ballot 0, which allows only one value.
    public override bool MayVoteAgain => false;

    public override string Awaited => $"a majority of {string.Join(", ", Transaction.Acceptors)}";

    public override void SendVote(Vote vote, string? reason, Effects effects)
    {
        if (IsBatched)
            base.SendVote(vote, reason, effects);
        else
            Propose(vote, reason, effects);
    }

    /// <summary>An acceptor would take a stacked vote for a plain one.</summary>
    protected virtual bool MayPropose => Below is null;

    private void Propose(Vote vote, string? reason, Effects effects)
    {
        if (!MayPropose)
            return;
        var proposal = new ProposeVote(Transaction, vote, reason, Detail);
        foreach (var acceptor in default(AcceptorSet).Others(Transaction))
            effects.SendWhenDurable(acceptor, proposal);
    }

    /// <summary>
    /// An acceptor forgets a commit only after this participant has acknowledged it. So if it has forgotten the transaction before that, it
    /// was aborted, or the acceptor has never accepted anything for it and never will. If a majority says so, no commit was chosen, and
    /// none can be. The same holds for one other participant, whose yes a commit needs.
    /// </summary>
    public override void LearnUnknown(RoleAddress from)
    {
        if (IsInDoubt && from.Role == Role.Participant)
            Learn(AtomicCommit.Decision.Abort);
        if (!IsInDoubt || from.Role != Role.CommitAcceptor || !Transaction.Acceptors.Contains(from.Node))
            return;
        _acceptorsThatForgot.Add(from.Node);
        if (CannotBeChosen(_acceptorsThatForgot))
            Learn(AtomicCommit.Decision.Abort);
    }

    /// <summary>Whether no value can be chosen without one of these acceptors.</summary>
    protected virtual bool CannotBeChosen(IReadOnlySet<NodeId> unknowing) => unknowing.Count > Transaction.Acceptors.Length / 2;

    protected override RoleAddress AcknowledgementTarget() => Next();

    protected override void InquireDecision(TimeSpan now, Effects effects)
    {
        // The acceptors respond if the transaction has ended, or is forgotten.
        Propose(Vote.Yes, reason: null, effects);
        if (AreVotersSilent(now))
            AskOtherParticipants(effects);
        if (IsCoordinatorSilent)
            effects.Send(NextOtherThan(Transaction.Coordinator), new NeedDecision(Transaction));
        else
            base.InquireDecision(now, effects);
    }

    /// <summary>
    /// The next node to ask: the nodes of the other acceptors in turn. Every participant starts with the same node, because two nodes
    /// finishing the transaction at once would outbid each other.
    /// </summary>
    private RoleAddress NextOtherThan(NodeId silent)
    {
        var others = Transaction.Acceptors.Where(a => a != silent).Append(silent).ToList();
        return new RoleAddress(Role.Coordinator, others[_asked++ % others.Count].Value);
    }

    /// <summary>The next node to ask: the coordinator first, then the acceptors' nodes in turn.</summary>
    private RoleAddress Next()
    {
        var turn = _asked++ % (Transaction.Acceptors.Length + 1);
        return turn == 0 ? Coordinator : new RoleAddress(Role.Coordinator, Transaction.Acceptors[turn - 1].Value);
    }
}
