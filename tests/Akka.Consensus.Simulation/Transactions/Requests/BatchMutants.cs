using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;
using Paxos = Akka.Consensus.Core.AtomicCommit.PaxosCommit;

namespace Akka.Consensus.Simulation.Transactions.Requests;

/// <summary>Known bugs in the batches of Paxos Commit.</summary>
internal static class BatchMutants
{
    public static IReadOnlyList<Mutant> All { get; } =
    [
        New("a batch leaves after the first yes", new Coordinators((self, transaction, settings, state) =>
            new Hasty(self, transaction, settings, state)), "P3"),
        New("a late answer counts for the latest batch", new Roles((self, plan, seed) => new Unnamed(self, plan, seed)), "P8"),
        New("a batch is confirmed despite a higher ballot", new Acceptors((self, settings) => new Confirming(self, settings)), "P8"),
        New("an end keeps the waiting votes", new Acceptors((self, settings) => new KeepingBundles(self, settings)), "AC1", "P8", "B1"),
    ];

    private static Mutant New(string bug, TransactionCores voters, params string[] oracles) =>
        new(bug, request => new RequestsRun(request, new RequestCores { Others = voters }).Run(request.Seed), Seeds: 500, oracles);

    private sealed class Coordinators(Func<NodeId, Transaction, CommitSettings, CoordinatorState, Coordinator> create) : WrongCoordinators
    {
        protected override Coordinator? NewCoordinator(NodeId self, Transaction transaction, CommitSettings settings,
            CoordinatorState state) =>
            transaction.Protocol == CommitProtocol.PaxosCommit ? create(self, transaction, settings, state) : null;
    }

    private sealed class Roles(Func<NodeId, TransactionsPlan, ulong, CoordinatorRole> create) : TransactionCores
    {
        public override CoordinatorRole NewCoordinators(NodeId self, TransactionsPlan plan, ulong seed) => create(self, plan, seed);
    }

    private sealed class Acceptors(Func<NodeId, CommitSettings, Paxos.AcceptorRole> create) : TransactionCores
    {
        public override Paxos.AcceptorRole NewAcceptor(NodeId self, CommitSettings settings) => create(self, settings);
    }

    private sealed class Hasty(NodeId self, Transaction transaction, CommitSettings settings, CoordinatorState state)
        : Paxos.Coordinator(self, transaction, settings, state.NextBallot, _ => TimeSpan.Zero)
    {
        protected override bool AreAllPrepared(IReadOnlySet<string> prepared) => true;
    }

    /// <summary>Takes an answer for that of its latest batch, as if batches were numbered, and a number had been used before.</summary>
    private sealed class Unnamed(NodeId self, TransactionsPlan plan, ulong seed)
        : CoordinatorRole(self, plan.NodeIds, plan.Settings, new CoordinatorState(self, plan.Settings), seed), IRole
    {
        private readonly Dictionary<RoleAddress, Paxos.VoteBatch> _latest = [];

        void IRole.Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
        {
            if (message is Paxos.BatchStored stored && _latest.TryGetValue(from, out var batch))
                message = stored with { Accepted = [.. batch.Prepared.Select(Paxos.VoteValue.NameOf)] };
            Receive(now, from, message, effects);
            foreach (var effect in effects.Items.Where(effect => effect.Message is Paxos.VoteBatch))
                _latest[effect.To] = (Paxos.VoteBatch)effect.Message!;
        }
    }

    private sealed class Confirming(NodeId self, CommitSettings settings) : Paxos.AcceptorRole(self, settings)
    {
        protected override bool MayAcceptAll(Transaction transaction, IReadOnlyList<InstanceId> instances) =>
            instances.All(instance => State.AcceptedIn(instance) is not null) || base.MayAcceptAll(transaction, instances);
    }

    private sealed class KeepingBundles(NodeId self, CommitSettings settings) : Paxos.AcceptorRole(self, settings)
    {
        protected override void DropBundle(string name)
        {
        }
    }
}
