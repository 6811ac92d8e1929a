using System.Data.Common;
using System.Net.Sockets;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>Explains PostgreSQL's SQLSTATE codes to an operator of a voter.</summary>
/// <remarks>The codes: https://www.postgresql.org/docs/15/errcodes-appendix.html</remarks>
internal static class PostgresFailures
{
    private const string DataCorrupted = "XX001";
    private const string IndexCorrupted = "XX002";

    /// <summary>Whether PostgreSQL reports a damaged table or index.</summary>
    public static bool IsDamage(Exception failure) => failure is DbException { SqlState: DataCorrupted or IndexCorrupted };

    /// <summary>Whether a failure comes from the server or the connection to it.</summary>
    public static bool IsServerFailure(Exception failure) => failure is DbException or SocketException or TimeoutException or IOException;

    /// <summary>Explains a failure during a voter's start.</summary>
    /// <param name="database">The database.</param>
    /// <param name="failure">The exception of Npgsql.</param>
    public static JournalException Explain(string database, Exception failure)
    {
        if (IsDamage(failure))
            return JournalFailures.Damaged(database, failure.Message.TrimEnd('.'), failure);
        var said = failure.Message.TrimEnd('.').ReplaceLineEndings(" ");
        var advice = failure is CancelledCommitException
            ? "Check in pg_stat_replication that the standby is connected. If it was promoted, connect the voter to the new primary."
            : Advice((failure as DbException)?.SqlState);
        return new JournalException($"The journal '{database}' cannot be used ({said}). {advice}", failure);
    }

    private static string Advice(string? state) => state switch
    {
        null => "Check that the server is running, and check the host and port in akka.consensus.journal.connection-string.",
        "28000" or "28P01" => "Check user and password in akka.consensus.journal.connection-string.",
        "3D000" => "Create the database: it must be the voter's own, and empty.",
        "42501" => "The user must be able to create tables in the database and write to them: preferably make it the owner.",
        "25006" => "The database is read-only. Connect the voter to the primary server.",
        "53100" => "Free some space on the server's disk and start again.",
        "53300" => "The server has no free connections. A voter needs a few of its own.",
        _ => "See the server's log.",
    };
}
