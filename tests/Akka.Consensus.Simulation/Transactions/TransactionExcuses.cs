using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>The excuses that several oracles of transactions share. Each is counted when it applies.</summary>
internal static class TransactionExcuses
{
    public static bool IsIdReused(this Bank bank, Transaction transaction) => bank.World.IsExcused(Excuse.TransactionIdIsReused,
        bank.Facts.All.Exists(f => f.Transaction.Id == transaction.Id && f.Transaction.Nonce != transaction.Nonce));

    public static bool ExceedsOutcomes(this Bank bank) =>
        bank.World.IsExcused(Excuse.OutcomesExceedTheLimit, bank.Facts.All.Count > bank.Plan.Settings.MaxOutcomes);

    /// <summary>Whether an entity has taken a transaction for one whose outcome has expired.</summary>
    public static bool CameTooLate(this Bank bank, Transaction transaction) =>
        bank.World.IsExcused(Excuse.OutcomesExceedTheLimit, bank.Plan.HasExpiry && bank.Facts.Of(transaction).IsSealed);

    public static bool ExceedsRoom(this Bank bank) => bank.World.IsExcused(Excuse.TransactionsExceedTheLimit,
        bank.Facts.All.Count > Math.Min(bank.Plan.Settings.MaxActive, bank.Plan.Settings.MaxOutcomeWaiters));
}
