using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>AC6: no client is answered that a transaction is forgotten unless an outcome window was exceeded.</summary>
internal sealed class ForgottenNotTooSoon(Bank bank) : TransactionChecker(bank)
{
    public override string Id => "AC6";

    public override void OnOutcome(RoleHost role, IOutcome outcome)
    {
        if (outcome is TransactionAnswer { IsForgotten: true, Request: var request }
            && !Bank.IsIdReused(request.Transaction) && !Bank.ExceedsOutcomes())
            throw Broken($"{role.Name} is told that {request.Transaction.Id} is forgotten, and {Bank.Plan.Settings.MaxOutcomes} are to be "
                + "remembered");
    }
}

/// <summary>A node that has lost its journals, or a part of them, does nothing but ask whether it may take part.</summary>
internal sealed class NoAnswerAfterAmnesia(Bank bank) : TransactionChecker(bank)
{
    public override string Id => "amnesia";

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (from.Node.HasForgotten && from.Address.Role is (Role.Coordinator or Role.CommitAcceptor) && message is not GetVotingStatus)
            throw Broken($"{from.Name} has lost its memory, and sends {TraceFormat.Of(message)}");
    }
}

/// <summary>B1: the state that a role keeps is bounded. That votes are eventually forgotten is checked after the faults.</summary>
internal sealed class MemoryIsBounded(Bank bank) : TransactionChecker(bank)
{
    public override string Id => "B1";

    public override void Stepped(RoleHost role)
    {
        var settings = Bank.Plan.Settings;
        switch (role.Participant ?? role.Core)
        {
            case CoordinatorRole coordinators:
                Bound(role, "transactions undecided", coordinators.Active, c => c.Decision is null, settings.MaxActive);
                Bound(role, "requests that wait", coordinators.Waiting, settings.MaxOutcomeWaiters);
                Bound(role, "outcomes", coordinators.State.OutcomeCount, settings.MaxOutcomes);
                break;
            case ParticipantRole participant:
                Bound(role, "transactions unfinished", participant.Branches, b => b.State != BranchState.Done, settings.MaxActive);
                Bound(role, "outcomes", participant.OutcomeCount, 2 * settings.MaxOutcomes);
                break;
            case AcceptorRole acceptor:
                Bound(role, "transactions with votes that wait", acceptor.PendingBundles, settings.MaxActive);
                Bound(role, "outcomes", acceptor.Votes.EndedCount, settings.MaxOutcomes);
                break;
        }
    }

    /// <summary>This runs after every step, so the items are looked at only if there are enough of them.</summary>
    private void Bound<T>(RoleHost role, string what, IEnumerable<T> items, Func<T, bool> counts, int most)
    {
        if (!items.TryGetNonEnumeratedCount(out var all) || all > most)
            Bound(role, what, items.Count(counts), most);
    }

    private void Bound(RoleHost role, string what, int count, int most)
    {
        if (count > most)
            throw Broken($"{role.Name} keeps {count} {what}, and is to keep {most} at most");
    }
}
