using System.Globalization;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats;

/// <summary>Explains a <see cref="DataLoss"/> to an operator.</summary>
internal static class LossReport
{
    public const string ExcludeFromJobs = "Exclude the persistence ids that begin with 'akka-consensus/' from such jobs.";

    public static string Of(DataLoss loss)
    {
        var at = (DateTimeOffset.UnixEpoch + loss.UnixTime).ToString("u", CultureInfo.InvariantCulture);
        var found = loss.IsDeletion
            ? $"Rows of the group were deleted from the database (noticed at {at}), probably by a retention or clean-up job. "
                + ExcludeFromJobs
            : $"The database has lost commits (noticed at {at}), probably in a restore, or in a failover to a standby that lagged. "
                + "Replicate synchronously.";
        var result = loss switch
        {
            { RolledBackIn: > 0 } => "Too few voters had the lost rows in memory, so locks, registers, maps and transactions may "
                + "have returned to an earlier state. Check the data that depends on them.",
            { Phase: LossPhase.Open } => "The group checks whether a majority of its voters still has the lost rows in memory.",
            _ => "The running replicas write their rows again from memory. Your application's own events may be affected too.",
        };
        return $"{found} {result} To clear this report, start a replica with akka.consensus.seats.cleared-loss = {loss.NoticedIn}.";
    }
}
