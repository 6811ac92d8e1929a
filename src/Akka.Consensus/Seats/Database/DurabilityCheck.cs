using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>Whether a database keeps its votes: those of seats, of participants' journals, or of a PostgreSQL participant.</summary>
/// <remarks>
/// A finding completes a sentence that begins with the database, and includes the remedy. A query that the server denies finds nothing.
/// Any other failure is thrown, so an outage is neither a finding nor a pass.
/// </remarks>
/// <param name="dialect">The kind of database.</param>
/// <param name="assumeDurable">Whether the operator vouches for the database.</param>
internal sealed class DurabilityCheck(PluginDialect dialect, bool assumeDurable)
{
    /// <summary>What a lost commit means.</summary>
    public const string Harm = "a lock can have two holders, or a transaction be half applied";

    /// <summary>The remedy for a finding that the operator can vouch for, in each form of configuration.</summary>
    public const string Waiver = "set the option Consensus:AssumeDurable to true (in HOCON, akka.consensus.journal.assume-durable = on)";

    /// <summary>The last sentence of a finding about a server's settings.</summary>
    public const string WaiverHint = $"If the service keeps each commit durable by other means, {Waiver}.";

    /// <summary>The last sentence of a finding about replication.</summary>
    public const string ReplicaHint = $"If they are never promoted, {Waiver}.";

    /// <summary>Why a crash could undo a commit. No new vote may be stored there.</summary>
    public string? FindLoss(DbConnection connection) => UnlessDenied(() => dialect.FindLoss(connection, assumeDurable));

    /// <summary>
    /// How a database that syncs each commit can still lose one, which usually comes with a new replica. It refuses the first use. Later it
    /// only degrades health, or adding a read replica would keep a crashed process from restarting.
    /// </summary>
    public string? FindRisk(DbConnection connection) => assumeDurable ? null : UnlessDenied(() => dialect.FindLossRisk(connection));

    private static string? UnlessDenied(Func<string?> find)
    {
        try
        {
            return find();
        }
        catch (DbException failure) when (DatabaseErrors.IsDeniedQuery(failure))
        {
            return null;
        }
    }
}
