using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// The acceptor's part of a <see cref="Bootstrap"/>. A pledge is the first entry of the log while that is not known to be chosen. Each
/// request names the pledge that it is about, because the proposer sees the journal only as far as it is durable. Not thread-safe.
/// </summary>
internal sealed class PledgeKeeper(AcceptorState state)
{
    private long? _released;

    /// <summary>Whether the node has a pledge that may still become a group. Then it must not follow another.</summary>
    public bool IsBound => Pledge is { } pledge && pledge.Group != _released;

    /// <summary>The state of the journal; null if the node knows its group.</summary>
    public NewJournal? Journal => state.Membership.IsKnown ? null : new NewJournal(state.Mark.Incarnation, Pledge, !IsEmpty);

    private bool IsEmpty => !state.Membership.IsKnown && state.Committed == LogIndex.Zero;

    private Membership? Pledge => IsEmpty && state.Log.Last > LogIndex.Zero ? ((Reconfigure)state.Log[LogIndex.Zero.Next]).Next : null;

    /// <summary>Takes a request of the proposer on this node. Do not call this while the node follows a group.</summary>
    public void Receive(PledgeRequest request, Effects effects)
    {
        switch (request)
        {
            case StorePledge store when IsEmpty && store.Replaces == Pledge?.Group:
                state.Store(state.Accepted, LogIndex.Zero, [new Reconfigure(store.First, IsStopSign: true)], LogIndex.Zero, effects);
                break;
            case CommitPledge commit when commit.Group == Pledge?.Group:
                state.Commit(LogIndex.Zero.Next);
                break;
            case ReleasePledge release:
                _released = release.Group;
                break;
        }
    }
}
