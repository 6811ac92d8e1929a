namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>
/// Records who has cast each vote in a journal. Two participants that share a persistence id replay each other's votes. If a transaction
/// enlists both, one vote would count twice, and only one operation would be applied. Not thread-safe.
/// </summary>
internal sealed class VoteOwners(ParticipantRole role)
{
    // The undecided votes that were recovered. Those of releases up to 0.6 have no name.
    private readonly Dictionary<TransactionId, string?> _recovered = [];

    /// <summary>The owner of the latest vote; null if it is not known.</summary>
    public string? Latest { get; private set; }

    public void Recover(IEvent stored)
    {
        switch (stored)
        {
            case Prepared prepared:
                Latest = _recovered[prepared.Transaction.Id] = prepared.Owner;
                break;
            case BranchDecided decided:
                _recovered.Remove(decided.Id);
                break;
            case ParticipantCheckpoint kept:
                Latest = kept.Owner;
                foreach (var branch in kept.Branches.Where(b => b.Decision is null))
                    _recovered[branch.Transaction.Id] = branch.Owner;
                break;
        }
    }

    /// <summary>Adds the names to an event or checkpoint that is about to be stored.</summary>
    public IEvent Sign(IEvent stored)
    {
        if (stored is ParticipantCheckpoint kept)
            return kept with { Owner = Latest, Branches = [.. kept.Branches.Select(b => b with { Owner = OwnerIn(b.Transaction) })] };
        if (stored is not Prepared prepared)
            return stored;
        _recovered.Remove(prepared.Transaction.Id);
        Latest = role.NameIn(prepared.Transaction);
        return prepared with { Owner = Latest };
    }

    /// <summary>The other participant whose undecided vote would count as this one's; null if there is none.</summary>
    public string? RivalIn(Transaction transaction)
    {
        if (_recovered.GetValueOrDefault(transaction.Id) is not { } owner || role.Find(transaction.Id) is not { IsInDoubt: true } branch)
            return null;
        return owner != branch.Name && branch.Transaction.Participants.Contains(branch.Name) ? owner : null;
    }

    /// <summary>About a rival's vote, a participant only asks for the decision. Anything else could be taken for its own yes.</summary>
    public bool MaySend(IMessage message) =>
        message is NeedDecision || message is not ITransactionMessage about || RivalIn(about.Transaction) is null;

    /// <summary>
    /// Votes no where a rival has voted. A stable name always has the same journal, which takes one vote for a transaction. So this
    /// participant has not voted yes, and the transaction cannot commit. An address proves nothing: two processes may have swapped theirs.
    /// </summary>
    public void RefuseRivals(TimeSpan now, IRole core, Effects effects)
    {
        foreach (var branch in role.Branches.Where(b => b.Name == role.StableName && RivalIn(b.Transaction) is not null).ToList())
        {
            var transaction = branch.Transaction;
            core.Receive(now, new RoleAddress(Role.Participant, branch.Name), new Decide(transaction, Decision.Abort), effects);
            branch.Detail = new VoteDetail(transaction.Participants.IndexOf(branch.Name), AbortCause.Failed, null, 0);
            branch.SendVote(Vote.No, "Two participants of the transaction share a persistence id. The log names them.", effects);
        }
    }

    private string? OwnerIn(Transaction transaction) => _recovered.GetValueOrDefault(transaction.Id, role.NameIn(transaction));
}
