using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// The acceptor of registers in a group whose voters change. Registers have no log that would carry them into the next configuration. So
/// an acceptor freezes when its node learns of a stop-sign, and votes again only after a <see cref="VoteMerge"/> (R6).
/// </summary>
/// <remarks>
/// Lamport, Malkhi, Zhou, "Vertical Paxos and Primary-Backup Replication" (2009), §3: freezing is a promise, in every instance, to refuse
/// the ballots of earlier configurations. It is durable because the node's log is.
/// </remarks>
internal class RegisterAcceptor(NodeId self, Acceptor acceptor, AcceptedSecret operatorSecret, int pageSize) : IRole
{
    private VotingStatus _status = new(IsAdmitted: false);
    private VoteMerge? _merge;
    private long _merged;

    // The instances when a first page was last asked for. A reader needs none that are newer than its own first page.
    private InstanceId[]? _listed;

    public Pace Pace => _merge is null ? acceptor.Pace : Pace.Busy;

    /// <summary>The membership that is durable on this node.</summary>
    protected Membership Membership => _status.Membership;

    public void Recover(IEvent stored)
    {
        if (stored is VotesMerged merged)
            _merged = merged.Configuration;
        else
            acceptor.Recover(stored);
    }

    public void Start(TimeSpan now, Effects effects) => acceptor.Start(now, effects);

    public void Tick(TimeSpan now, Effects effects)
    {
        acceptor.Tick(now, effects);
        _merge?.Ask(effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case VotingStatus status when from == RoleAddress.Acceptor(self):
                acceptor.Receive(now, from, message, effects);
                Reconfigure(status, effects);
                break;
            case Prepare prepare when VotesIn(prepare.Ballot.Configuration):
            case Accept accept when VotesIn(accept.Ballot.Configuration):
            case GetVotes get when VotesIn(get.Configuration):
                acceptor.Receive(now, from, message, effects);
                break;
            case FetchVotes fetch when _status.IsAdmitted && Membership.Configuration >= fetch.Configuration:
                effects.SendWhenDurable(from, new VotesPage(fetch, _merged >= fetch.Configuration, PageAfter(fetch.After)));
                break;
            case VotesPage page when _merge?.Receive(from.Node, page, effects) == true:
                (_merged, _merge, _listed) = (Membership.Configuration, null, null);
                effects.Persist(new VotesMerged(_merged));
                break;
            case GetReadiness asked when VotesIn(asked.Configuration):
                effects.SendWhenDurable(from, new Ready(asked.Configuration));
                break;
            case ListVotes { IsSound: true } list when !list.IsPermittedBy(operatorSecret):
                effects.Send(RoleAddress.Client(list.Client), new Forbidden(list.Number));
                break;
            case ListVotes { IsSound: true } list when list.Node == self && _status.IsAdmitted && _merged >= list.Page.Configuration:
                effects.SendWhenDurable(RoleAddress.Client(list.Client), new VotesListed(list.Number, PageAfter(list.Page.After)));
                break;
        }
    }

    /// <summary>Whether this acceptor has merged for a configuration, and is not frozen in it.</summary>
    protected virtual bool VotesIn(long configuration) =>
        _status.IsAdmitted && configuration == Membership.Configuration && configuration == _merged && Membership.IsVoter(self);

    /// <summary>The former voters, and how many of them a merge needs.</summary>
    protected virtual Quorum FormerQuorum() => Quorum.Majority(Membership.Former);

    private void Reconfigure(VotingStatus status, Effects effects)
    {
        _status = status;
        if (!status.IsAdmitted || !Membership.IsVoter(self) || _merged >= Membership.Configuration)
        {
            _merge = null;
        }
        else if (_merge?.Configuration != Membership.Configuration)
        {
            _merge = new VoteMerge(Membership.ToQuorum(), FormerQuorum(), acceptor.State);
            _merge.Ask(effects);
        }
    }

    private IReadOnlyList<AcceptedState> PageAfter(string name)
    {
        if (_listed is null || (name.Length == 0 && _listed.Length != acceptor.State.Count))
            _listed = [.. acceptor.State.Instances];
        var place = Array.BinarySearch(_listed, new InstanceId(name));
        var votes = _listed.Skip(place < 0 ? ~place : place + 1).Select(i => new AcceptedState(i, acceptor.State.AcceptedIn(i)));
        return MessageBatch.Split(votes.Where(v => v.Accepted is not null).Take(pageSize)).FirstOrDefault([]);
    }
}
