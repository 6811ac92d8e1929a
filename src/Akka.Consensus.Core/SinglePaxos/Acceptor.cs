using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// The acceptor of single-decree Paxos. For each instance it stores the promised ballot and the last accepted value. It refuses lower
/// ballots. To a proposer with a high enough ballot it reports the last accepted value, or that there is none.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.2. All instances of one message are stored as one event, in one journal row. This acceptor votes
/// only while the acceptor of the node's log may vote: both journals are in the same place and are lost together.
/// </remarks>
internal class Acceptor(NodeId self, AcceptorState state) : IRole
{
    /// <summary>An acceptor with an empty journal.</summary>
    public Acceptor(NodeId self)
        : this(self, new AcceptorState())
    {
    }

    /// <summary>Whether this acceptor may vote.</summary>
    protected bool IsAdmitted { get; private set; }

    /// <summary>The stored state.</summary>
    public AcceptorState State => state;

    public void Recover(IEvent stored) => state.Recover(stored);

    public virtual void Start(TimeSpan now, Effects effects) => GetVotingStatus(effects);

    public virtual Pace Pace => IsAdmitted ? Pace.Idle : Pace.Busy;

    public virtual void Tick(TimeSpan now, Effects effects)
    {
        if (!IsAdmitted)
            GetVotingStatus(effects);
    }

    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case VotingStatus standing when from == RoleAddress.Acceptor(self):
                IsAdmitted = standing.IsAdmitted;
                break;
            case Prepare prepare when IsAdmitted:
                OnPrepare(from, prepare, effects);
                break;
            case Accept accept when IsAdmitted:
                OnAccept(from, accept, effects);
                break;
            case GetVotes get when IsAdmitted:
                foreach (var part in MessageBatch.Split(state.AcceptedStates(get.Instances)))
                    effects.SendWhenDurable(from, new Report(get.Number, part));
                break;
        }
    }

    private void OnAccept(RoleAddress to, Accept accept, Effects effects)
    {
        Refuse(to, accept.Ballot, accept.Proposals.Select(p => p.Instance), effects);
        var accepted = accept.Proposals.Where(p => IsAllowed(accept.Ballot, state.PromisedIn(p.Instance))).ToList();
        if (accepted.Count == 0)
            return;
        var fresh = accepted.Where(p => state.AcceptedIn(p.Instance)?.Ballot != accept.Ballot).ToList();
        foreach (var again in accepted.Except(fresh))
            Invariant.Require(state.AcceptedIn(again.Instance)!.Value.Value.Equals(again.Value), "P3: one value for a ballot");
        if (fresh.Count > 0)
            state.Vote(accept.Ballot, fresh, effects);
        foreach (var part in MessageBatch.Split(accepted.Select(p => p.Instance)))
            SendAccepted(to, new Accepted(accept.Ballot, part), effects);
    }

    /// <summary>Whether a ballot is high enough, given the promised one.</summary>
    protected virtual bool IsAllowed(Ballot ballot, Ballot promised) => ballot >= promised;

    /// <summary>Stores a promise.</summary>
    protected virtual void Promise(Ballot ballot, IReadOnlyList<InstanceId> instances, Effects effects) =>
        state.Promise(ballot, instances, effects);

    /// <summary>Sends a vote as soon as it is durable.</summary>
    protected virtual void SendAccepted(RoleAddress to, Accepted vote, Effects effects) => effects.SendWhenDurable(to, vote);

    private void GetVotingStatus(Effects effects) => effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());

    private void OnPrepare(RoleAddress from, Prepare prepare, Effects effects)
    {
        Refuse(from, prepare.Ballot, prepare.Instances, effects);
        var promised = prepare.Instances.Where(i => IsAllowed(prepare.Ballot, state.PromisedIn(i))).ToList();
        if (promised.Count == 0)
            return;
        var fresh = promised.Where(i => state.PromisedIn(i) < prepare.Ballot).ToList();
        if (fresh.Count > 0)
            Promise(prepare.Ballot, fresh, effects);
        foreach (var part in MessageBatch.Split(state.AcceptedStates(promised)))
            effects.SendWhenDurable(from, new Promise(prepare.Ballot, part));
    }

    private void Refuse(RoleAddress to, Ballot ballot, IEnumerable<InstanceId> instances, Effects effects)
    {
        var refused = instances.Select(i => new Refusal(i, state.PromisedIn(i))).Where(r => !IsAllowed(ballot, r.Promised)).ToList();
        foreach (var part in MessageBatch.Split(refused))
            effects.Send(to, new Reject(ballot, part));
    }
}
