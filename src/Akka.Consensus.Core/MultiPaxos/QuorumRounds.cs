using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Answers "am I still the leader?" without clocks. If a phase-2 quorum answers a round that began after the question, then at some moment
/// after the question no phase-1 quorum could have promised a higher ballot.
/// </summary>
/// <remarks>The ReadIndex of Ongaro, "Consensus: Bridging Theory and Practice" (2014), §6.4. Many questions share one round.</remarks>
internal sealed class QuorumRounds(Quorum quorum)
{
    private readonly Dictionary<NodeId, long> _answered = [];

    /// <summary>The number of the newest round.</summary>
    public long Begun { get; private set; }

    /// <summary>The newest round that a quorum has answered. It answers every question that was asked before the round began.</summary>
    public long Confirmed { get; private set; }

    /// <summary>Whether a round is in progress.</summary>
    public bool IsOpen => Confirmed < Begun;

    /// <summary>Starts a round.</summary>
    /// <returns>The number of the round, for its messages.</returns>
    public long Begin() => ++Begun;

    /// <summary>A member has answered a round, and with it every earlier one.</summary>
    public void Answer(NodeId member, long round)
    {
        Invariant.Require(round <= Begun, "a round is answered after it began");
        _answered[member] = Math.Max(_answered.GetValueOrDefault(member), round);
        Confirmed = Math.Max(Confirmed, ConfirmedBy(quorum));
    }

    /// <summary>The newest round that a quorum of these voters has answered.</summary>
    public long ConfirmedBy(Quorum voters) => voters.ReachedInPhase2(m => _answered.GetValueOrDefault(m));
}
