using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats;

/// <summary>Keeps other processes from a seat whose journal cannot be trusted.</summary>
internal static class SeatDamage
{
    /// <summary>Has the damage recorded with the seat's release.</summary>
    /// <param name="keeper">The seat.</param>
    /// <param name="damage">What a role has found.</param>
    /// <param name="remedy">What to do with this process; empty for nothing.</param>
    /// <returns>The failure to show to the operator.</returns>
    public static Exception Mark(KeeperThread keeper, Exception damage, string remedy = "")
    {
        keeper.Farewell = damage is AmnesiaException ? new Farewell { HasLostVotes = true } : new Farewell(IsDamaged: true);
        var found = damage is AmnesiaException
            ? "The database has lost votes, probably in a failover to a standby that lagged, so this seat disagrees with the group. Your "
                + "application's own events may be affected too. If a majority of the voters runs, no"
            : $"{damage.Message.Split(JournalFailures.MustNotVote)[0]}If rows are missing, they were probably deleted by a retention or "
                + $"clean-up job, or lost in a failover. {LossReport.ExcludeFromJobs} No";
        return new JournalException($"{found} process takes this seat again until the group has removed its node. {remedy}If half or "
            + "more of the voters' journals are damaged, stop all replicas and restore the database.", damage);
    }
}
