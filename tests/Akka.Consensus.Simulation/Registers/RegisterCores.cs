using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>Creates the cores of a run: the product's own, or in a mutant one with a known bug.</summary>
internal class RegisterCores
{
    public static RegisterCores Correct { get; } = new();

    /// <summary>Whether a node that has lost its journals does not vote.</summary>
    public virtual bool ExcludesNodesWithAmnesia => true;

    /// <summary>How many rounds a proposer reserves at a time.</summary>
    public long RoundsReserved { get; init; } = 1000;

    public virtual Acceptor NewAcceptor(NodeId self) => new(self);

    public virtual Proposer NewProposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed) =>
        new(self, quorum, limits, NewRounds(self), seed);

    public virtual Learner NewLearner(NodeId self, RegisterLimits limits) => new(self, limits);

    public virtual BallotGenerator NewRounds(NodeId self) => new(self, RoundsReserved);
}
