using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The durable state of a proposer: the rounds that it may have used, and the voters' journals. From these it decides which votes count,
/// and tells voters whether their journals are registered. Not thread-safe.
/// </summary>
internal class ProposerState(JournalRegistry journals)
{
    /// <summary>The highest round that this node has durably reserved.</summary>
    public long ReservedRound { get; private set; }

    /// <summary>What is known about the voters' journals.</summary>
    public JournalRegistry Journals => journals;

    /// <summary>Restores a stored event.</summary>
    public void Recover(ProposerCheckpoint reserved)
    {
        ReservedRound = Math.Max(ReservedRound, reserved.Round);
        journals.Recover(reserved.Journals);
    }

    /// <summary>Reserves the ballot's round durably, before any message with this ballot is sent.</summary>
    public virtual void Reserve(Ballot ballot, Effects effects)
    {
        Invariant.Require(ballot.Round > ReservedRound, "P3: a restarted proposer never uses a ballot again");
        ReservedRound = ballot.Round;
        Store(effects);
    }

    /// <summary>Stores what was learned about the journals, if it has changed enough.</summary>
    public void StoreIfDue(Effects effects)
    {
        if (journals.IsDue)
            Store(effects);
    }

    /// <summary>Registers the new journal of a voter. The answer is sent when the registration is durable.</summary>
    public void Receive(RoleAddress from, RegisterJournal introduce, Effects effects)
    {
        if (journals.Find(from.Node) is not { } known)
        {
            journals.Add(from.Node, introduce.Incarnation);
            Store(effects);
        }
        else if (known.Incarnation != introduce.Incarnation)
        {
            effects.Send(from, new JournalMismatch(known));
            return;
        }

        effects.SendWhenDurable(from, new JournalRegistered(introduce.Incarnation));
    }

    /// <summary>
    /// Whether a promise comes from the registered journal of its node, without lost events. If not, the acceptor is told, and checks its
    /// journal.
    /// </summary>
    public bool Counts(NodeId from, Promise promise, Effects effects) =>
        Answer(from, journals.CountPromise(from, promise.Journal), effects);

    /// <summary>
    /// Whether a vote comes from the registered journal of its node, without lost events. If not, the acceptor is told, and checks its
    /// journal.
    /// </summary>
    public bool Counts(NodeId from, Accepted vote, Effects effects) =>
        Answer(from, journals.CountVote(from, vote.Journal, vote.Round), effects);

    private bool Answer(NodeId from, bool counts, Effects effects)
    {
        if (!counts && journals.Find(from) is { } known)
            effects.Send(RoleAddress.Acceptor(from), new JournalMismatch(known));
        return counts;
    }

    private void Store(Effects effects)
    {
        effects.Persist(new ProposerCheckpoint(ReservedRound, journals.Journals));
        journals.Stored();
    }
}
