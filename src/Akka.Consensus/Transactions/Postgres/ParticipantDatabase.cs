using System.Data.Common;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Transactions.Postgres;

/// <summary>The database of a <see cref="PostgresParticipant"/>, whose prepared transactions are its votes.</summary>
internal sealed class ParticipantDatabase(DbDataSource source, string participant, CancellationToken stopping) : IVoteDatabase
{
    public string Subject => $"The database of the participant {participant}";

    public bool Degrades => true;

    public bool IsServer => true;

    public bool IsClosed => stopping.IsCancellationRequested;

    public T Use<T>(Func<DbConnection, T> use)
    {
        using var timed = new TimedConnection();
        timed.Open(() => source.OpenConnectionAsync(stopping).AsTask().GetAwaiter().GetResult(), open => (DbConnection)open);
        return timed.Run(TimedConnection.LongestCall, use);
    }

    /// <summary>Each participant counts its start there, before it prepares anything.</summary>
    public bool HasBeenUsed(DbConnection connection) =>
        connection.Query("SELECT to_regclass('akka_consensus_participant')::text") is not null
        && connection.Query("SELECT 1 FROM akka_consensus_participant LIMIT 1") is not null;
}
