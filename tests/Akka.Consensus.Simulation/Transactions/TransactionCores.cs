using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>Creates the cores of a run: the product's own, or in a mutant one with a known bug.</summary>
internal class TransactionCores
{
    public static TransactionCores Correct { get; } = new();

    /// <summary>Whether a node that has lost its journals, or a part of them, neither votes nor coordinates.</summary>
    public virtual bool ExcludesNodesWithAmnesia => true;

    public virtual CoordinatorState NewState(NodeId self, CommitSettings settings) => new(self, settings);

    public virtual CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) =>
        new(self, plan.NodeIds, plan.Settings, NewState(self, plan.Settings), seed);

    public virtual RequestClient NewRequests(ClientSettings settings) => new(settings);

    public virtual VoteState NewVotes(CommitSettings settings) => new(settings);

    public virtual AcceptorRole NewAcceptor(NodeId self, CommitSettings settings) => new(self, settings, NewVotes(settings));

    public virtual HeldKeys NewKeys() => new();

    public virtual ParticipantRole NewParticipant(string name, CommitSettings settings, bool isOneJournal) =>
        new(name, settings, isOneJournal);
}
