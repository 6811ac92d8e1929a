using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>
/// The hooks of an acceptor of Paxos Commit: periodically records its old votes. If the coordinator is lost and the participants are
/// stopped, nothing else shows their transaction.
/// </summary>
internal sealed class CommitAcceptorHooks(VoteState votes, ConsensusSettings settings, ActiveTransactions active) : RoleHooks
{
    private readonly string _name = $"acceptor {settings.NodeId}";
    private Dictionary<Transaction, TimeSpan> _since = [];

    public override void Ticked(TimeSpan now)
    {
        _since = votes.Open.ToDictionary(open => open, open => _since.GetValueOrDefault(open, now));
        active.Update(_name, _since.Where(open => IsOld(now - open.Value)).Select(open => (open.Key, open.Value)));
    }

    public override void Stopped() => active.Forget(_name);

    // Younger votes would only repeat the coordinator's entry, once for each acceptor.
    private bool IsOld(TimeSpan age) => age >= settings.Commit.MaxVoteAge || age >= settings.TransactionStuckAfter;
}
